import { expect, test } from 'vitest';
import { casRegister } from '../../../../src/checkers/linearizability-checker/index.js';
import { partitionHistory } from '../../../../src/checkers/linearizability-checker/partition-history.js';
import { isLinearization, isLinearizationOfRecorded } from '../../../../src/checkers/linearizability-checker/replay.js';
import { Random } from '../../../../src/core/kernel/random.js';
import type { RegisterHistory } from './histories.js';

test('a linearization contains each returned operation once, in an order that the times and the model allow', () => {
  const history: RegisterHistory = [
    { input: { f: 'write', value: 1 }, call: 0, return: 1 },
    { input: { f: 'write', value: 2 }, call: 2, return: 5 },
    { input: { f: 'read' }, output: 1, call: 4, return: 6 },
    { input: { f: 'write', value: 3 }, call: 7 },
    { input: { f: 'read' }, output: 2, call: 8, return: 9 },
  ];
  const problem = partitionHistory(casRegister(), history, Int32Array.from(history.keys()));
  const judged = (...order: number[]) => isLinearization(casRegister(), problem, order);
  expect(judged(0, 2, 1, 4)).toBe(true);
  expect(judged(0, 2, 1, 4, 3)).toBe(true);
  // The model does not allow these results.
  expect(judged(0, 1, 2, 4)).toBe(false);
  expect(judged(0, 2, 1, 3, 4)).toBe(false);
  // An operation is missing or occurs twice.
  expect(judged(0, 2, 1)).toBe(false);
  expect(judged(0, 0, 2, 1, 4)).toBe(false);
  expect(judged(0, 2, 1, 3, 1, 4)).toBe(false);
  // Each write was called after the previous one had returned. The register alone would allow any order.
  const blind: RegisterHistory = history.filter(({ input }) => input.f === 'write');
  const writes = partitionHistory(casRegister(), blind, Int32Array.from(blind.keys()));
  expect(isLinearization(casRegister(), writes, [0, 1, 2])).toBe(true);
  expect(isLinearization(casRegister(), writes, [1, 2])).toBe(false);
  expect(isLinearization(casRegister(), writes, [1, 0])).toBe(false);
  expect(isLinearization(casRegister(), writes, [2, 0, 1])).toBe(false);
});

test('a replay of recorded operations accepts the same orders as a replay with ranks', () => {
  const model = casRegister();
  const seen = { accepted: 0, refused: 0 };
  for (let seed = 0; seed < 5000; seed++) {
    const random = new Random(seed);
    const history: RegisterHistory = Array.from({ length: 3 }, () => {
      const call = random.int(-2, 2);
      const returned = random.pick([call, call + 1, call + 3, Number.POSITIVE_INFINITY, undefined]);
      return {
        ...random.pick([
          { input: { f: 'write', value: 1 }, output: null },
          { input: { f: 'cas', expected: 1, value: 2 }, output: random.chance(0.5) },
          { input: { f: 'read' }, output: random.pick([null, 1, 2]) },
          { input: { f: 'read' } },
        ] as const),
        call,
        ...(returned !== undefined && { return: returned }),
      };
    });
    const ranked = partitionHistory(model, history, Int32Array.from(history.keys()));
    const order = random.shuffle(
      [...ranked.sources.keys()].flatMap((op) => random.pick([[op], [op], [op], [], [op, op]])),
    );
    const expected = isLinearization(model, ranked, order);
    const recorded = order.map((op) => ranked.sources[op] as number);
    expect(isLinearizationOfRecorded(model, history, recorded), `seed ${seed}`).toBe(expected);
    seen[expected ? 'accepted' : 'refused']++;
  }
  expect(Math.min(seen.accepted, seen.refused)).toBeGreaterThan(500);
});
