import type { ResultsStore } from '../store/results.js';
import type { RunOptions, RunRecord } from '../store/run-record.js';
import { performTrial, type TrialEnvironment } from './trial.js';

export interface TriedRun {
  readonly record: RunRecord;
  readonly isStored: boolean;
}

/**
 * Performs a replayable run in memory, and gives it a folder only if `keeps` says so: a report costs more than a short run.
 *
 * @throws AssayError as `executeRun` does
 */
export async function tryRun(
  options: RunOptions,
  { store, keeps, ...environment }: TrialEnvironment & { store: ResultsStore; keeps(record: RunRecord): boolean },
): Promise<TriedRun> {
  const record = await performTrial(options, environment);
  if (!keeps(record)) return { record, isStored: false };
  // Has a signal of its own: what was found is also stored when the user stops the campaign.
  const { signal } = new AbortController();
  const again = await performTrial(options, { catalogue: environment.catalogue, store, signal });
  return { record: again, isStored: true };
}
