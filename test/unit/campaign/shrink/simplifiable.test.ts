import { expect, it } from 'vitest';
import { MAX_SIMPLIFIED_OPERATIONS, simplifiableOperations } from '../../../../src/campaign/shrink/simplifiable.js';

it('an operation of the violation is simplified, however many others came after it', () => {
  const draws = Array.from({ length: 50 }, (_, number) => ({
    number,
    timeUs: 10 * number,
    simpler: () => [{ f: 'read' }],
  }));
  const numbers = simplifiableOperations(draws, 400, [30]).map(({ number }) => number);
  expect(numbers).toHaveLength(MAX_SIMPLIFIED_OPERATIONS);
  expect([numbers[0], numbers[1], numbers.at(-1)]).toEqual([3, 26, 40]);
});
