import { readFileSync } from 'node:fs';
import { beforeAll, describe, expect, it } from 'vitest';
import type { GuestProgram } from '../../../../src/guests/guest.js';
import { loadWasi } from '../../../../src/guests/wasm/load.js';
import { HEADER, readSections, writeModule } from '../../../../src/guests/wasm/module/binary.js';
import { nightly } from '../../../support/nightly.js';
import { compileWasi, lacksWasi } from '../../../support/wasm.js';
import { BareMachine } from './bare-machine.js';

const REQUEST = '{"src":"c1","dest":"n0","body":{"type":"generate","msg_id":1}}\n';
const limits = { fuel: 10_000_000, calls: 5000, memoryMiB: 32 };

describe.skipIf(await lacksWasi('go'))('a guest in Go', () => {
  let bytes: Uint8Array;
  let program: GuestProgram;
  const live = (how: string, guest = program) => {
    const machine = new BareMachine(['node', how], REQUEST);
    return { halt: machine.run(guest, 6), ...machine.output };
  };

  beforeAll(async () => {
    bytes = readFileSync(await compileWasi('go', 'ids/main.go'));
    program = await loadWasi(bytes, 'node.wasm', { limits });
  });

  it('reads its input although it has called signal.Notify', () => {
    expect(program.way).toContain("Go's own unwinding");
    expect(live('well')).toMatchObject({ halt: { kind: 'waits' }, stdout: expect.stringContaining('generate_ok') });
  });

  it('can wait in a blocking read', () => {
    expect(live('block').halt).toEqual({ kind: 'waits', untilUs: undefined });
  });

  it.each([
    ['spin', { kind: 'spun' }, /^main\./],
    ['yield', { kind: 'spun' }, /^runtime\./],
    [
      'grow',
      { kind: 'unsupported', what: 'outgrew its memory of 32 MiB', wayOut: expect.any(String) },
      /^runtime\.\(\*mheap\)\./,
    ],
  ])('ends with a stack if it does %s, and leaves nothing behind in its instance', (how, halt, frame) => {
    const before = live('well');
    expect(live(how).halt).toEqual({
      ...halt,
      stack: expect.arrayContaining([expect.stringMatching(frame)]),
    });
    expect(live('well')).toEqual(before);
  });

  it('writes its panic to stderr and exits', () => {
    const { halt, stderr } = live('panic');
    expect(halt).toEqual({ kind: 'exited', code: 2 });
    expect(stderr).toMatch(/^panic: runtime error: index out of range.*main\.misbehave/s);
  });

  it('ends if it overflows its stack', () => {
    expect(live('descend').halt).toMatchObject({ kind: 'crashed', reason: 'overflowed its stack' });
  });

  nightly(it)('takes the fast path without its names too, but then signal.Notify loops and is named', async () => {
    const sections = readSections(bytes.subarray(HEADER.length));
    const kept = sections.filter(({ bytes }) => !Buffer.from(bytes.subarray(0, 5)).equals(Buffer.from('\x04name')));
    const stripped = await loadWasi(writeModule(kept), 'node.wasm', { limits });
    expect(stripped.way).toContain("Go's own unwinding");
    expect(live('well', stripped).halt).toMatchObject({
      kind: 'unsupported',
      what: expect.stringContaining('signal.Notify'),
    });
  });
});
