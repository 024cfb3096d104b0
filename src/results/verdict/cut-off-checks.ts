// What the checkers can still say of a run that was cut off.
import { LIVENESS_CHECKS, STANDSTILL_CHECKS } from '../../checkers/liveness/checks.js';
import { type Checker, type CheckResult, isResultOf, NOT_TESTED, notJudged } from '../../core/contracts/checker.js';
import type { Wait } from '../../core/contracts/waits.js';
import { count, enumerated } from '../../core/kernel/count.js';
import { showTime } from '../../core/kernel/units.js';
import type { EarlyEnd } from '../store/run-record.js';

export const CUT_OFF_CHECK = 'cut-off';

export interface RunEnding {
  /** Undefined if the run reached its end. */
  readonly cut?: EarlyEnd | undefined;
  /** A check without a checker, such as that of the servers' logs, holds for any part of a run. */
  readonly checkers?: readonly Checker[];
}

const BECAUSE: Readonly<Record<EarlyEnd['reason'], string>> = {
  violation: 'a violation had been found',
  standstill: 'its cluster was stuck',
  events: 'it had reached its limit on events',
  time: 'it had reached its limit on real time',
  'gave-up': 'it gave up waiting',
};

const AWAITED: Readonly<Record<Wait, string>> = {
  service: 'for the cluster to serve again',
  'catch-up': 'for a node to catch up',
  restart: 'for a node to come back',
};

/** A run that ends at a standstill has finished its load, which is all that these checks judge. */
const OF_LOAD: readonly string[] = [...STANDSTILL_CHECKS, 'steady-service'];

/** Whether the check needs the end that the run lacks. */
export function needsMissingEnd(check: CheckResult, { cut, checkers = [] }: RunEnding): boolean {
  const { checker, verdict } = check;
  if (!cut || (cut.reason === 'standstill' && verdict === 'invalid' && OF_LOAD.includes(checker))) return false;
  return checkers.some((each) => isResultOf(each, check) && each.class !== 'safety');
}

/** The result of a check that needs the missing end. If the end would not have helped, it keeps its own reason. */
export function leftOutResult(check: CheckResult): CheckResult {
  const { checker, workload, marked, caveat, facts } = check;
  if (caveat === 'not-judged' && NOT_TESTED in facts) return check;
  return {
    ...notJudged(checker, 'the run was cut off before its end'),
    ...(workload && { workload }),
    ...(marked && { marked }),
  };
}

/** The check that keeps a run from being valid if it was cut off. Empty if it was not. */
export function cutOffCheck(checks: readonly CheckResult[], ending: RunEnding): CheckResult[] {
  const { cut, checkers = [] } = ending;
  if (!cut) return [];
  const { reason, wait, events, atUs } = cut;
  const isStuck = reason === 'standstill';
  const unconfirmed = checks.filter(
    (check) =>
      check.verdict === 'invalid' && needsMissingEnd(check, ending) && !check.anomalies.some((each) => each.isSafety),
  );
  const undeclared = checkers.filter((checker) => checker.class === undefined).map(({ name }) => name);
  const hasOutage = checks.some(
    ({ checker, anomalies }) => LIVENESS_CHECKS.includes(checker) && anomalies.some((each) => each.isSafety),
  );
  const others = hasOutage ? 'Apart from the liveness findings before the cut, the run' : 'The run';
  const summary = [
    `The run was cut off at ${showTime(atUs)}, after ${count(events, 'event')}, because ${BECAUSE[reason]}${wait ? ` ${AWAITED[wait]}` : ''}.`,
    ...(wait ? ['To learn whether that is a violation, repeat the run without --give-up.'] : []),
    `${isStuck ? 'Apart from that, the run' : others} was checked only for safety.`,
    ...(undeclared.length > 0
      ? [`These checkers were skipped, because they declare no \`class\`: ${enumerated(undeclared)}.`]
      : []),
    ...(isStuck
      ? []
      : unconfirmed.map(({ summary }) => `The run was cut off, so this finding is not confirmed: ${summary}`)),
  ].join(' ');
  const doubt = reason === 'gave-up' ? reason : 'cut-off';
  return [{ checker: CUT_OFF_CHECK, verdict: 'unknown', reason: doubt, summary, anomalies: [], facts: { events } }];
}
