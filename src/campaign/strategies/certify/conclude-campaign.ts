import { count, grouped } from '../../../core/kernel/count.js';
import { formatDuration, usFromMs } from '../../../core/kernel/units.js';
import type {
  CampaignCoverage,
  CampaignEvidence,
  CampaignPlan,
  CampaignRecord,
  CampaignRun,
} from '../../../results/store/campaign-record.js';
import { calibrationTitle } from '../../calibration/calibrate.js';
import { mergeTestedOptions } from '../../certificate/tested-options.js';
import { isOfShard } from '../../loop/campaign.js';
import { finishedRunTitles } from '../../loop/ledgers/listing-ledger.js';
import type { CampaignRules } from '../../loop/strategy.js';
import { mergeUnplayedScenarios } from '../../planner/memory/played-scenarios.js';
import { mergeCoverage } from '../../runs/campaign-coverage.js';
import { isInterrupted } from '../../runs/run-summary.js';
import { CASES_TITLE } from './case-runs.js';
import { hasNewViolation, judgeEvidence } from './needs.js';
import { tooFewOperationsUnderFaults } from './operations-under-faults.js';
import { campaignEvidence } from './profile-requirements.js';
import { describeVariedRuns } from './randomized-runs.js';

export const CERTIFICATION_RULES: CampaignRules = {
  /**
   * A certification is finished if every planned run was made or skipped for lack of time. Evidence is judged only for
   * a whole campaign, not for a shard.
   */
  conclude(record) {
    const { plan, shard, runs, varied = [], replaced = [], reach, budget } = record;
    const made = finishedRunTitles(record, isInterrupted);
    const own = plan?.runs.filter((_, index) => isOfShard(index, shard)) ?? [];
    const noTime = new Set(budget?.leftOut);
    const needs = plan?.needs;
    const finished = own.every(({ title }) => made.has(title) || noTime.has(title)) && (!needs || record.finished);
    // How many runs the episodes will take is not known beforehand. Runs of cases count once they are made.
    const all = [...own.map(({ title }) => title), ...[...made].filter((title) => title.startsWith(CASES_TITLE))];
    const progress = needs ? undefined : { done: all.filter((title) => made.has(title)).length, of: all.length };
    if (!finished || shard || !(needs || plan?.runs.length) || !plan) return { finished, progress };
    const gathered = needs && judgeEvidence(needs, record);
    // After a violation, more episodes would not change the verdict.
    if (gathered?.verdict === 'unknown') return { finished, ...(!hasNewViolation(record) && { evidence: gathered }) };
    const judged = runs.filter((run) => !isInterrupted(run));
    const evidence = judgeTogether(plan, judged, reach, budget);
    if (gathered) evidence.summary = `${gathered.summary} ${evidence.summary}`;
    const drawn = varied.filter(
      ({ title, options }) => title !== calibrationTitle(options.backend) && !title.startsWith(CASES_TITLE),
    );
    if (drawn.length > 0) evidence.summary += ` ${describeVariedRuns(drawn)}`;
    if (replaced.length > 0) evidence.summary += ` ${describeReplacedRuns(replaced)}`;
    return { finished, progress, evidence };
  },
  merge(shards) {
    const budgets = shards.flatMap(({ budget }) => budget ?? []);
    const limitMs = Math.max(...budgets.map((budget) => budget.limitMs));
    const scenarios = mergeUnplayedScenarios(shards);
    return {
      ...(scenarios && { classics: scenarios }),
      tested: mergeTestedOptions(shards.map(({ tested }) => tested)),
      reach: mergeCoverage(shards.map(({ reach }) => reach)),
      budget:
        budgets.length > 0
          ? {
              limitMs,
              leftOut: budgets.flatMap(({ leftOut }) => leftOut),
              ...(budgets.some(({ isUsedUp }) => isUsedUp) && { isUsedUp: true }),
            }
          : undefined,
    };
  },
};

function judgeTogether(
  plan: CampaignPlan,
  runs: readonly CampaignRun[],
  reach: CampaignCoverage | undefined,
  budget: CampaignRecord['budget'],
): CampaignEvidence {
  const judged = () => tooFewOperationsUnderFaults(plan.faults, runs) ?? campaignEvidence(plan.options.profile, reach);
  if (budget === undefined || budget.leftOut.length === 0) return judged();
  const { limitMs, leftOut } = budget;
  const share = `The budget of ${formatDuration(usFromMs(limitMs))} left out ${grouped(leftOut.length)} of ${count(plan.runs.length, 'run')}`;
  const made = new Set(runs.map(({ title }) => title));
  const tested = new Set([...runs, ...plan.runs.filter(({ title }) => made.has(title))].map(combinationOf));
  const untested = [...new Set(plan.runs.filter(({ varied }) => !varied).map(combinationOf))].filter(
    (combination) => !tested.has(combination),
  );
  if (untested.length === 0) {
    const evidence = judged();
    return {
      ...evidence,
      summary: `${evidence.summary} ${share}. The skipped runs only vary the seeds or options of other runs.`,
    };
  }
  const more = untested.length > MAX_NAMES ? ` and ${grouped(untested.length - MAX_NAMES)} more` : '';
  return {
    verdict: 'unknown',
    summary: `Inconclusive. ${share}. Nothing was tested with ${untested.slice(0, MAX_NAMES).join(', ')}${more}.`,
    wayOut: 'Continue the campaign with a longer --budget, or without --budget.',
  };
}

/** "1 inconclusive run was repeated: …" */
function describeReplacedRuns(replaced: readonly CampaignRun[]): string {
  const ids = replaced.map(({ runId }) => runId).join(', ');
  return `${count(replaced.length, 'inconclusive run')} ${replaced.length === 1 ? 'was' : 'were'} repeated: ${ids}.`;
}

/** How many combinations a sentence names at most. The report lists all. */
const MAX_NAMES = 3;

function combinationOf({ workload, nemesis, backend }: Pick<CampaignRun, 'workload' | 'nemesis' | 'backend'>): string {
  return `${workload} × ${nemesis.replaceAll(',', ' + ')} (${backend})`;
}
