import type { PluginFiles } from '../../catalogue/catalogue.js';
import type { Progress } from '../../run/progress.js';
import type { RunOptions } from '../../store/run-record.js';
import type { ScheduledRun } from '../../store/schedule-file.js';
import type { EndedRun, Trial } from '../campaign-run.js';
import type { ExploredRun } from '../strategies/exact/explored-run.js';
import type { HuntedRun } from '../strategies/random/hunted-run.js';

/** A run of a hunt. It leaves no files. */
export interface HuntedJob {
  readonly kind: 'hunted';
  readonly options: RunOptions;
  /** The folder whose plugins the run may use. */
  readonly folder: string;
}

/** A run of an exploration. It leaves no files. */
export interface ExploredJob extends Pick<HuntedJob, 'folder'> {
  readonly kind: 'explored';
  readonly options: ScheduledRun;
}

/** A run of a campaign. */
export interface CampaignJob {
  readonly kind: 'campaign';
  readonly options: RunOptions;
  readonly trial: Trial | undefined;
  readonly plugins: PluginFiles;
  /** The folder of all results. */
  readonly results: string;
}

/** What a thread can be asked to do. */
export type Job = HuntedJob | ExploredJob | CampaignJob;

export interface ResultOf {
  readonly hunted: HuntedRun;
  readonly explored: ExploredRun;
  /** Undefined if the run could not start on the thread. */
  readonly campaign: EndedRun | undefined;
}

export type ToWorker = Job | { readonly kind: 'abort' };

export type FromWorker =
  | { readonly kind: 'progress'; readonly progress: Progress }
  | { readonly kind: 'done'; readonly result: ResultOf[Job['kind']] };
