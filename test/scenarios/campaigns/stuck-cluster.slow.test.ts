import { expect, it } from 'vitest';
import { certify } from '../../../src/campaign/strategies/certify/certify.js';
import { LOAD_OPTIONS } from '../../../src/results/store/campaign-record.js';
import { type Queueing, queueingSystem } from '../../support/queueing-system.js';
import { SMALL, smallCatalogue, smallEnvironment } from '../../support/small-campaign.js';

/**
 * Certifies the queueing system. The three clients of the matrix runs never fill its queue. Varied runs draw more
 * clients, and the adapter does not rule that out with `intolerable`.
 */
async function certified(queueing: Queueing) {
  const systems = new Map([['queueing', queueingSystem(queueing)]]);
  const catalogue = { ...(await smallCatalogue()), nemeses: new Map(), systems };
  const drawnLoad = LOAD_OPTIONS.filter((name) => name !== 'recoveryMs');
  const options = { ...SMALL, system: 'queueing', variedRuns: 4, recoveryMs: 3000, drawnLoad };
  return (await certify(options, await smallEnvironment({ catalogue, failFast: true }))).record;
}

it('a cluster that stops for ever under many clients gets no valid certificate', async () => {
  const { verdict, runs } = await certified({ workMs: 400, wedges: () => true });
  expect(verdict).toBe('invalid');
  const invalid = runs.filter((run) => run.verdict === 'invalid');
  for (const run of invalid)
    expect([run.judgesService, run.headline]).toEqual([false, expect.stringContaining('stuck')]);
});

it('a cluster that many clients overload gets one, which counts these runs as excused', async () => {
  const { verdict, tally } = await certified({ workMs: 400 });
  expect(verdict).toBe('valid');
  expect(tally).toContainEqual(expect.objectContaining({ verdict: 'unknown', reason: 'excused' }));
});
