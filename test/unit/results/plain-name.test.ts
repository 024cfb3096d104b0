import { expect, it } from 'vitest';
import { plainName } from '../../../src/results/words/plain-name.js';

it.each([
  ['varied run 3 (sim)', 'randomized run 3 (sim)'],
  ['calibration (docker)', 'measuring timings (docker)'],
  ['set × some classic sequences (docker)', 'set × some standard fault scenarios (docker)'],
  ['calibration × kill (sim)', 'calibration × kill (sim)'],
])('the stored name "%s" is shown as "%s"', (stored, shown) => {
  expect(plainName(stored)).toBe(shown);
});
