import { count } from '../../core/kernel/count.js';
import type { CampaignRecord } from '../store/campaign-record.js';
import { type ScenarioOutcome, scenarioOutcomesOf, waitingScenariosOf } from '../verdict/scenario-outcomes.js';
import { countRuns } from '../verdict/tally.js';
import { budgetFlagFor } from './describe-budget.js';

/**
 * "6 of 14 standard scenarios never ran. All of them need about --budget 4m."
 *
 * Undefined unless a hunt has left standard scenarios out for lack of time or runs. So it is also undefined for one of
 * several shards, which leaves some to the others, and for a hunt that `--fail-fast` has ended.
 */
export function describeUnplayedScenarios(record: CampaignRecord): string | undefined {
  const { hunt, shard, limits, failures = [] } = record;
  const waiting = waitingScenariosOf(record).length;
  if (waiting === 0 || (shard?.of ?? 1) > 1 || (limits?.failFast && failures.length > 0)) return undefined;
  const possible = scenarioOutcomesOf(record).filter(({ outcome }) => outcome !== 'impossible').length;
  const some = hunt?.classics?.all
    ? `${waiting} of ${count(possible, 'standard scenario')}`
    : count(waiting, 'standard scenario');
  return `${some} never ran. ${describeWayToAll(record)}`;
}

function describeWayToAll({ search, tally, finished }: CampaignRecord): string {
  const { runLimit = Number.POSITIVE_INFINITY, estimate } = search ?? {};
  const { scenariosMs, scenariosRuns = 0 } = estimate ?? {};
  const hasMadeAllRuns = countRuns(tally) >= runLimit;
  const flags = [
    ...(scenariosMs !== undefined && !hasMadeAllRuns ? [budgetFlagFor(scenariosMs)] : []),
    ...(scenariosRuns > runLimit ? [`--runs ${scenariosRuns}`] : []),
  ];
  if (!finished) return 'Continue the hunt with --resume.';
  if (flags.length > 0) return `All of them need about ${flags.join(' ')}.`;
  return hasMadeAllRuns ? 'Hunt with more --runs.' : 'Hunt with a larger --budget.';
}

/** A clause for a standard scenario with this outcome: "the hunt ended first". */
export function describeScenarioOutcome(outcome: ScenarioOutcome, { search, shard }: CampaignRecord): string {
  switch (outcome) {
    case 'ran':
      return 'ran';
    case 'earlier':
      return 'ran on an earlier night';
    case 'waiting':
      return (shard?.of ?? 1) > 1 ? 'left to other shards, or the hunt ended first' : 'the hunt ended first';
    case 'ineffective':
      return 'the faults had no effect, or were avoided';
    case 'impossible': {
      // The record does not say whether a flag or the cluster has ruled a scenario out.
      const flags = [...(search?.nemeses ? ['--nemesis'] : []), ...(search?.without?.length ? ['--without'] : [])];
      return flags.length > 0 ? `left out by ${flags.join(' or ')}, or not supported` : 'not possible here';
    }
  }
}
