import { describe, expect, it } from 'vitest';
import {
  check,
  type Operation,
  type QueueInput,
  type QueueOutput,
  unorderedQueue,
} from '../../../../src/checkers/linearizability-checker/index.js';
import { Random } from '../../../../src/core/kernel/random.js';
import { compareWithBruteForce } from './agreement.js';
import { queueHistory, spoilContainer, tangledHistory } from './container-histories.js';
import { coreIsIllegal } from './core.js';

type Op = Operation<QueueInput, QueueOutput>;

const enqueue = (value: number, call: number, returned?: number): Op => ({
  input: { f: 'enqueue', value },
  call,
  ...(returned !== undefined && { return: returned }),
});
const dequeue = (value: number | null, call: number, returned: number): Op => ({
  input: { f: 'dequeue' },
  output: value,
  call,
  return: returned,
});
const verdict = (...history: Op[]) => check(unorderedQueue(), history).verdict;

describe('an unordered queue', () => {
  it('returns each value once, in any order, and may report that it is empty', () => {
    const both = [enqueue(1, 0, 1), enqueue(2, 2, 3)];
    expect(verdict(...both, dequeue(null, 4, 5), dequeue(2, 6, 7), dequeue(1, 8, 9))).toBe('legal');
    expect(verdict(...both, dequeue(2, 4, 5), dequeue(2, 6, 7))).toBe('illegal');
    expect(verdict(...both, enqueue(2, 2, 3), dequeue(2, 4, 5), dequeue(2, 6, 7))).toBe('legal');
  });

  it('returns only values whose enqueue has begun, even if it never returned', () => {
    expect(verdict(dequeue(1, 0, 1), enqueue(1, 2, 3))).toBe('illegal');
    expect(verdict(dequeue(1, 0, 3), enqueue(1, 2, 4))).toBe('legal');
    expect(verdict(enqueue(1, 0), dequeue(1, 2, 3))).toBe('legal');
  });
});

describe('the monitor of unordered queues agrees with a search through all orders', () => {
  const CASES = 2000;
  const histories = (seed: number): Op[] => {
    const random = new Random(seed);
    if (random.chance(0.3)) {
      return tangledHistory<QueueInput>(seed, 4 + (seed % 6), (value) => ({ f: 'enqueue', value }), { f: 'dequeue' });
    }
    const history = queueHistory(seed, {
      operations: random.int(3, 9),
      clients: random.int(2, 4),
      crashes: random.pick([0, 0.15, 0.4]),
      times: random.int(4, 40),
      values: random.pick([0, 2, 3]),
      insertions: random.pick([0.4, 0.5, 0.6]),
    });
    return random.chance(0.6) ? spoilContainer(seed, history) : history;
  };

  it('on every history', () => {
    const census = compareWithBruteForce(CASES, () => unorderedQueue(), histories);
    expect(census.legal).toBeGreaterThan(CASES / 2);
    expect(census.illegal).toBeGreaterThan(CASES / 20);
    expect(census.monitored).toBe(CASES);
  });

  it('and names operations that contradict each other, whether or not the others happened', () => {
    const verdicts = Array.from({ length: CASES }, (_, seed) => coreIsIllegal(unorderedQueue(), histories(seed + 1)));
    expect(verdicts.indexOf(false)).toBe(-1);
    expect(verdicts.filter((each) => each === true).length).toBeGreaterThan(CASES / 20);
  });
});
