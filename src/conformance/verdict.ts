import { type CheckResult, type MarkedFinding, markedIn } from '../core/contracts/checker.js';
import type { Reached } from '../core/contracts/coverage.js';
import type { JudgedProperty } from '../core/contracts/property.js';
import { count, grouped } from '../core/kernel/count.js';
import type { NodeId } from '../core/kernel/ids.js';
import type { ViolationCollector } from './violations.js';

/** What a checker knows at the end of a trace. */
export interface TraceFindings {
  readonly checker: string;
  readonly facts: CheckResult['facts'];
  readonly coverage?: readonly Reached[];
  readonly properties?: readonly JudgedProperty[];
  readonly violations: ViolationCollector;
  readonly marked?: readonly MarkedFinding[];
  /** How the summary of an invalid trace begins: "Not steps of Raft". */
  readonly ifInvalid: string;
  /**
   * Reasons why a trace without violations proves little, most important first. An element is false if its reason does
   * not apply. The first reason makes the verdict `unknown`.
   */
  readonly unknownReasons: readonly (string | false)[];
  /** Why the cluster left the check next to nothing to judge. Used only if none of `unknownReasons` applies. */
  readonly tooLittle?: string | false;
  /** The summary of a valid trace. */
  readonly ifValid: string;
  /** Further sentences for the summary, whatever the verdict. */
  readonly remark?: string;
}

/**
 * Decides the verdict on a trace: `invalid` if there is a violation, otherwise `unknown` if there is a reason for it,
 * otherwise `valid`.
 */
export function verdictOnTrace(findings: TraceFindings): CheckResult {
  const { checker, facts, coverage, violations, ifInvalid, unknownReasons, tooLittle, ifValid, remark = '' } = findings;
  const { properties } = findings;
  const base = {
    checker,
    facts,
    ...(coverage && { coverage }),
    ...(properties && { properties }),
    ...markedIn([findings]),
  };
  if (violations.total > 0) {
    const anomalies = violations.anomalies();
    const summary = `${ifInvalid} (${violations.rules().join(', ')}): ${anomalies[0]?.title}.${remark}`;
    return { ...base, verdict: 'invalid', summary, anomalies };
  }
  const why = unknownReasons.find((reason) => reason !== false);
  if (why !== undefined) return { ...base, verdict: 'unknown', summary: `${why}${remark}`, lacks: why, anomalies: [] };
  if (tooLittle) {
    return {
      ...base,
      verdict: 'valid',
      caveat: 'not-judged',
      summary: `${tooLittle}${remark}`,
      lacks: tooLittle,
      anomalies: [],
    };
  }
  return { ...base, verdict: 'valid', summary: `${ifValid}${remark}`, anomalies: [] };
}

/**
 * Why the verdict is unknown for a trace with events that the check does not know; false if there are none.
 *
 * @param foreign number of events that are not steps of the cluster's protocol and nodes
 * @param detail text to insert about those events, with a leading space
 */
export function foreignEventsReason(foreign: number, events: number, detail = ''): string | false {
  if (foreign === 0) return false;
  const are = foreign === 1 ? 'is not a step' : 'are not steps';
  return `${grouped(foreign)} of ${count(events, 'event')} ${are} of this cluster${detail}, so the trace was not checked completely.`;
}

/**
 * Why the verdict is unknown for a trace that lacks the start of some nodes; false if it lacks none.
 *
 * @param silent nodes whose start is not in the trace
 * @param consumed what the trace holds: "120 events of 3 nodes"
 */
export function missingStartsReason(silent: readonly NodeId[], consumed: string): string | false {
  return silent.length > 0 && `${silent.join(', ')} recorded no start, so the trace (${consumed}) is incomplete.`;
}
