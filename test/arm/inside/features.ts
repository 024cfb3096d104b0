import { execa } from 'execa';
import { expect, it } from 'vitest';
import { loadGuest } from '../../../src/guests/load.js';
import { buildFolder, compileC, outcomeOf } from '../../support/native.js';
import { ScriptedGuests } from '../../support/scripted-guests.js';

/** The word of the auxiliary vector, and the bit in it. */
const FEATURES = { atomics: [0, 8], cpuid: [0, 11], sve: [0, 22], paca: [0, 30], rng: [1, 16], bti: [1, 17] } as const;

const folder = buildFolder();

function namesIn(words: readonly string[]): string[] {
  const has = (word: number, bit: number) => (BigInt(words[word] ?? 0) >> BigInt(bit)) & 1n;
  return Object.entries(FEATURES).flatMap(([name, [word, bit]]) => (has(word, bit) ? [name] : []));
}

it('a program sees only the steady features of the processor', async () => {
  const file = await compileC('acts.c', folder);
  const real = await execa(file, ['features'], { lines: true });
  const { log } = await outcomeOf(await loadGuest({ file, args: ['features'] }), 1);
  expect(namesIn(real.stdout)).toEqual(Object.keys(FEATURES));
  expect(namesIn(log)).toEqual(['atomics', 'bti']);
});

it("Debian's etcd, built with Go 1.19, reads the clock without a call", async () => {
  const calls = new Set<string | undefined>();
  const guests = new ScriptedGuests(1, undefined, (_timeUs, _node, text) => calls.add(text.split(' ')[0]));
  const program = await loadGuest({ file: 'etcd', args: ['--version'] });
  await guests.play(() => guests.start(guests.n1, program));
  expect(calls).toContain('exit_group');
  expect(calls).not.toContain('clock_gettime');
});
