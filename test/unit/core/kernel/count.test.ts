import { expect, it } from 'vitest';
import { count, grouped, pluralOf } from '../../../../src/core/kernel/count.js';

it('separates thousands, and uses the singular for 1', () => {
  expect([0, 999, 1000, 1234567].map(grouped)).toEqual(['0', '999', '1,000', '1,234,567']);
  expect(count(1, 'fault')).toBe('1 fault');
  expect(count(12_310, 'operation')).toBe('12,310 operations');
});

it('knows the plural of nouns in y', () => {
  expect(['leader', 'primary', 'key', 'view change'].map(pluralOf)).toEqual([
    'leaders',
    'primaries',
    'keys',
    'view changes',
  ]);
  expect(count(2, 'primary')).toBe('2 primaries');
});
