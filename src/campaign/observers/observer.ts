import type { RunRecord } from '../../results/store/run-record.js';
import type { Listeners } from '../../run/record/listeners.js';
import type { RunSummary } from '../run-summary.js';

/** Watches a run for a strategy. */
export interface Observer extends Listeners {
  conclude(record: RunRecord): Partial<RunSummary>;
}
