import { expect, it } from 'vitest';
import { calibrationFlag } from '../../../src/cli/flags/calibration-flag.js';
import { calibrationText } from '../../../src/results/store/calibration.js';

const parse = (text: string) => calibrationFlag().parseArg?.(text, {});

it('--calibration takes some figures with any unit, and all as a campaign writes them', () => {
  expect(parse('election=5s, start=1.5m')).toEqual({ electionMs: 5000, startMs: 90_000 });
  const all = { startMs: 4200, restartMs: 900, electionMs: 1300, answerMs: 0, rate: 800 };
  expect(parse(calibrationText(all))).toEqual(all);
});

it.each(['', 'elections=5s', 'start', 'rate=5s', 'start=1s,start=2s', 'constructor=1'])(
  '--calibration "%s" is refused',
  (text) => {
    expect(() => parse(text)).toThrow('--calibration cannot be');
  },
);
