import { worstVerdict } from '../../../contracts/checker.js';
import { count, grouped } from '../../../kernel/count.js';
import { formatDuration, usFromMs } from '../../../kernel/units.js';
import type {
  CampaignEvidence,
  CampaignReach,
  CampaignRecord,
  CampaignRun,
  VariedRun,
} from '../../../store/campaign-record.js';
import { describeReplaced } from './more-evidence.js';
import { tooFewOperationsUnderFaults } from './operations-under-faults.js';
import { campaignEvidence } from './profile-requirements.js';
import { describeVariedRuns } from './varied-runs.js';

/** What is known of a certification before its first run. */
export type CampaignFrame = Pick<
  CampaignRecord,
  'id' | 'system' | 'words' | 'startedAt' | 'shard' | 'usersPlugins' | 'leftOut' | 'command'
> & { readonly plan: NonNullable<CampaignRecord['plan']> };

export interface CampaignState {
  readonly runs: readonly CampaignRun[];
  readonly replaced?: readonly CampaignRun[];
  readonly varied?: readonly VariedRun[];
  readonly reach: CampaignReach | undefined;
  readonly wallMs: number;
  readonly budget?: CampaignRecord['budget'];
}

/** The record of a certification with the runs so far. It is finished if every planned run was made or had no time. */
export function concludeCampaign(
  frame: CampaignFrame,
  { runs, replaced = [], varied = [], reach, wallMs, budget }: CampaignState,
): CampaignRecord {
  const { plan, shard, words } = frame;
  const { options } = plan;
  const made = new Set(
    [...runs.filter((run) => run.stoppedBy !== 'user' || !isRepeatedByResume(run)), ...varied].map(
      ({ title }) => title,
    ),
  );
  const own = runsOfShard(plan.runs, shard);
  const noTime = new Set(budget?.leftOut);
  const finished = own.every(({ title }) => made.has(title) || noTime.has(title));
  const order = new Map(plan.runs.map(({ title }, index) => [title, index]));
  const asPlanned = (left: { title: string }, right: { title: string }): number =>
    (order.get(left.title) ?? order.size) - (order.get(right.title) ?? order.size);
  const variedInOrder = varied.toSorted(asPlanned);
  const evidence =
    finished && plan.runs.length > 0 && shard === undefined ? judgeTogether(plan, runs, reach, budget) : undefined;
  if (evidence && varied.length > 0) evidence.summary += ` ${describeVariedRuns(variedInOrder)}`;
  if (evidence && replaced.length > 0) evidence.summary += ` ${describeReplaced(replaced)}`;
  // The runs that an unfinished campaign did not make could have found a violation. A shard has no evidence of its own.
  const together = evidence?.verdict ?? (finished && made.size > 0 ? 'valid' : 'unknown');
  return {
    format: 1,
    id: frame.id,
    system: frame.system,
    ...(words && { words }),
    backends: [...options.backends],
    profile: options.profile,
    seed: options.seed,
    startedAt: frame.startedAt,
    finished,
    progress: { done: own.filter(({ title }) => made.has(title)).length, of: own.length },
    wallMs,
    verdict: worstVerdict([...runs.map(({ verdict }) => verdict), together]),
    runs: runs.toSorted(asPlanned),
    ...(replaced.length > 0 && { replaced: [...replaced] }),
    ...(varied.length > 0 && { varied: variedInOrder }),
    ...(reach && { reach }),
    ...(evidence && { evidence }),
    plan,
    ...(shard && { shard }),
    ...(budget && { budget }),
    ...(frame.usersPlugins && { usersPlugins: frame.usersPlugins }),
    leftOut: frame.leftOut,
    command: frame.command,
  };
}

/** Whether `--resume` repeats the run: it ended early, and had found no violation by then. */
export function isRepeatedByResume({ stoppedBy, verdict }: Pick<CampaignRun, 'stoppedBy' | 'verdict'>): boolean {
  return stoppedBy !== undefined && verdict !== 'invalid';
}

/** The runs of a shard: of eight shards, the third has the third run, the eleventh, and so on. */
export function runsOfShard<Run>(runs: readonly Run[], shard: CampaignRecord['shard']): readonly Run[] {
  return shard === undefined ? runs : runs.filter((_, index) => index % shard.of === shard.index - 1);
}

function judgeTogether(
  plan: CampaignFrame['plan'],
  runs: readonly CampaignRun[],
  reach: CampaignReach | undefined,
  budget: CampaignRecord['budget'],
): CampaignEvidence {
  const judged = () => tooFewOperationsUnderFaults(plan.faults, runs) ?? campaignEvidence(plan.options.profile, reach);
  if (budget === undefined || budget.leftOut.length === 0) return judged();
  const { limitMs, leftOut } = budget;
  const share = `The budget of ${formatDuration(usFromMs(limitMs))} left out ${grouped(leftOut.length)} of ${count(plan.runs.length, 'run')}`;
  const tested = new Set(runs.map(combinationOf));
  const untested = [...new Set(plan.runs.filter(({ varied }) => !varied).map(combinationOf))].filter(
    (combination) => !tested.has(combination),
  );
  if (untested.length === 0) {
    const evidence = judged();
    return {
      ...evidence,
      summary: `${evidence.summary} ${share}, which repeat others with more seeds or other options.`,
    };
  }
  const more = untested.length > MAX_NAMES ? ` and ${grouped(untested.length - MAX_NAMES)} more` : '';
  return {
    verdict: 'unknown',
    summary: `Inconclusive. ${share}. Nothing was tested with ${untested.slice(0, MAX_NAMES).join(', ')}${more}.`,
    wayOut: 'Continue the campaign with a longer --budget, or without one.',
  };
}

/** The most combinations that a sentence names. The report lists all. */
const MAX_NAMES = 3;

function combinationOf({ workload, nemesis, backend }: Pick<CampaignRun, 'workload' | 'nemesis' | 'backend'>): string {
  return `${workload} × ${nemesis.replaceAll(',', ' + ')} (${backend})`;
}
