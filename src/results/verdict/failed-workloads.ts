import type { RunRecord } from '../store/run-record.js';

/** The workloads whose checkers found a violation. Crashes, logs, liveness and traces belong to none. */
export function failedWorkloadsOf({ checks }: Pick<RunRecord, 'checks'>): string[] {
  return [...new Set(checks.flatMap(({ verdict, workload }) => (verdict === 'invalid' && workload) || []))];
}
