import { LIVELOCK_CHECK } from '../../checkers/liveness/checks.js';
import { ASSERTIONS_CHECK } from '../../checkers/nodes/assertions/checker.js';
import type { MarkReason } from '../../core/contracts/marks.js';
import type { AssertionType } from '../../core/history/assertions.js';
import type { RunRecord } from '../../results/store/run-record.js';
import type { TestedSetup } from '../../results/store/setup.js';
import { checkOfFailure, type FailureId, isFindingOf, sameName } from '../../results/verdict/failure.js';
import { hasJudgedNothing } from '../../results/verdict/marks.js';
import { EXCUSE_RULES } from '../../results/verdict/reasons.js';

/** The adapter has withdrawn a promise, and the system does what it did before. */
const WAIVED: readonly MarkReason[] = ['no-promise', 'lossy-design', 'harmless-line'];

/** A correct program need not reach these. */
const MAY_BE_UNREACHED: readonly AssertionType[] = ['Unreachable', 'AlwaysOrUnreachable'];

/**
 * Why the check that had found the failure did not look for it in this run. Undefined if it did. A clause without a full
 * stop.
 */
export function whyUnchecked(
  { checks, assertions = [], configuration }: Pick<RunRecord, 'checks' | 'assertions' | 'configuration'>,
  failure: FailureId,
  failedOn: TestedSetup | undefined,
): string | undefined {
  if (sameName(failure.checker, ASSERTIONS_CHECK))
    return wasEvaluated(assertions, failure, failedOn?.assertion)
      ? undefined
      : `the assertion ${failure.place === undefined ? '' : `"${failure.place}" `}was never evaluated`;
  const lost = failedOn?.configuration?.sanitizers?.find((each) => !configuration?.sanitizers?.includes(each));
  if (lost && sameName(failure.rule, 'sanitizer-report')) return `this build lacks ${lost}`;
  const own = checkOfFailure(checks, failure);
  // A run lists this check only if it has found something.
  if (!own) return sameName(failure.checker, LIVELOCK_CHECK) ? undefined : `the check ${failure.checker} did not run`;
  const { checker, summary, lacks = summary, marked = [] } = own;
  const waived = marked.find(
    (anomaly) => WAIVED.includes(anomaly.reason) && isFindingOf(failure, { checker, anomaly }),
  );
  if (waived) return `the failure occurred, but ${EXCUSE_RULES[waived.reason].because}`;
  return hasJudgedNothing(own) ? `the check ${checker} did not judge the run (${lacks.replace(/\.$/, '')})` : undefined;
}

function wasEvaluated(
  assertions: NonNullable<RunRecord['assertions']>,
  { place }: FailureId,
  before: TestedSetup['assertion'],
): boolean {
  const own = assertions.filter(({ message }) => message === (place ?? message));
  if (own.length > 0) return own.some(({ wasTrue, type }) => wasTrue > 0 || MAY_BE_UNREACHED.includes(type));
  // Some SDKs declare nothing. The other assertions are then the only sign that the build has this one.
  return before !== undefined && MAY_BE_UNREACHED.includes(before.type) && !before.isDeclared && assertions.length > 0;
}
