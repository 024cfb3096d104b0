import { READS_NEED_UPDATE } from '../../checkers/liveness/reads-first.js';
import { SLOW_SERVICE_CHECKS } from '../../checkers/liveness/rest/results.js';
import { NEVER_SUCCEEDED_RULE, STUCK_RULE } from '../../checkers/liveness/rest/service-goals.js';

export { STUCK_RULE };

import type { CheckResult } from '../../core/contracts/checker.js';
import type { RunRecord } from '../store/run-record.js';

/** The code of the error with which a run ends if a node does not start in time. */
export const NOT_READY_CODE = 'not-ready';

/** Anomalies that no amount of load explains. */
const NOT_SLOW: readonly string[] = [STUCK_RULE, NEVER_SUCCEEDED_RULE, READS_NEED_UPDATE];

/**
 * Whether the run is invalid only because its service was slow, which overload may excuse. A stuck cluster does not
 * count as slow. However, only a run in virtual time that has no `error` has checked whether its cluster is stuck.
 */
export function isOnlySlow({ verdict, checks }: Pick<RunRecord, 'verdict' | 'checks'>): boolean {
  const violated = checks.filter((check) => check.verdict === 'invalid');
  return (
    verdict === 'invalid' &&
    violated.every(
      ({ checker, anomalies }) =>
        SLOW_SERVICE_CHECKS.includes(checker) && !anomalies.some(({ kind }) => NOT_SLOW.includes(kind)),
    )
  );
}

/**
 * Names overload as the likely reason why a node did not start or come back in time. The run is unknown either way, but a campaign
 * may then repeat it.
 *
 * @param sign what showed the overload: "it lost 2 s within 5 s"
 */
export function withLateStartsExcused(
  { checks, error }: { readonly checks: readonly CheckResult[]; readonly error?: RunRecord['error'] },
  sign: string,
): CheckResult[] {
  const blamed = (check: CheckResult): CheckResult => ({
    ...check,
    reason: 'overloaded',
    summary: `${check.summary.replace(/\.$/, '')}. The machine was overloaded (${sign}), which may explain this.`,
  });
  const start = { checker: 'start', verdict: 'unknown', anomalies: [], facts: {} } as const;
  return [
    ...(error?.code === NOT_READY_CODE ? [blamed({ ...start, summary: error.message })] : []),
    ...checks.map((check) => (check.reason === 'node-not-back' ? blamed(check) : check)),
  ];
}
