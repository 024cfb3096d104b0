import type { KnownFailure } from '../results/store/known-failures.js';
import type { RunOptions } from '../results/store/run-record.js';
import type { Failure } from '../results/verdict/failure.js';

/** A run that a strategy proposes. It passes between threads. */
export interface RunRequest {
  /** "register × partition (sim)": unique in the campaign. */
  readonly title: string;
  /** Its place among the runs of all shards, if the strategy knows it. */
  readonly number?: number | undefined;
  readonly options: RunOptions;
  /**
   * When the run gets a folder: a report costs more than a short run. `failed`: if it finds a violation or the harness fails.
   * `unless`: if it finds another failure than these. A run that no seed repeats has one while it goes on, and in a search until it is counted.
   */
  readonly keeps: 'always' | 'failed' | 'never' | { readonly unless: readonly Failure[] };
  /** Failures that do not end the run. Only its other failures count. */
  readonly known?: readonly KnownFailure[] | undefined;
  /** False: its load and limits may be too hard for a correct system, so slow service is excused. Default: true. */
  readonly judgesService?: boolean | undefined;
  /** True for a run that was drawn at random: it ends at its first violation, and at a limit on its events. Default: false. */
  readonly endsEarly?: boolean | undefined;
  /** False: no checker reads the nodes' traces. Default: true. */
  readonly traces?: boolean | undefined;
  /** True: the run is made twice, and has the check `determinism`. Default: false. */
  readonly twice?: boolean | undefined;
  /** Of a run on servers. True: no other goes on meanwhile, because it measures or needs the whole machine. Default: false. */
  readonly alone?: boolean | undefined;
  /** What the strategy learns from, instead of the whole record. That would cost more to pass between threads than a short run. */
  readonly observes?: 'situations' | 'moments' | 'timing' | 'calibration';
}
