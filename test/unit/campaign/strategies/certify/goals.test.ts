import { expect, it } from 'vitest';
import type { EstimatedGoal } from '../../../../../src/campaign/runs/estimate.js';
import { certify } from '../../../../../src/campaign/strategies/certify/certify.js';
import { isVariedRun } from '../../../../../src/campaign/strategies/certify/plan-campaign.js';
import { imaginaryPool } from '../../../../support/campaign-runs.js';
import { SMALL, smallEnvironment } from '../../../../support/small-campaign.js';

it('a certification gives a least time during its short runs, and the whole time after its first long one', async () => {
  let nowMs = 0;
  const told: EstimatedGoal[] = [];
  const pool = imaginaryPool(
    1,
    () => 'valid',
    (_, request) => {
      nowMs += isVariedRun(request) ? 2000 : 60_000;
      return {};
    },
  );
  const environment = await smallEnvironment({
    pool,
    nowMs: () => nowMs,
    onEstimate: ({ goals }) => told.push(...goals),
  });
  await certify({ ...SMALL, variedRuns: 40 }, environment);
  expect(told.map(({ isPartial }) => isPartial)).toEqual([true, false]);
  expect(told[0]?.neededMs).toBeLessThan(nowMs);
  expect((told[1]?.neededMs ?? 0) / nowMs).toBeCloseTo(1, 1);
});
