import { constants } from 'node:os';
import { expect, it, onTestFinished, vi } from 'vitest';
import { IN_CONTAINER_VARIABLE } from '../../../../../src/backends/docker/relaunch/view.js';
import { conditionMayHold } from '../../../../../src/guests/linux/gdb/conditions.js';
import { parseResumption } from '../../../../../src/guests/linux/gdb/forward.js';
import { movesTo, type ThreadAdvance } from '../../../../../src/guests/linux/gdb/position.js';
import { GdbSession } from '../../../../../src/guests/linux/gdb/session.js';
import { gdbSignal } from '../../../../../src/guests/linux/gdb/signals.js';
import { InsertedTraps } from '../../../../../src/guests/linux/gdb/traps.js';

// Register 6 holds 0x100, and the four bytes at 0xfc hold -3.
const holds = (code: string): boolean =>
  conditionMayHold(Buffer.from(code.replaceAll(' ', ''), 'hex'), {
    register: (number) => Buffer.from(number === 6 ? [0, 1] : []),
    memory: (address) => Buffer.from(address === 0xfc ? [0xfd, 0xff, 0xff, 0xff] : []),
  });
const LOCAL = '260006 22fc 1608 02 19 1620';

it.each([
  ['local < 0', `${LOCAL} 2200 14 27`, true],
  ['local < 0, unsigned', `${LOCAL} 2200 15 27`, false],
  ['local / 2 == -1', `${LOCAL} 2202 05 22ff 1608 13 27`, true],
  ['local > 0', `${LOCAL} 2200 2b 14 27`, false],
  ['1 ? 0 : 1', '2201 200008 2201 27 2200 27', false],
  ['0 ? 0 : 1', '2200 200008 2201 27 2200 27', true],
  ['300 - 256 != 44', '23012c 230100 03 222c 13 0e 27', false],
])("a breakpoint's condition %s has the value that C gives it", (_, code, value) => {
  expect(holds(code)).toBe(value);
});

it('a condition that cannot be evaluated stops the thread, so that gdb decides', () => {
  const broken = ['2200 19 27', '2200 2200 05 27', '2200 01 27', '210000', '2200', '27'];
  expect(broken.filter((code) => !holds(code))).toEqual([]);
});

it('a watchpoint is cut into aligned pieces, of which two fit', () => {
  const traps = new InsertedTraps();
  const change = (packet: string) => traps.change(packet, (address) => ({ address, path: '' }));
  expect(change('Z2,1006,4')).toBe('done');
  expect(traps.all.watchpoints.map(({ address, length }) => [address, length])).toEqual([
    [0x1006, 2],
    [0x1008, 2],
  ]);
  expect(['Z2,2000,8', 'z2,1006,4', 'Z2,2000,18', 'Z4,2000,10'].map(change)).toEqual(['full', 'done', 'full', 'done']);
});

it('steps in a row are walked again by counting the passes of their last address', () => {
  const path = [['breakpoint', 1], ...[2, 1, 2, 3, 2].map((address) => ['step', address]), ['signal', 2], ['step', 9]];
  const move = (path as [ThreadAdvance['kind'], number][]).reduce<ThreadAdvance | undefined>(
    (before, [kind, address]) => ({ kind, address, before, thread: 1, touched: [] }),
    undefined,
  );
  const legs = movesTo({ life: 1, anchor: 1, move }).map(({ move, times }) => `${move.kind} ${move.address} ×${times}`);
  expect(legs).toEqual(['breakpoint 1 ×1', 'step 2 ×3', 'signal 2 ×1', 'step 9 ×1']);
});

it("gdb's wish to go on names the stepped thread, and whether others may stop", () => {
  expect(parseResumption('vCont;r10,2a:b;c', 3)).toEqual({ stepped: 11, range: { from: 16, to: 42 }, signal: 0 });
  expect(parseResumption('vCont;S0b:4', 3)).toMatchObject({ stepped: 4, only: 4, signal: 11 });
});

it.runIf(process.platform === 'linux')('signals get the numbers that gdb has for them', () => {
  const { SIGSEGV, SIGBUS, SIGURG, SIGUSR1 } = constants.signals;
  expect([SIGSEGV, SIGBUS, SIGURG, SIGUSR1, 32, 33, 63].map(gdbSignal)).toEqual([11, 10, 16, 30, 77, 45, 75]);
});

it.each([undefined, 0])('gdb is refused once Assay has restarted in a container, with the port %s', (port) => {
  vi.stubEnv(IN_CONTAINER_VARIABLE, '1');
  onTestFinished(() => void vi.unstubAllEnvs());
  expect(() => new GdbSession({ program: undefined, port, args: [] })).toThrow(
    expect.objectContaining({ code: 'unsupported', wayOut: expect.stringContaining('--core') }),
  );
});
