import { beforeAll, describe, expect, it } from 'vitest';
import { failOneCall } from '../../../../src/backends/sim/faults/disk-error.js';
import { NodesWithFaults } from '../../../../src/backends/sim/faults/machines.js';
import type { DiskErrorFault } from '../../../../src/backends/sim/files/failing-call.js';
import { SimRequests } from '../../../../src/backends/sim/requests.js';
import type { System } from '../../../../src/core/contracts/system.js';
import { Random } from '../../../../src/core/kernel/random.js';
import { sleep } from '../../../../src/core/ports/clock.js';
import { loadGuest } from '../../../../src/guests/load.js';
import raft from '../../../../src/systems/raft.js';
import { buildFolder, compileC, lacksSupervisor, takeLog, withGuests } from '../../../support/native.js';
import { ScriptedGuests } from '../../../support/scripted-guests.js';
import { startCluster } from './cluster.js';

function failCall({ world, clock, n1 }: ScriptedGuests, fault: Partial<DiskErrorFault>) {
  const nodes = new Map([['n1', n1]]);
  const machines = new NodesWithFaults(world, clock, nodes, new SimRequests(world, nodes, new Random(1)));
  return failOneCall(machines, { kind: 'disk-error', nodes: ['n1'], call: 'write', nth: 1, error: 'EIO', ...fault });
}

describe.skipIf(await lacksSupervisor())('a Linux program', () => {
  const folder = buildFolder();
  let file: string;
  const survivor = (...args: string[]) => loadGuest({ file, args });
  beforeAll(async () => {
    file = await compileC('survivor.c', folder);
  });

  it.each([
    [{ call: 'write', nth: 3, error: 'ENOSPC' }, 'write 3: 28'],
    [{ call: 'sync', nth: 2, error: 'EIO' }, 'sync 2: 5'],
  ] as const)('gets one error from %o, and is not restarted', (fault, line) =>
    withGuests(1, async (guests) => {
      const active = failCall(guests, fault);
      await guests.start(guests.n1, await survivor('write', 'go-on'));
      const { hits } = await active.undo();
      expect(hits).toMatchObject([{ text: `n1 gets ${fault.error} from a ${fault.call} of /assay/data/log` }]);
      expect(takeLog(guests.n1)).toEqual([line]);
      expect(guests.n1.incarnation).toBe(1);
    }),
  );

  it.each([
    ['exit', false],
    ['assert-result-later', false],
    ['assert-at-once', true],
    ['assert-later', true],
    ['crash-at-once', true],
  ])('that reacts to a failed write with %s is blamed: %s', (reaction, isBlamed) =>
    withGuests(1, async (guests) => {
      const active = failCall(guests, {});
      // The heal comes while the program still reacts.
      await guests.start(guests.n1, await survivor('write', reaction), 10);
      expect(await active.undo()).toMatchObject({ confirmed: true });
      expect([guests.crashes.length, guests.n1.alive]).toEqual(isBlamed ? [1, false] : [0, true]);
    }),
  );

  const RESET = 'Connection reset by peer';
  it.each([
    ['send', 10, [`${RESET} after some`], [0]],
    ['connect', 10, [`${RESET} after some`, `${RESET} after none`], [0, 0]],
    ['transfer', 4000, [`${RESET} after some`], [2000]],
    ['transfer', 10, [], []],
  ] as const)('loses its connection at %s, with writes of %i bytes', (moment, bytes, ofSender, oddBytes) =>
    withGuests(1, async (guests) => {
      await guests.start(guests.n2, await survivor('listen', String(bytes)));
      await guests.start(guests.n1, await survivor('send', String(bytes)));
      const active = guests.tcp.resets.inject({ kind: 'reset', links: [{ from: 'n1', to: 'n2' }], moment, nth: 1 });
      await guests.wait(200);
      expect((await active.undo()).hits).toHaveLength(ofSender.length);
      expect(takeLog(guests.n1)).toEqual(ofSender);
      expect(takeLog(guests.n2)).toEqual(oddBytes.map((odd) => `${RESET} with ${odd} odd bytes`));
    }),
  );
});

it.each([
  [false, 'ab'],
  [true, '\0b'],
])('a later sync writes the blocks of a failed one, unless its pages were dropped: %s', async (dropsPages, kept) => {
  const guests = new ScriptedGuests();
  const { n1 } = guests;
  await guests.play(async () => {
    failCall(guests, { call: 'sync', dropsPages });
    await guests.start(n1, ({ files }) => {
      const log = files.open('/log', { create: true });
      log.write(4095, Buffer.from('ab'));
      expect(() => log.sync()).toThrow('EIO');
      return (function* () {
        yield;
        // This makes the second block dirty again.
        log.write(4097, Buffer.from('c'));
        log.sync();
        expect(Buffer.from(log.read(4095, 2)).toString()).toBe('ab');
      })();
    });
    n1.feed(n1.incarnation, Buffer.from('go on'));
    await guests.wait(100);
    n1.losePower();
  });
  const [[, log] = []] = n1.disk.system.files();
  expect(Buffer.from(log?.current.read(4095, 3) ?? []).toString()).toBe(`${kept}c`);
});

it('a slow state machine ends at the heal, and the probe counts the delayed calls', async () => {
  const asked: number[] = [];
  const slowApply: System['slowApply'] = async (_requests, _node, delayMs) => {
    // The second request is lost.
    return { confirmed: asked.push(delayMs) !== 2, detail: '', delayed: 2 * asked.length };
  };
  const { cluster } = await startCluster(1, { system: { ...raft, slowApply } });
  await cluster.run(async () => {
    await sleep(cluster.clock, 100_000);
    const fault = await cluster.faults.inject({ kind: 'slow-apply', nodes: ['n1'], byMs: 50 });
    expect(await fault.undo()).toMatchObject({ confirmed: true, hits: [{ text: expect.stringMatching(/^4 calls/) }] });
  });
  expect(asked).toEqual([50, 0, 0]);
});
