import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { certify, resumeCampaign } from '../../../../../src/campaign/strategies/certify/certify.js';
import type { CertifyOptions } from '../../../../../src/campaign/strategies/certify/options.js';
import type { CampaignPlan, CampaignRun } from '../../../../../src/results/store/campaign-record.js';
import { imaginaryPool } from '../../../../support/campaign-runs.js';
import { SMALL, smallCatalogue, smallEnvironment } from '../../../../support/small-campaign.js';
import { unreliable } from '../../../../support/unreliable-backend.js';

const small = await smallCatalogue();
const catalogue = { ...small, backends: new Map([...small.backends, ['real', unreliable(() => false)]]) };

/** Stops a certification after two runs, changes its stored plan, and resumes it. */
async function resumedWith(
  change: (plan: CampaignPlan) => CampaignPlan['runs'],
  given: Partial<CertifyOptions> = {},
  made: Partial<CampaignRun>[] = [],
) {
  const titles: string[] = [];
  const stop = new AbortController();
  const environment = await smallEnvironment({
    catalogue,
    pool: imaginaryPool(1, () => 'valid'),
    onCounted: (_, { title }) => titles.push(title) === 2 && stop.abort(),
  });
  const { record: stopped, folder } = await certify({ ...SMALL, ...given }, { ...environment, signal: stop.signal });
  const plan = stopped.plan as CampaignPlan;
  writeFileSync(
    join(folder, 'campaign.json'),
    JSON.stringify({
      ...stopped,
      runs: [...stopped.runs, ...made.map((run) => ({ ...stopped.runs[0], ...run }))],
      plan: { ...plan, runs: change(plan) },
    }),
  );
  const { record } = await resumeCampaign(folder, environment);
  return { record, plan, titles: titles.filter((title) => !title.startsWith('calibration')).sort() };
}

const titlesOf = ({ runs }: CampaignPlan) => runs.map(({ title }) => title).sort();

describe.each(['sim', 'real'])('a certification in %s', (backend) => {
  it('resumes with the runs that are left', async () => {
    const { record, plan, titles } = await resumedWith(({ runs }) => runs, { backends: [backend] });
    expect(titles).toEqual(titlesOf(plan));
    expect(record.verdict).toBe('valid');
    expect(record.leftOut.join()).not.toContain('first planned');
  });

  it('for which an older version planned fewer runs keeps that plan, so that its shards still merge', async () => {
    const { record, plan, titles } = await resumedWith(({ runs }) => runs.slice(0, -1), { backends: [backend] });
    const older = { ...plan, runs: plan.runs.slice(0, -1) };
    expect(titles).toEqual(titlesOf(older));
    expect(record).toMatchObject({ verdict: 'valid', plan: older });
  });

  it('for which an older version planned other runs gets all that the profile needs, makes no run twice, and says so', async () => {
    const older = {
      title: `register × kill + partition (${backend})`,
      workload: 'register',
      nemesis: 'kill,partition',
    };
    const { record, plan, titles } = await resumedWith(
      () => [{ ...older, backend, seed: 1 }],
      { backends: [backend] },
      [{ ...older, verdict: 'unknown' }],
    );
    expect(titles).toEqual(titlesOf(plan));
    expect(record).toMatchObject({ verdict: 'valid', plan });
    expect(record.leftOut.join()).toContain('some of the runs that were first planned');
  });
});
