import type { CampaignRecord } from '../../results/store/campaign-record.js';
import type { CampaignRequirements } from '../../results/verdict/judge.js';
import type { Progress } from '../../run/record/progress.js';
import type { EstimatedGoal, GoalName } from '../runs/estimate.js';
import type { RunRequest } from '../runs/run-request.js';
import type { RunSummary } from '../runs/run-summary.js';
import type { Work } from './pace.js';

/** Chooses the runs of a campaign. It keeps its state in the campaign's record, so that the campaign can be resumed and merged. */
export interface Strategy {
  readonly rules: CampaignRules;
  /**
   * Yields the turns, in an order that does not depend on the number of threads. Yielding `wait` blocks until `learn`
   * has been called for all earlier turns.
   */
  turns(peek: PreviewRun): Iterable<WorkUnit | 'wait'> | AsyncIterable<WorkUnit | 'wait'>;
  /** A turn begins only after `learn` was called for the turn this many places before it. Default: no limit. */
  readonly ahead?: number;
  /**
   * Whether `learn` is called as soon as a turn ends. If runs cannot be replayed, keeping their order gains nothing.
   * Default: false.
   */
  readonly isUnordered?: boolean;
  /** The maximum number of runs in one turn. Default: 1. */
  readonly runsPerTurn?: number;
  /** What the campaign has still to do. Without the goal `runs`, it ends after its number of runs, or with its budget. */
  goals?(): Goal[];
  /** Runs of one kind take about equally long, so each kind has its own pace. Default: all runs are of one kind. */
  kindOf?(request: RunRequest): string;
  /** Receives the time for each goal whenever a run has been counted. */
  keepEstimate?(goals: readonly EstimatedGoal[]): void;
  /** The real time that measuring the nodes took before the first turn. Default: 0. */
  readonly measuredMs?: number;
}

export interface Goal {
  readonly name: GoalName;
  /** At most one entry for each kind of run. */
  readonly left: readonly Work[];
  /** Whether this command misses the goal with any budget. Its time is then kept, but not told. Default: false. */
  readonly isOutOfReach?: boolean;
}

/** Performs a run early, to see what happens in it. The run is counted only when its turn comes. */
export type PreviewRun = (request: RunRequest, onProgress?: (progress: Progress) => void) => Promise<RunSummary>;

/** A unit of work that is independent of all others in progress. Usually it is one run. */
export interface WorkUnit {
  /** The number by which turns are assigned to shards. If absent, the turn belongs to this shard. */
  readonly share?: number | undefined;
  /** Whether `learn` has been called for the earlier turns that this one depends on. Default: true. */
  readonly isReady?: (() => boolean) | undefined;
  /** Proposes the first run, and after each run the next one. Undefined ends the turn. */
  propose(before?: RunSummary): RunRequest | undefined | Promise<RunRequest | undefined>;
  /**
   * Receives the turn's results after they have been counted, in the order of the turns. `runs` is empty for another
   * shard's turn.
   */
  learn(runs: readonly RunSummary[]): void;
  /**
   * Called when the budget has no time for this turn; the campaign then goes on to the next turn, which may be shorter.
   * Without this callback, the campaign ends instead.
   */
  readonly leaveOut?: () => void;
  /** Whether the next turn is of another kind, and so need not wait for room for a second run like this. Default: false. */
  readonly isInBackground?: boolean;
}

/** The rules for concluding and merging one kind of campaign. They need only the record, and no plugin. */
export interface CampaignRules {
  /** Whether the campaign has ended, and what it demands of its runs. */
  conclude(record: CampaignRecord): CampaignRequirements & Pick<CampaignRecord, 'progress'>;
  /**
   * Merges the strategy's state from these shards.
   *
   * @param isWhole whether no shard is missing
   */
  merge?(shards: readonly CampaignRecord[], isWhole: boolean): Partial<CampaignRecord>;
}

/** Builds the `propose` function of a turn with a single run. */
export function proposeOneRun(request: () => ReturnType<WorkUnit['propose']>): WorkUnit['propose'] {
  return (before) => (before ? undefined : request());
}
