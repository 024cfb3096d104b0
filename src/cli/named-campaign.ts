import { existsSync } from 'node:fs';
import { AssayError } from '../core/kernel/errors.js';
import { kindOf } from '../results/report/campaign/kind.js';
import { CAMPAIGN_FILES, type CampaignRecord } from '../results/store/campaign-record.js';
import { CAMPAIGN_RECORD_FILES, readCampaign } from '../results/store/open-campaign.js';
import type { ResultKind, ResultsStore, RunFolder } from '../results/store/results.js';
import { shortPath } from './output/print-checks.js';

export const CAMPAIGN_KIND: ResultKind = { noun: 'campaign', file: CAMPAIGN_FILES.json, command: 'certify' };

function phraseOf(campaign: CampaignRecord): string {
  return `${campaign.shard ? 'a shard of ' : ''}${kindOf(campaign).phrase}`;
}

/**
 * Looks up a campaign of any kind by name, for the error message of a command that expected something else.
 *
 * @returns its folder, "a hunt" or the like, and a sentence that says where to read its result
 */
export function namedCampaign(
  store: ResultsStore,
  name: string,
): { readonly folder: RunFolder; readonly what: string; readonly where: string } | undefined {
  for (const file of CAMPAIGN_RECORD_FILES) {
    try {
      const folder = store.open(name, { ...CAMPAIGN_KIND, file });
      const page = folder.file(CAMPAIGN_FILES.html);
      const where = `Its result is in ${shortPath(existsSync(page) ? page : folder.file(file))}.`;
      return { folder, what: phraseOf(readCampaign(folder.file(file))), where };
    } catch (error) {
      if (!(error instanceof AssayError)) throw error;
    }
  }
  return undefined;
}
