import { readFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { certify } from '../../../src/campaign/strategies/certify/certify.js';
import type { CampaignRun } from '../../../src/results/store/campaign-record.js';
import { causesOf } from '../../../src/results/verdict/causes.js';
import { SMALL, smallEnvironment } from '../../support/small-campaign.js';

it('varied runs that repeat a cause have brief reports, and the run that shows the cause has a full one', async () => {
  const environment = await smallEnvironment({ shard: { index: 1, of: 4 } });
  const options = { ...SMALL, systemOptions: { mutant: 'commit-self-majority-odd' }, variedRuns: 12 };
  const { runs } = (await certify(options, environment)).record;
  const isBrief = ({ runId }: CampaignRun) =>
    readFileSync(environment.store.open(runId).file('report.html'), 'utf8').includes('This report is brief');
  expect(runs.filter(isBrief).length).toBeGreaterThan(0);
  for (const { title } of runs.filter(isBrief)) expect(title).toMatch(/^varied run/);
  expect(causesOf(runs).filter(({ shortest }) => isBrief(shortest))).toEqual([]);
});
