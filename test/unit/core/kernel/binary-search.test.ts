import { expect, it } from 'vitest';
import { firstIndexWhere } from '../../../../src/core/kernel/binary-search.js';

it('finds the first item at which the condition is true, or the length', () => {
  const numbers = [1, 3, 3, 7];
  const from = [0, 1, 2, 3, 4, 7, 8].map((limit) => firstIndexWhere(numbers, (number) => number >= limit));
  expect(from).toEqual([0, 0, 1, 1, 3, 3, 4]);
  expect(firstIndexWhere([], () => true)).toBe(0);
});
