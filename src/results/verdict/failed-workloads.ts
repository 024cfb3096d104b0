import type { RunRecord } from '../store/run-record.js';
import { workloadNamesOf } from '../store/workload-choice.js';
import { isWrongAnswer } from './findings.js';

/** The workloads whose checkers found a violation. Crashes, logs, liveness and traces belong to none. */
export function failedWorkloadsOf({ checks, options }: Pick<RunRecord, 'checks' | 'options'>): string[] {
  const failed = checks.filter(({ verdict }) => verdict === 'invalid');
  const names = workloadNamesOf(options);
  if (names.length > 1) return names.filter((name) => failed.some(({ workload }) => workload === name));
  // The checks of a single workload do not name it. Its checkers are those that blame operations.
  return failed.some(({ checker, anomalies }) => anomalies.some((anomaly) => isWrongAnswer({ checker, anomaly })))
    ? names
    : [];
}
