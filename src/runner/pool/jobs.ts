import type { RunOptions, RunRecord } from '../../store/run-record.js';
import type { HuntedRun } from '../hunt/hunted-run.js';
import type { PluginFiles } from '../plugins/catalogue.js';
import type { Progress } from '../run/progress.js';

/** A run that leaves no files. */
export interface HuntedJob {
  readonly kind: 'hunted';
  readonly options: RunOptions;
  /** The folder whose plugins the run may use. */
  readonly folder: string;
}

/** A run with a folder and a report. If it is valid, its trace is deleted. */
export interface StoredJob {
  readonly kind: 'stored';
  readonly options: RunOptions;
  readonly plugins: PluginFiles;
  /** The folder of all results. */
  readonly results: string;
}

/** What a thread can be asked to do. */
export type Job = HuntedJob | StoredJob;

export interface ResultOf {
  readonly hunted: HuntedRun;
  /** Undefined if the run could not start on the thread. */
  readonly stored: RunRecord | undefined;
}

export type ToWorker = Job | { readonly kind: 'abort' };

export type FromWorker =
  | { readonly kind: 'progress'; readonly progress: Progress }
  | { readonly kind: 'done'; readonly result: ResultOf[Job['kind']] };
