import type { HuntState } from '../../results/store/strategy-states.js';
import type { StandardScenario } from '../../scenarios/standard.js';
import type { RunDrawer } from '../drawing/draw-run.js';
import type { SearchEnvironment, SearchOptions } from '../loop/search.js';
import type { RunRequest } from '../runs/run-request.js';
import type { RunSummary, RunWithWarning } from '../runs/run-summary.js';
import type { TimeBudget } from '../runs/time-budget.js';
import type { Requirement } from './requirement.js';
import type { Suite } from './suite.js';

/** Proposes runs to the planner, which takes each from the first source that has one. */
export interface Source {
  /** Undefined: it has nothing for this turn. */
  next?(turn: Turn): Plan | undefined | Promise<Plan | undefined>;
  /**
   * One more run in the same turn, which goes on from what the others have shown. Undefined: none.
   *
   * @param made the planned run, and then its follow-ups so far
   */
  followUp?(turn: Turn, made: TurnRuns): FollowUpRun | undefined | Promise<FollowUpRun | undefined>;
  /** Gets the runs of every turn, whichever source has planned it. */
  learn?(turn: Turn, plan: Plan, made: TurnRuns): void;
  /** The run for what a certification requires. Undefined: that is another source's, or it takes no run. */
  meet?(required: Requirement): Promise<RunRequest | undefined>;
  /** Gets each required run, in place of `learn`. */
  learnRequired?(required: Requirement, run: RunSummary): void;
}

export interface Turn {
  /** From 1, and counted over all shards. */
  readonly number: number;
  readonly seed: number;
  /** The scenario of each episode, if a certification lacks just these. Default: the sources choose. */
  readonly script?: readonly StandardScenario[];
}

export type TurnRuns = readonly [RunSummary, ...RunSummary[]];

/** A run, and why it is made. */
export interface Plan extends Pick<RunRequest, 'options'>, Partial<Omit<RunRequest, 'options'>> {
  /** One for each episode, or for each scenario of a run without episodes. Default: none. */
  readonly origins?: readonly Origin[];
  /** Whether it plays cases or steps by lot. Its faults and load suit nothing else, so no run varies it. Default: false. */
  readonly isSteered?: boolean;
}

/** The names under which something counts as tried. */
export interface TallyNames {
  /** How reports call it. Several variants may have one name. Absent: they do not list it. */
  readonly name?: string | undefined;
  /** What else is counted. Among variants whose names were tried equally often, the first part decides, and so on. */
  readonly parts?: readonly string[];
}

/** Where a run or an episode comes from. */
export interface Origin extends TallyNames {
  readonly source: string;
}

/** Its title follows that of the planned run. */
export type FollowUpRun = Pick<RunRequest, 'title' | 'options' | 'replaces'>;

/**
 * Chooses one of a run's warnings for its next continuation, and says how many that kind has had. Undefined: none.
 *
 * @param made how many continuations the run has had
 */
export type WarningChooser = (
  warnings: readonly RunWithWarning[],
  made: number,
) => { readonly warned: RunWithWarning; readonly turn: number } | undefined;

/** A search that is about to begin. */
export interface HuntContext {
  readonly options: SearchOptions;
  readonly environment: SearchEnvironment & { readonly budget: TimeBudget };
  readonly drawer: RunDrawer;
  readonly state: HuntState;
  readonly shards: number;
  /** Only for a hunt whose system some backend can steer. */
  readonly suite?: Suite | undefined;
}
