import { expect, it } from 'vitest';
import { rewordForUsers } from '../../../src/core/kernel/plain-words.js';
import { warningOf } from '../../../src/results/verdict/marks.js';

it.each([
  ['varied run 3 (sim)', 'randomized run 3 (sim)'],
  ['calibration (docker)', 'measuring timings (docker)'],
  ['set × some classic sequences (docker)', 'set × some standard fault scenarios (docker)'],
  ['calibration × kill (sim)', 'calibration × kill (sim)'],
])('the stored name "%s" is shown as "%s"', (stored, shown) => {
  expect(rewordForUsers(stored)).toBe(shown);
});

it('warnings are shown without the figures of the evidence', () => {
  expect(warningOf('Evidence: 10 acknowledged operations. n1 was slow. So was n2.')).toBe('n1 was slow. So was n2.');
});
