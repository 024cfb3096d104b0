import type { RunRecord } from '../store/run-record.js';

const SERVICE_CHECKERS: readonly string[] = ['availability', 'steady-service', 'catch-up'];

/** Whether the run is invalid only because its service was slow, which more load than the system was made for may excuse. */
export function isOnlySlow({ verdict, checks }: Pick<RunRecord, 'verdict' | 'checks'>): boolean {
  return (
    verdict === 'invalid' &&
    checks.every((check) => check.verdict !== 'invalid' || SERVICE_CHECKERS.includes(check.checker))
  );
}
