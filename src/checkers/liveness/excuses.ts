import type { Anomaly, CheckResult } from '../../core/contracts/checker.js';
import { formatDuration } from '../../core/kernel/units.js';
import type { Health } from './health.js';

/**
 * Turns an `invalid` check into `unknown` if an overloaded machine explains every violation. A violation is explained
 * if it missed a time limit by no more than the time that the machine lost in that period.
 */
export function excusedByLag(check: CheckResult, health: Health): CheckResult {
  const isExplained = ({ late }: Anomaly) => late && health.lostUs(late.fromUs, late.toUs) >= Math.max(1, late.byUs);
  const late = check.anomalies[0]?.late;
  if (check.verdict !== 'invalid' || !late || !check.anomalies.every(isExplained)) return check;
  const { fromUs, toUs } = late;
  return overloaded(
    check,
    `it lost ${formatDuration(health.lostUs(fromUs, toUs))} of ${formatDuration(toUs - fromUs)}`,
  );
}

/** @param sign what showed the overload: "it lost 4 s of 5 s" */
export function overloaded(
  { checker, summary, facts }: Pick<CheckResult, 'checker' | 'summary' | 'facts'>,
  sign: string,
): CheckResult {
  return {
    checker,
    verdict: 'unknown',
    reason: 'overloaded',
    anomalies: [],
    facts,
    summary: `The machine was overloaded (${sign}), which may explain this: ${summary}`,
  };
}
