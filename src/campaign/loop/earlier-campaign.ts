import type { CampaignRecord } from '../../results/store/campaign-record.js';
import { campaignIn } from '../../results/store/open-campaign.js';
import type { ResultsStore } from '../../results/store/results.js';
import { RUN_DEFAULTS } from '../../run/plan/defaults.js';

/** Flags that are ignored when commands are compared. They only state defaults. */
const DEFAULT_FLAGS: readonly string[] = [
  `concurrency ${RUN_DEFAULTS.concurrency}`,
  `rate ${RUN_DEFAULTS.rate}`,
  `recovery ${RUN_DEFAULTS.recoveryMs}ms`,
  `operation-timeout ${RUN_DEFAULTS.operationTimeoutMs}ms`,
];

/** The newest finished campaign before `id` whose command differs only in the seed, in its calibration and in flags that state a default. */
export function earlierCampaign(store: ResultsStore, id: string, command: string): CampaignRecord | undefined {
  for (const name of store.names().reverse()) {
    if (name >= id || !name.includes('-certify-')) continue;
    const campaign = campaignIn(store, name);
    if (campaign?.finished && campaign.shard === undefined && essenceOf(campaign.command) === essenceOf(command))
      return campaign;
  }
  return undefined;
}

function essenceOf(command: string): string {
  return command
    .split(' --')
    .filter((flag) => !/^(seed|(assay-)?calibration) /.test(flag) && !DEFAULT_FLAGS.includes(flag))
    .join(' --');
}
