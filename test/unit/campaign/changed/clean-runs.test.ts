import { describe, expect, it } from 'vitest';
import { chanceOfLuck, cleanRunsNeeded, describeTenthOfRate } from '../../../../src/campaign/changed/clean-runs.js';

describe('the number of clean runs that proves a fix', () => {
  it('is the smallest with which an assumed rate leaves less than 1 % to luck', () => {
    // 0.9^43 is 1.08 %, 0.9^44 is 0.97 %.
    expect(cleanRunsNeeded({ assumed: 0.1 })).toBe(44);
    expect(cleanRunsNeeded({ assumed: 0.5 })).toBe(7);
  });

  it('averages over all rates that can explain a measurement', () => {
    // The mean of (1 - rate)^clean over the posterior, integrated in small steps.
    for (const { failed, runs, clean } of [
      { failed: 1, runs: 44, clean: 100 },
      { failed: 9, runs: 20, clean: 5 },
    ]) {
      let weights = 0;
      let lucky = 0;
      for (let rate = 0.00005; rate < 1; rate += 0.0001) {
        const weight = rate ** failed * (1 - rate) ** (runs - failed);
        weights += weight;
        lucky += weight * (1 - rate) ** clean;
      }
      expect(chanceOfLuck({ failed, runs }, clean)).toBeCloseTo(lucky / weights, 4);
    }
  });

  it('is larger for a rare failure, and for the same rate in fewer runs', () => {
    expect(cleanRunsNeeded({ failed: 1, runs: 40 })).toBeGreaterThan(cleanRunsNeeded({ failed: 10, runs: 40 }));
    expect(cleanRunsNeeded({ failed: 2, runs: 20 })).toBeGreaterThan(cleanRunsNeeded({ failed: 20, runs: 200 }));
  });
});

it('says that a tenth of the old rate is ruled out from the last run that this takes', () => {
  expect(describeTenthOfRate(43, 44)).toContain('which takes 1 more');
  expect(describeTenthOfRate(44, 44)).toBe('That rules out a tenth of the old rate.');
});
