import { expect, test } from 'vitest';
import { toScalar } from '../../../../src/checkers/models/event-pairs.js';

test('maps with the same keys and values are equal, whatever the order of their keys', () => {
  expect(toScalar({ a: 1, b: [{ c: 2, d: 3 }] })).toBe(toScalar({ b: [{ d: 3, c: 2 }], a: 1 }));
  expect(toScalar({ a: [1, 2] })).not.toBe(toScalar({ a: [2, 1] }));
  expect(toScalar(JSON.parse('{"__proto__":1}'))).not.toBe(toScalar({}));
});
