import { describe, expect, it } from 'vitest';
import { IntervalCountTree } from '../../../../src/checkers/linearizability-checker/monitors/interval-count-tree.js';
import { MaximumTree } from '../../../../src/checkers/linearizability-checker/monitors/maximum-tree.js';
import { Random } from '../../../../src/core/kernel/random.js';

describe('a tree over indexes', () => {
  it('finds the first place that no interval covers, while intervals are removed', () => {
    for (let seed = 1; seed <= 300; seed++) {
      const random = new Random(seed);
      const length = random.int(1, 40);
      const intervals = Array.from({ length: random.int(0, 30) }, () => {
        const from = random.int(0, length - 1);
        return { from, to: random.int(from, length - 1) };
      });
      const counts = new Int32Array(length);
      for (const { from, to } of intervals)
        for (let index = from; index < to; index++) counts[index] = 1 + (counts[index] ?? 0);
      const tree = new IntervalCountTree(counts);
      for (const { from, to } of [{ from: 0, to: 0 }, ...random.shuffle(intervals)]) {
        for (let index = from; index < to; index++) counts[index] = (counts[index] as number) - 1;
        tree.lower(from, to);
        const found = Array.from({ length }, (_, index) => tree.firstUncovered(index));
        expect(found, `seed ${seed}`).toEqual(Array.from({ length }, (_, index) => counts.indexOf(0, index)));
      }
    }
  });

  it('finds the greatest number of a range', () => {
    for (let seed = 1; seed <= 300; seed++) {
      const random = new Random(seed);
      const numbers = new Int32Array(random.int(1, 40));
      const tree = new MaximumTree(numbers.length);
      for (let step = 0; step < 30; step++) {
        const index = random.int(0, numbers.length - 1);
        // Adding `step` keeps the nonzero values distinct, as ranks are.
        const value = random.chance(0.3) ? 0 : 100 * random.int(1, 1_000) + step;
        numbers[index] = value;
        tree.set(index, value);
        expect(tree.at(index)).toBe(value);
        const from = random.int(0, numbers.length);
        const to = random.int(from, numbers.length);
        const greatest = Math.max(0, ...numbers.subarray(from, to));
        expect(tree.greatest(from, to), `seed ${seed}`).toBe(
          greatest === 0 ? -1 : from + numbers.subarray(from, to).indexOf(greatest),
        );
      }
    }
  });
});
