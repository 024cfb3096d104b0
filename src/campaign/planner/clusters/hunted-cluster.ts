import { differsAtAll } from '../../../core/kernel/program-hash.js';
import type { Random } from '../../../core/kernel/random.js';
import type { Calibration } from '../../../results/store/calibration.js';
import type { CampaignRecord } from '../../../results/store/campaign-record.js';
import type { RunOptions } from '../../../results/store/run-record.js';
import type { HuntState } from '../../../results/store/strategy-states.js';
import type { RunDrawer } from '../../drawing/draw-run.js';
import type { SearchEnvironment, SearchOptions } from '../../loop/search.js';
import type { PreviewRun, Strategy } from '../../loop/strategy.js';
import type { RunRequest } from '../../runs/run-request.js';
import type { RunSummary, RunWithWarning } from '../../runs/run-summary.js';
import type { TimeBudget } from '../../runs/time-budget.js';
import type { PlayedScenarios } from '../played-scenarios.js';
import type { RunOverlap } from '../run-overlap.js';

/** What a hunt asks its cluster. Each kind of cluster answers in a file of this folder, and measures its pace there. */
export interface HuntedCluster {
  readonly horizon: RunOverlap;
  readonly strategy?: Pick<Strategy, 'runsPerTurn' | 'measuredMs'>;
  /** The drawn run, fitted to the cluster and the budget, or one that the cluster needs first, such as to measure. */
  request(next: NextRunContext): Promise<Pick<RunRequest, 'options'> & Partial<RunRequest>>;
  /** Default: the search for runs without episodes. */
  search?(scenarios: PlayedScenarios, record: CampaignRecord): NextRunChooser;
  /** @param later the runs that {@link after} has added */
  learn?(run: RunSummary, record: CampaignRecord, later: readonly RunSummary[]): void;
  /** Whether the run with this number must wait for all earlier runs, and then for {@link measure}. */
  awaitsPace?(number: number): boolean;
  /** Measures the pace if the earlier runs have not. Returns false if that was interrupted. */
  measure?(peek: PreviewRun): Promise<boolean>;
  /** A fresh run, if the families do not suit the cluster. */
  fresh?(random: Random, seed: number): Promise<RunOptions>;
  /** One more run after the drawn one and the `later` ones. Undefined: none. Default: the continuations of a warning. */
  after?(run: RunSummary, later: readonly RunSummary[]): FollowUpRun | undefined;
  /** A run that follows up an earlier warning. Undefined: the hunt draws as usual. */
  followUp?(random: Random, seed: number): Promise<RunOptions> | undefined;
  /** A run that goes on from what was new in an earlier run. Undefined: the hunt varies that run. */
  aimAt?(lead: HuntState['leads'][number], random: Random, seed: number): Promise<RunOptions> | undefined;
}

/** Answers what runs next, by what earlier runs have shown. */
export interface NextRunChooser {
  /** Whether it has learned from the runs that this one depends on. Default: the horizon sees to that. */
  isReady?(number: number): boolean;
  choose(number: number, seed: number): Promise<RunOptions>;
  /** For the run with this number. Default: its most telling warning gets all continuations. */
  warningChooser?(number: number): WarningChooser;
  learn(number: number, run: RunSummary, later: readonly RunSummary[]): void;
}

/**
 * Chooses one of a run's warnings for its next continuation, and says how many that kind has had. Undefined: none.
 *
 * @param made how many continuations the run has had
 */
export type WarningChooser = (
  warnings: readonly RunWithWarning[],
  made: number,
) => { readonly warned: RunWithWarning; readonly turn: number } | undefined;

/** Its title follows that of the drawn run. */
export type FollowUpRun = Pick<RunRequest, 'title' | 'options' | 'replaces'>;

export interface NextRunContext {
  readonly number: number;
  readonly seed: number;
  readonly record: CampaignRecord;
  /** Draws the run that the hunt would like to make. */
  draw(): Promise<RunOptions>;
}

/** A hunt that is about to begin. */
export interface HuntContext {
  readonly options: SearchOptions;
  readonly environment: SearchEnvironment & { readonly budget: TimeBudget };
  readonly drawer: RunDrawer;
  readonly state: HuntState;
  readonly shards: number;
}

/** Scales all further runs to this timing, if there is one. The figures that the user gave override it. */
export function scaleRunsToTiming({ state, drawer, options }: HuntContext, timing: Calibration | undefined): void {
  state.timing = timing && drawer.target.adapt(timing, options.calibration);
}

/** Records the hash of the guests' program. Returns whether a resumed hunt has tested another one so far. */
export function recordProgramHash({ state }: HuntContext, programHash: string | undefined): boolean {
  const hasChanged = differsAtAll(state.programHash, programHash);
  if (hasChanged) state.changedAfter = state.lastRun;
  state.programHash = programHash ?? state.programHash;
  return hasChanged;
}
