import type { Catalogue } from '../../../catalogue/catalogue.js';
import type { ResultsStore } from '../../../store/results.js';
import type { RunOptions } from '../../../store/run-record.js';
import type { Quarry } from './draw-run.js';
import type { HuntFailure } from './hunt-record.js';
import type { HuntedRun } from './hunted-run.js';

/** A run of a hunt that has ended. */
export interface EndedRun extends HuntedRun {
  readonly options: RunOptions;
}

export interface RunsContext {
  readonly quarry: Quarry;
  /** False: runs are judged as if the system recorded no traces. */
  readonly traces: boolean;
  readonly tellsStories: boolean;
  readonly catalogue: Catalogue;
  readonly store: ResultsStore;
  readonly signal: AbortSignal;
}

/** How many violations get a story. Later ones are mostly consequences of the first. */
export const MOST_STORIES = 3;

/** How a hunt performs its runs and keeps what they find. This differs between the simulator and real time. */
export interface HuntRuns {
  /**
   * Number of runs that are drawn before the first of them has ended. A run can vary only what earlier runs reached, so this
   * number is fixed: the same seed gives the same runs, however many threads there are.
   */
  readonly ahead: number;
  /** Share of the runs that vary an earlier one. The others are drawn afresh. */
  readonly varied: number;
  /** How long the hunt waits at its end for runs that have begun. Undefined: until they end. */
  readonly lateMs: number | undefined;
  /** Undefined if the hunt ends without this run. */
  perform(options: RunOptions): Promise<HuntedRun | undefined>;
  /** No further run begins. */
  stop(): void;
  /**
   * Shrinks and stores a run with a new violation, and fills in `smallest` and `story` of the failure.
   *
   * @param rank number of violations that were found before this one
   */
  keep(failure: HuntFailure, run: EndedRun, rank: number): Promise<void>;
  /** Deletes the files of a run that showed nothing new. */
  discard(run: HuntedRun): void;
}
