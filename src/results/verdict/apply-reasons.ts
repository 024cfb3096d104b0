import { isEachPlaceDistinct } from '../../checkers/nodes/crashes/crashes.js';
import {
  type Anomaly,
  type CheckResult,
  findingsIn,
  isResultOf,
  LIKELY_CAUSE,
  type MarkedFinding,
} from '../../core/contracts/checker.js';
import { MARK_REASONS, type MarkReason } from '../../core/contracts/marks.js';
import type { RunRecord } from '../store/run-record.js';
import { cutOffCheck, leftOutResult, needsMissingEnd } from './cut-off-checks.js';
import { EXCUSE_RULES, type RunFacts } from './reasons.js';

/**
 * Applies the table of {@link EXCUSE_RULES} to a run's checks, in the order of `MARK_REASONS`. A finding that a reason covers
 * moves from `anomalies` to `marked`. No finding and no check is removed.
 */
export function applyReasons(given: Readonly<RunRecord['checks']>, facts: RunFacts): CheckResult[] {
  const found = given as readonly CheckResult[];
  let checks = found.map((check) =>
    check.verdict !== 'invalid' && needsMissingEnd(check, facts) ? leftOutResult(check) : check,
  );
  for (const reason of MARK_REASONS) {
    const { covers } = EXCUSE_RULES[reason];
    const run = { ...facts, checks };
    if (covers) checks = checks.map((check) => mark(check, reason, (anomaly) => covers({ check, anomaly }, run)));
  }
  return [...cutOffCheck(found, facts), ...checks.map((check) => withClass(withEffects(check), facts))];
}

/** Notes that an undecided check is one of safety. A campaign sees only the results, and not their checkers. */
function withClass(check: CheckResult, { checkers = [] }: RunFacts): CheckResult {
  const { checker, verdict, reason = 'undecided' } = check;
  if (verdict !== 'unknown' || reason !== 'undecided') return check;
  const isSafety =
    isEachPlaceDistinct(checker) || checkers.some((each) => isResultOf(each, check) && each.class === 'safety');
  return isSafety ? { isSafety, ...check } : check;
}

function mark(check: CheckResult, reason: MarkReason, covers: (anomaly: Anomaly) => string | boolean): CheckResult {
  const anomalies: Anomaly[] = [];
  const covered: MarkedFinding[] = [];
  let evidence = '';
  for (const anomaly of findingsIn(check)) {
    const answer = covers(anomaly);
    if (answer === false) anomalies.push(anomaly);
    else covered.push({ ...anomaly, reason });
    if (typeof answer === 'string') evidence ||= ` (${answer})`;
  }
  if (covered.length === 0) return check;
  const marked = [...(check.marked ?? []), ...covered];
  const [worst] = anomalies;
  if (worst)
    return { ...check, anomalies, marked, ...(worst !== check.anomalies[0] && { summary: `${worst.title}.` }) };
  const { effect, because } = EXCUSE_RULES[reason];
  const lead =
    effect === 'inconclusive'
      ? `${because.charAt(0).toUpperCase()}${because.slice(1)}${evidence}, which may explain this`
      : `Not counted, because ${because}`;
  const { [LIKELY_CAUSE]: _, ...facts } = check.facts;
  return { ...check, verdict: 'valid', summary: `${lead}: ${check.summary}`, anomalies, marked, facts };
}

/** Gives a check without violations the verdict that its marked findings leave it. */
function withEffects(check: CheckResult): CheckResult {
  if (check.verdict !== 'valid' || !check.marked) return check;
  const reasons = check.marked.map(({ reason }) => EXCUSE_RULES[reason]);
  const inconclusive = reasons.find(({ effect }) => effect === 'inconclusive');
  const { caveat = 'warning', ...plain } = check;
  if (inconclusive)
    return { ...plain, verdict: 'unknown', ...(inconclusive.unknownReason && { reason: inconclusive.unknownReason }) };
  return reasons.some(({ effect }) => effect === 'unproven') ? { ...plain, caveat } : check;
}
