import { join } from 'node:path';
import { issueCertificate } from '../../../../src/campaign/certificate/issue-certificate.js';
import type { Certificate } from '../../../../src/campaign/certificate/schema.js';
import { countProperties, sumOfProperties } from '../../../../src/results/properties/count.js';
import { renderCampaignHtml } from '../../../../src/results/report/campaign-html.js';
import type { CampaignRecord } from '../../../../src/results/store/campaign-record.js';
import { ResultsStore, type RunFolder } from '../../../../src/results/store/results.js';
import { sampleCampaign } from './sample-campaign.js';
import { writeSampleRun } from './sample-run.js';

/** A certification with its pages. Its runs are in the folders `valid` and `invalid`, and the first has a finding. */
export async function writeSampleCertificate(
  results: string,
): Promise<{ folder: RunFolder; campaign: CampaignRecord; certificate: Certificate }> {
  const runs = (['valid', 'invalid'] as const).map((verdict) => ({
    ...writeSampleRun(join(results, verdict), { verdict, seconds: 3, rate: 20 }).record,
    id: verdict,
  }));
  const example = { title: 'the first run', summary: 'n1 lost its disk', runId: 'valid' };
  const campaign = sampleCampaign(runs, {
    properties: sumOfProperties(runs.map((run) => countProperties(run))),
    caveats: { counts: [{ reason: 'bad-disk', checker: 'own', times: 2, runs: 1, example }], checked: { own: 2 } },
    leftOut: ['remove-member on sim (the adapter cannot change the members)'],
  });
  const folder = new ResultsStore(results).create(campaign.id);
  folder.write('campaign.json', JSON.stringify(campaign));
  folder.write('campaign.html', renderCampaignHtml(campaign));
  const certificate = await issueCertificate(folder, campaign, results);
  if (!certificate) throw new Error('no certificate');
  return { folder, campaign, certificate };
}
