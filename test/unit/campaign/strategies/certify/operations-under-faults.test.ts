import { expect, it } from 'vitest';
import { tooFewOperationsUnderFaults } from '../../../../../src/campaign/strategies/certify/operations-under-faults.js';
import type { CampaignPlan } from '../../../../../src/results/store/campaign-record.js';

const run = (backend: string, faults: Record<string, number>) => ({
  backend,
  counts: {
    ok: 900,
    fail: 0,
    info: 0,
    shed: 0,
    okDuringFaults: 500,
    leaderChanges: 1,
    traceEvents: 0,
    faults: Object.fromEntries(Object.entries(faults).map(([kind, ok]) => [kind, { injected: 1, confirmed: 1, ok }])),
  },
});
const required: CampaignPlan['faults'] = [{ backend: 'docker', kinds: ['kill', 'loss'] }];

it('operations of all runs on a backend count together', () => {
  expect(
    tooFewOperationsUnderFaults(required, [run('docker', { kill: 40, loss: 12 }), run('docker', { loss: 8 })]),
  ).toBeUndefined();
});

it('a certification is unknown if too few operations succeeded under a kind of fault, which is named', () => {
  const evidence = tooFewOperationsUnderFaults(required, [
    run('docker', { kill: 19 }),
    run('sim', { kill: 500, loss: 500 }),
  ]);
  expect(evidence).toMatchObject({
    verdict: 'unknown',
    summary: expect.stringMatching(
      /there were only 19 operations under kill in docker, 0 operations under loss in docker\.$/,
    ),
    wayOut: expect.any(String),
  });
});
