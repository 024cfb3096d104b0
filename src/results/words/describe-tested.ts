import { LEADER_WORDS } from '../../core/contracts/node-words.js';
import { count, enumerated, grouped } from '../../core/kernel/count.js';
import { judgedRuns, leaderChangesOf, sumByBackend, sumCounts } from '../report/campaign/sum-counts.js';
import type { CampaignRecord } from '../store/campaign-record.js';

/** Says what the runs of a certification or a proof did. Unknown runs do not count. Undefined if no other is left. */
export function describeTested(campaign: CampaignRecord): string | undefined {
  const { words = LEADER_WORDS } = campaign;
  const judged = judgedRuns(campaign);
  if (judged.length === 0) return undefined;
  const { operations, confirmed, faults } = sumCounts(judged);
  const leaderChanges = leaderChangesOf(campaign);
  const kinds = faults.filter((each) => each.confirmed > 0).length;
  const steps = judged.reduce((sum, { judgedSteps }) => sum + judgedSteps, 0);
  const parts = [
    count(operations, 'operation'),
    confirmed > 0 ? `${count(confirmed, 'fault')} of ${count(kinds, 'kind')}` : 'no fault',
    ...(leaderChanges > 0 ? [count(leaderChanges, words.change)] : []),
  ];
  return `Tested: ${enumerated(parts)}.${steps > 0 ? ` Assay checked ${count(steps, 'step')} of the nodes against the specification.` : ''}`;
}

/** "on sim (2 inconclusive), with 900 operations and 40 confirmed faults" */
export function describeBackend({
  backend,
  unknown,
  operations,
  faults,
}: ReturnType<typeof sumByBackend>[number]): string {
  const inconclusive = unknown > 0 ? ` (${grouped(unknown)} inconclusive)` : '';
  return `on ${backend}${inconclusive}, with ${count(operations, 'operation')} and ${count(faults, 'confirmed fault')}`;
}

/** Each backend's share of a campaign that has several. */
export function describeBackends(campaign: CampaignRecord): string[] {
  if (campaign.backends.length < 2) return [];
  return sumByBackend(campaign).map((sum) => `${count(sum.runs, 'run')} ${describeBackend(sum)}`);
}
