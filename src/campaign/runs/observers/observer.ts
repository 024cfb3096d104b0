import type { RunRecord } from '../../../results/store/run-record.js';
import type { RunEnvironment } from '../../../run/context/environment.js';
import type { Listeners } from '../../../run/context/listeners.js';
import type { RunSummary } from '../run-summary.js';

/** Watches a run for a strategy. */
export interface RunObserver extends Listeners, Pick<RunEnvironment, 'onFunctions'> {
  conclude(record: RunRecord): Partial<RunSummary>;
}
