import type { KeyObject } from 'node:crypto';
import type { BugFolder } from '../../results/store/bug-folder.js';
import type { CampaignLimits, CampaignRecord, FoundFailure, Shard } from '../../results/store/campaign-record.js';
import type { KnownFailures } from '../../results/store/known-failures.js';
import type { ResultsStore } from '../../results/store/results.js';
import type { RunRecord } from '../../results/store/run-record.js';
import type { Catalogue } from '../../run/catalogue/catalogue.js';
import type { Progress } from '../../run/record/progress.js';
import type { DurationEstimate, TimeLeft } from './estimate.js';
import type { Pool } from './pool/run-pool.js';
import type { RunRequest } from './run-request.js';
import type { EarlyViolation, RunSummary } from './run-summary.js';
import type { BudgetOptions, TimeBudget } from './time-budget.js';

export interface BugsToPlay extends BugFolder {
  /** The options that the schedules get. Default: those that the campaign was given. */
  readonly systemOptions?: RunRecord['options']['systemOptions'];
  /** Whether the replays only ask if this build has any of the bugs, and end at the first that occurs. */
  readonly bisects?: boolean | undefined;
}

export interface CampaignEnvironment extends BudgetOptions {
  readonly catalogue: Catalogue;
  readonly store: ResultsStore;
  readonly signal: AbortSignal;
  /** Performs only this part of the campaign. `mergeShards` joins the parts. */
  readonly shard?: Shard | undefined;
  /** The campaign creates this from `budgetMs`. */
  readonly budget?: TimeBudget;
  /** Number of runs after which a search ends, those of other shards included. */
  readonly runs?: number | undefined;
  /** The limits as the record keeps them for `--resume`. */
  readonly keptLimits?: CampaignLimits | undefined;
  /** Failures that are counted, but neither end nor fail the campaign. */
  readonly known?: KnownFailures | undefined;
  /** Bugs that are replayed first. A campaign that is no shard then updates their folder. */
  readonly bugs?: BugsToPlay | undefined;
  /** If true, no new run starts after the first violation. */
  readonly failFast?: boolean | undefined;
  /**
   * Number of concurrent simulated runs. Default: 1, on the calling thread. Other threads load plugins from their
   * files; a run with a plugin that has no file stays on the calling thread.
   */
  readonly jobs?: number | undefined;
  /** The maximum number of concurrent real-time runs. Fewer run if the machine is overloaded. Default: `jobs`. */
  readonly waitingJobs?: number | undefined;
  /** A pool to use instead of creating one with `jobs` threads. The caller closes it. */
  readonly pool?: Pool | undefined;
  /** Whether a search shrinks its failures and tells their stories. Default: false. */
  readonly shrinks?: boolean | undefined;
  /** Ed25519 private key that signs the certificate. */
  readonly signKey?: KeyObject | undefined;
  /** Called before the first run. */
  readonly onBegun?: (campaign: CampaignInProgress) => void;
  /** Reports the progress of the oldest run in progress. `of` is 0 in a search. */
  readonly onProgress?: (
    progress: Progress,
    position: { readonly number: number; readonly of: number; readonly title: string },
  ) => void;
  /** Reports, about twice a second, how long the campaign will still take. */
  readonly onOutlook?: (outlook: TimeLeft | undefined) => void;
  /** Called within half a minute if the campaign lasts that long, and again if that estimate turns out wrong. */
  readonly onEstimate?: (estimate: DurationEstimate) => void;
  /** Called for each run that a certification or a proof stores. A varied run is stored only if it failed. */
  readonly onRun?: (record: RunRecord, title: string) => void;
  /** Called as soon as a run of a search has a violation, before the run is repeated, stored or counted. */
  readonly onFound?: (violation: EarlyViolation, request: RunRequest) => void;
  /** Called when a search has stored a new failure, its run and the record. So far, it seems to be another sign of `cause`. */
  readonly onFailure?: (failure: FoundFailure, cause?: FoundFailure) => void;
  /** Gets a sentence about what a proof does next, and what that costs. */
  readonly onPlan?: (text: string) => void;
  /** Called after each run. */
  readonly onCounted?: (record: CampaignRecord, run: RunSummary) => void;
}

export interface StoredCampaign {
  readonly record: CampaignRecord;
  readonly folder: string;
  /** The failure of the harness that ended a campaign which had found a violation, or the wrong input that ended its runs. */
  readonly error?: unknown;
}

/** A campaign that has not ended. */
export interface CampaignInProgress {
  /** Judges the runs that have been counted, and writes the record if it can. */
  soFar(): StoredCampaign;
  /** Whether a run has found a new violation that {@link soFar} still lacks. */
  hasUncountedViolation(): boolean;
}
