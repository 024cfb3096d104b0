import type { RunRequest } from '../../runs/run-request.js';
import type { RunSummary } from '../../runs/run-summary.js';
import type { UnshrunkRun } from '../../runs/unshrunk-run.js';

/** Enters every run in the campaign's record, whatever the strategy does with it. */
export interface RunLedger {
  /** Does what comes before the first run. Returns whether that has found a violation. */
  begin?(saveRecord: () => boolean): Promise<boolean>;
  /** Adjusts a request according to the results so far. */
  prepare(request: RunRequest): RunRequest;
  /**
   * Saves a run's violations as soon as they are found, before the run is stored or counted. They may come twice.
   *
   * @param saveRecord writes the campaign's record, and returns whether that has worked
   */
  keep?(found: readonly UnshrunkRun[], saveRecord: () => boolean): void;
  /** @param isReplaced whether the next run of its turn `replaces` it */
  count(run: RunSummary, isReplaced?: boolean): void;
  /** Number of the runs so far. */
  made(): number;
  /** Shrinks the failures that wait for that. */
  settle(): Promise<void>;
}
