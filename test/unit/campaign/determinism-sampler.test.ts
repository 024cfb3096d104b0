import { expect, it } from 'vitest';
import { DeterminismSampler } from '../../../src/campaign/runs/determinism-sampler.js';
import { TimeBudget } from '../../../src/campaign/runs/time-budget.js';

it('without a budget, the first run of guests and every twentieth are checked for determinism', () => {
  const checks = new DeterminismSampler(new TimeBudget({}));
  const numbers = Array.from({ length: 45 }, (_, index) => (checks.take() === undefined ? [] : index + 1));
  expect(numbers.flat()).toEqual([1, 20, 40]);
});

it.each([100, 3000, 60_000])('checks of runs that take %i ms get less than a tenth of the budget', (runMs) => {
  const checks = new DeterminismSampler(new TimeBudget({ budgetMs: 120_000 }));
  let spentMs = 0;
  for (let run = 0; run < 10_000; run++) {
    const forMs = checks.take();
    if (forMs === undefined) continue;
    checks.settle(forMs, Math.min(forMs, runMs));
    spentMs += Math.min(forMs, runMs);
  }
  expect(spentMs).toBeGreaterThan(6000);
  expect(spentMs).toBeLessThan(12_000);
});
