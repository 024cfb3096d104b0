import type { CheckResult } from '../core/contracts/checker.js';
import type { Reached } from '../core/contracts/coverage.js';
import { count, grouped } from '../core/kernel/count.js';
import type { NodeId } from '../core/kernel/ids.js';
import type { Violations } from './violations.js';

/** What a checker knows at the end of a trace. */
interface Findings {
  readonly checker: string;
  readonly facts: CheckResult['facts'];
  readonly coverage?: readonly Reached[];
  readonly violations: Violations;
  /** How the summary of an invalid trace begins: "Not steps of Raft". */
  readonly ifInvalid: string;
  /** Reasons why a trace without violations proves little, the most important first; false if one does not apply. */
  readonly doubts: readonly (string | false)[];
  /**
   * The lowest-priority doubt, reported as thin evidence. It hides no bug: the run simply did too little to show more.
   */
  readonly tooLittle?: string | false;
  /** The summary of a valid trace. */
  readonly ifValid: string;
  /** Further sentences for the summary, whatever the verdict. */
  readonly remark?: string;
}

/** A violation makes the trace invalid. Otherwise any doubt makes the verdict unknown. */
export function verdictOnTrace(findings: Findings): CheckResult {
  const { checker, facts, coverage, violations, ifInvalid, doubts, tooLittle, ifValid, remark = '' } = findings;
  const base = { checker, facts, ...(coverage && { coverage }) };
  if (violations.total > 0) {
    const anomalies = violations.anomalies();
    const summary = `${ifInvalid} (${violations.rules().join(', ')}): ${anomalies[0]?.title}.${remark}`;
    return { ...base, verdict: 'invalid', summary, anomalies };
  }
  const doubt = doubts.find((reason) => reason !== false);
  if (doubt !== undefined) return { ...base, verdict: 'unknown', summary: `${doubt}${remark}`, anomalies: [] };
  if (tooLittle) {
    return { ...base, verdict: 'unknown', reason: 'thin-evidence', summary: `${tooLittle}${remark}`, anomalies: [] };
  }
  return { ...base, verdict: 'valid', summary: `${ifValid}${remark}`, anomalies: [] };
}

/**
 * @param foreign number of events that are not steps of the cluster's protocol and nodes
 * @param detail what the trace has instead, with a space before it
 */
export function doubtForeignEvents(foreign: number, events: number, detail = ''): string | false {
  if (foreign === 0) return false;
  const are = foreign === 1 ? 'is not a step' : 'are not steps';
  return `${grouped(foreign)} of ${count(events, 'event')} ${are} of this cluster${detail}, so the trace was not checked completely.`;
}

/**
 * @param silent nodes whose start is not in the trace
 * @param consumed what the trace holds: "120 events of 3 nodes"
 */
export function doubtMissingStarts(silent: readonly NodeId[], consumed: string): string | false {
  return silent.length > 0 && `${silent.join(', ')} recorded no start, so the trace (${consumed}) is incomplete.`;
}
