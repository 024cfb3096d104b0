import type { CodeHashes } from '../../backends/build/build.js';
import type { DoubtReason } from '../../core/contracts/checker.js';
import { STREAMS } from '../../core/contracts/program.js';
import type { DecisivePlace } from '../../core/contracts/step-variation.js';
import type { NodeId } from '../../core/kernel/ids.js';
import type { Micros } from '../../core/kernel/units.js';
import type { AssertionTally } from '../../results/store/assertion-tally.js';
import type { Occurrence } from '../../results/store/bugs.js';
import type { Calibration } from '../../results/store/calibration.js';
import type { CampaignCoverage, CampaignRun } from '../../results/store/campaign-record.js';
import type { Caveats } from '../../results/store/caveats.js';
import type { ChangeReach } from '../../results/store/change.js';
import type { FunctionCoverage } from '../../results/store/function-coverage.js';
import type { FailureOccurrence, TriggerCounts } from '../../results/store/occurrences.js';
import type { PropertyCount } from '../../results/store/properties.js';
import {
  countEpisodes,
  hasScriptedScenarios,
  type RunOptions,
  type RunRecord,
} from '../../results/store/run-record.js';
import type { ScheduledRun } from '../../results/store/schedule-file.js';
import type { TrueAssertions } from '../../results/store/strategy-states.js';
import type { TimeSpent } from '../../results/store/time-spent.js';
import type { SignTallies } from '../../results/store/unusual.js';
import { workloadNamesOf } from '../../results/store/workload-choice.js';
import { failedWorkloadsOf } from '../../results/verdict/failed-workloads.js';
import { type FailureId, firstFailureOf } from '../../results/verdict/failure.js';
import { causeNameOf, verdictSentences } from '../../results/verdict/findings.js';
import { hasJudgedNothing } from '../../results/verdict/marks.js';
import { unknownReasonOf } from '../../results/verdict/unknown-reason.js';
import { pluginArgument, replayCommand, workloadArgument } from '../../run/record/replay-command.js';
import type { WatchedTry } from '../changed/one-try.js';
import type { RunCostAndCoverage } from './observers/episodes.js';
import type { InjectionPoint } from './observers/moment.js';
import type { RunRequest } from './run-request.js';
import type { UnshrunkRun } from './unshrunk-run.js';

/** How a run of a campaign ended. It passes between threads. */
export interface RunSummary extends Omit<CampaignRun, 'runId'> {
  /** Present only if the run has a folder. */
  readonly runId?: string | undefined;
  /** In place of `runId`, if the run has a folder only as the example of a marked finding. */
  readonly exampleId?: string;
  readonly caveats?: Caveats;
  readonly properties?: readonly PropertyCount[];
  readonly number?: number;
  /** Without the episodes that the run left out. */
  readonly options: RunOptions;
  /** The failures that the campaign attributes to this run. */
  readonly failures: readonly FailureId[];
  /** The workloads whose checkers found a violation. Crashes, logs, liveness and traces belong to none. */
  readonly failedWorkloads?: string[] | undefined;
  /** In an exploration, whose `failures` have no places: the same failures with their places. */
  readonly placed?: readonly FailureId[];
  /** The known failures that occurred, as indexes into the request's list. */
  readonly known?: readonly number[];
  /** What came with each of those, and with each of the others. */
  readonly knownCounts?: readonly TriggerCounts[];
  readonly failureOccurrences?: readonly FailureOccurrence[];
  /** Only if the request has `samples`. */
  readonly occurrences?: readonly Occurrence[];
  readonly unshrunk?: readonly UnshrunkRun[];
  /** Present only if the run has a folder, or if the request has no `observes`. */
  readonly record?: RunRecord;
  /** What ended the run early, or kept it from starting. */
  readonly error?: RunRecord['error'];
  /** The code of its nodes and plugins, before and after it. */
  readonly builds?: readonly CodeHashes[];
  readonly cases?: RunRecord['cases'];
  /** Only with `tellsYields`: the places of each script's decisive step, by the script's name. */
  readonly decisivePlaces?: Readonly<Record<string, readonly DecisivePlace[]>>;
  readonly situations?: readonly string[];
  /** The situations of Raft that the messages between its servers showed. */
  readonly reach?: CampaignCoverage | undefined;
  readonly neverTaken?: readonly string[] | undefined;
  readonly fileOperations?: RunRecord['fileOperations'];
  readonly functions?: FunctionCoverage;
  /** Whether Assay saw any function run. Unlike `functions`, that includes the nameless ones of a stripped program. */
  readonly showsFunctions?: boolean;
  readonly assertions?: readonly AssertionTally[] | undefined;
  readonly cameTrue?: readonly TrueAssertions[];
  /** Absent if Assay saw no function of the program. */
  readonly changed?: ChangeReach;
  readonly yields?: RunCostAndCoverage;
  readonly signs?: Partial<SignTallies>;
  /** The first step with each kind of warning, the most telling one first. */
  readonly warned?: readonly RunWithWarning[];
  readonly moments?: readonly InjectionPoint[];
  readonly calibration?: Calibration;
  /** From the last heal until the cluster served again. */
  readonly recoveryMs?: number | undefined;
  readonly tried?: WatchedTry;
  /** Where the time of the run and its repeats went. */
  readonly spentMs?: TimeSpent;
}

/** A run of guests or processes, converted to a schedule, and the step at which a checker warned or a node logged an error. */
export interface RunWithWarning {
  readonly run: ScheduledRun;
  readonly nodes: readonly NodeId[];
  /** The rule and the kind of step, such as `PersistentBeforeAnswer vote`, or else the checker, or what was seen. */
  readonly kind: string;
  /** The time of that step, from the start of the load. */
  readonly atUs: Micros;
  readonly node?: NodeId | undefined;
  /** The node that it answered in that step. */
  readonly peer?: NodeId | undefined;
  /** Default: leaders are cut off, or nobody hears `node`. */
  readonly followUp?: FollowUpName | undefined;
  /** Whether the nodes' messages departed from Raft in that step. Default: false. */
  readonly isDeparture?: boolean;
  /** The template of the error that `node` has logged. A hunt follows each only once. */
  readonly sign?: string | undefined;
  /** Whether the follow-up may hand the leadership to `node`. The planner finds that out. */
  readonly mayTransfer?: boolean;
}

/** The continuations that suit one kind of warning. `planner/follow-ups/` has a function for each. */
export type FollowUpName = 'forgetting' | 'hiding-term' | 'outvoting' | 'crashing-all' | 'reading';

/** The facts about a violation that are available as soon as it is found. */
export interface EarlyViolation extends Pick<RunSummary, 'failures' | 'headline' | 'unshrunk'> {
  /** What its checker tells of it. */
  readonly steps?: readonly string[] | undefined;
}

/** Checkers whose warnings concern a run's setup or the volume of its nodes' output, not a suspected bug. */
const ABOUT_THE_RUN: readonly string[] = ['evidence', 'availability', STREAMS];

/** The checks that saw something suspicious in the nodes. */
export function suspicionsOf({ checks }: RunSummary): RunSummary['checks'] {
  return checks.filter(({ checker, caveat }) => caveat === 'warning' && !ABOUT_THE_RUN.includes(checker));
}

/** The real time that a run like this needs. One with episodes leaves out those for which the budget has no time. */
export function minWallMsOf({ options, wallMs, spentMs = {} }: RunSummary): number {
  const episodes = countEpisodes(options);
  const { starts = 0, load = wallMs, restarts = 0, rest = 0, checks = 0, assay = 0 } = spentMs;
  return episodes === 0 ? wallMs : starts + (load + restarts) * Math.min(1, 3 / episodes) + rest + checks + assay;
}

/** What a campaign records of a run. */
export function summaryOfRun(run: RunRecord, title: string, stopped: boolean): CampaignRun {
  const cause = causeNameOf(run);
  const failure = firstFailureOf(run);
  const why = unknownReasonOf(run);
  // Other checks may have consumed something too, but only that of a specification also counts foreign events.
  const judgedSteps = Math.max(
    0,
    ...run.checks.map(({ facts }) => ('foreign' in facts && Number(facts.consumed)) || 0),
  );
  const has = (reason: DoubtReason): boolean => run.checks.some((check) => check.reason === reason);
  const [workloads, failedWorkloads] = [workloadNamesOf(run.options), failedWorkloadsOf(run)];
  const isJudged = (name: string): boolean =>
    run.checks.some((check) => check.workload === name && !hasJudgedNothing(check));
  // A run that failed before any workload was judged must still appear in the grid.
  const judged = workloads.filter(isJudged);
  return {
    runId: run.id,
    ...matrixCellOf(run.options, title),
    ...(workloads.length > 1 && { workloads: judged.length > 0 || run.verdict === 'valid' ? judged : workloads }),
    ...(failedWorkloads.length > 0 && { failedWorkloads }),
    verdict: run.verdict,
    headline: (run.verdict === 'valid' ? run.checks[0]?.summary : undefined) ?? verdictSentences(run).join(' '),
    ...(cause !== undefined && { cause }),
    ...(failure && { failure }),
    ...(why && { doubt: why }),
    ...(run.reproduced !== undefined && { reproduced: run.reproduced }),
    checks: run.checks.map(summaryOfCheck),
    replay: run.replay,
    durationUs: run.durationUs,
    wallMs: run.wallMs,
    counts: run.counts,
    ...(judgedSteps > 0 && { judgedSteps }),
    ...(has('node-not-back') && { nodesNotBack: true }),
    ...((has('node-not-back') || has('probe-failed')) && { probeFailed: true }),
    ...(run.error && { stoppedBy: stopped ? 'user' : 'harness' }),
  };
}

function summaryOfCheck(check: RunRecord['checks'][number]): CampaignRun['checks'][number] {
  const {
    checker,
    workload,
    verdict,
    caveat,
    summary,
    anomalies: [worst],
  } = check;
  return {
    checker,
    ...(workload && { workload }),
    verdict,
    ...(caveat && { caveat }),
    ...(caveat === 'warning' && hasJudgedNothing(check) && { judgedNothing: true }),
    summary,
    ...(worst && { story: [...worst.story] }),
  };
}

/** The summary of a run that could not start, or whose thread was lost. */
export function summaryOfUnstarted({ title, options }: RunRequest, message: string, stopped: boolean): RunSummary {
  const counts = { ok: 0, fail: 0, info: 0, shed: 0, okDuringFaults: 0, leaderChanges: 0, faults: {}, traceEvents: 0 };
  return {
    ...matrixCellOf(options, title),
    options,
    replay: replayCommand(options),
    verdict: 'unknown',
    headline: message,
    failures: [],
    checks: [],
    durationUs: 0,
    wallMs: 0,
    counts,
    doubt: { reason: 'harness', summary: message },
    stoppedBy: stopped ? 'user' : 'harness',
  };
}

/** The summary of a run that was abandoned because it was still in progress when its campaign ended. */
export function summaryOfAbandoned(request: RunRequest): RunSummary {
  const summary = 'The run was still in progress when its campaign ended, so it was not checked.';
  return { ...summaryOfUnstarted(request, summary, true), stoppedBy: 'budget', doubt: { reason: 'cut-off', summary } };
}

/** Whether `--resume` repeats the run: it ended early, and had found no violation by then. */
export function isRepeatedByResume({ stoppedBy, verdict }: Pick<CampaignRun, 'stoppedBy' | 'verdict'>): boolean {
  return stoppedBy !== undefined && verdict !== 'invalid';
}

/**
 * Whether the user or the budget stopped the run before it found a violation. Such a run says nothing about the system.
 */
export function isInterrupted(run: Pick<CampaignRun, 'stoppedBy' | 'verdict'>): boolean {
  return run.stoppedBy !== 'harness' && isRepeatedByResume(run);
}

/**
 * Names a run's faults. For scripted scenarios it lists only the nemeses, because the options of all steps would fill a page.
 */
function faultsOf({ nemeses }: RunOptions): string[] {
  return hasScriptedScenarios({ nemeses })
    ? [...new Set(nemeses.map(({ name }) => name))]
    : nemeses.map(({ name, options }) => pluginArgument(name, options));
}

/** The place of a run in the campaign's matrix. */
export function matrixCellOf(options: RunOptions, title: string) {
  return {
    title,
    workload: workloadArgument(options),
    nemesis: faultsOf(options).join(',') || 'none',
    backend: options.backend,
    seed: options.seed,
  };
}
