import { readFileSync } from 'node:fs';
import { constants } from 'node:os';
import { beforeAll, describe, expect, it } from 'vitest';
import { type Inspector, type MemoryMapping, REGISTER_SETS } from '../../../../src/guests/linux/inspect/inspector.js';
import { buildInspected, inspect } from '../../../support/inspected.js';
import { buildFolder, lacksSupervisor } from '../../../support/native.js';

describe.skipIf(await lacksSupervisor())('a look into a Linux program', () => {
  const folder = buildFolder();
  let file: string;
  beforeAll(async () => {
    file = await buildInspected(folder);
  });

  const firstOf = (inspector: Inspector): number => inspector.threads()[0]?.id ?? 0;

  function readAll(inspector: Inspector): void {
    const first = firstOf(inspector);
    for (const { id } of inspector.threads())
      for (const set of Object.values(REGISTER_SETS)) inspector.registers(id, set);
    for (const { from, to } of inspector.mappings(first)) inspector.memory(first, from, Math.min(to - from, 2 ** 20));
  }

  it('shows its threads, and what each waits for', async () => {
    expect.assertions(1);
    await inspect(
      { file, args: ['read'] },
      {
        between: (inspector) =>
          expect(inspector.threads()).toMatchObject([
            { name: 'inspected', state: 'waits', call: 'read', descriptor: 4, leftUs: undefined, isOfFirst: true },
            ...Array(3).fill({ name: 'worker', state: 'waits', call: 'futex', process: firstOf(inspector) }),
            { name: 'ticker', call: 'clock_nanosleep', leftUs: expect.any(Number) },
          ]),
      },
    );
  });

  it('shows the code of its file, without traps and replaced instructions', async () => {
    expect.assertions(4);
    const between = (inspector: Inspector): void => {
      const first = firstOf(inspector);
      const isCode = ({ path, rights }: MemoryMapping): boolean => path === file && rights === 'r-xp';
      const { from, to, offset, onMachine } = inspector.mappings(first).find(isCode) as MemoryMapping;
      const original = readFileSync(file).subarray(offset, offset + to - from);
      expect(onMachine).toBe(file);
      expect(inspector.about(first, 'mem', original.length, from).equals(original)).toBe(false);
      expect(inspector.memory(first, from, original.length).equals(original)).toBe(true);
      expect(inspector.memory(first, 0, 8)).toHaveLength(0);
    };
    await inspect({ file, args: ['read'] }, { between, ms: 15, packages: ['inspected'] });
  });

  it('changes neither its calls, nor its random numbers, nor the holes of its files', async () => {
    const unseen = await inspect({ file, args: ['read'] }, {});
    expect(unseen.log.length).toBeGreaterThan(5);
    expect(await inspect({ file, args: ['read'] }, { between: readAll, atStop: readAll })).toEqual(unseen);
  });

  it.each([
    ['segv', { signal: constants.signals.SIGSEGV }],
    ['assert', { signal: constants.signals.SIGABRT }],
    ['exit', { signal: 0, code: 3 }],
  ])('is possible just before its end, which stays the same: %s', async (how, end) => {
    const ends: unknown[] = [];
    const seen = await inspect(
      { file, args: [how] },
      {
        atStop(inspector, stop) {
          if (stop.kind === 'dies') ends.push({ ...stop, states: inspector.threads().map(({ state }) => state) });
        },
      },
    );
    expect(ends).toMatchObject([{ ...end, isOfFirst: true, states: ['runs', 'waits', 'waits', 'waits', 'waits'] }]);
    expect(seen).toEqual(await inspect({ file, args: [how] }, {}));
  });
});
