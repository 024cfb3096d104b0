import { CAS_MISMATCH } from '../../checkers/importers/dialects.js';
import type { Anomaly, CheckResult, OperationRef } from '../../core/contracts/checker.js';
import type { CompletionEvent, FaultEvent, ProcessId, RunEvent } from '../../core/history/events.js';
import { enumerated, grouped } from '../../core/kernel/count.js';
import type { NodeId } from '../../core/kernel/ids.js';
import { type Micros, showTime } from '../../core/kernel/units.js';
import type { Fault } from '../../core/ports/faults.js';
import { describeFault } from '../../results/words/describe-fault.js';

/** How many faults a sentence names at most, and the maximum length of each. */
const MOST_NAMED = 3;
const LONGEST_FAULT = 60;
/** The limit on stored changes of the answering node, so that memory does not grow with a run. */
const MOST_CHANGES = 200_000;

interface Span {
  readonly fault: Fault;
  readonly fromUs: Micros;
  /** Infinite if it was not healed. */
  toUs: Micros;
}

/**
 * Which nodes answered one client process over time. Most clients stay with one node, so only the changes are stored.
 */
interface Answers {
  lastUs: Micros;
  /** `node` answered the operations that began from `fromUs` on. */
  readonly changes: { readonly fromUs: Micros; readonly node: NodeId | undefined }[];
}

/** Adds to each anomaly which nodes answered its operations, and which faults were in force. */
export class Circumstances {
  private readonly faults = new Map<number, Span>();
  private readonly answers = new Map<ProcessId, Answers>();
  private changes = 0;
  private knownUntilUs: Micros = Number.POSITIVE_INFINITY;

  observe(event: RunEvent): void {
    if (event.kind === 'ok') this.answered(event, event.node);
    // Record no node for a refusal or a timeout, because neither can be a wrong answer. A failed compare-and-set can.
    else if (event.kind === 'fail' || event.kind === 'info')
      this.answered(event, event.error === CAS_MISMATCH ? event.node : undefined);
    else if (event.kind === 'fault') this.observeFault(event);
  }

  addTo(checks: readonly CheckResult[]): CheckResult[] {
    return checks.map((check) => ({ ...check, anomalies: check.anomalies.map((anomaly) => this.told(anomaly)) }));
  }

  private told(anomaly: Anomaly): Anomaly {
    const [answers, faults] = [this.whoAnswered(anomaly), this.faultsDuring(anomaly)];
    if (answers === undefined && faults === undefined) return anomaly;
    return { ...anomaly, circumstances: { ...(answers && { answers }), ...(faults && { faults }) } };
  }

  private answered({ process, timeUs }: CompletionEvent, node: NodeId | undefined): void {
    if (timeUs > this.knownUntilUs) return;
    let answers = this.answers.get(process);
    if (answers === undefined) {
      answers = { lastUs: 0, changes: [] };
      this.answers.set(process, answers);
    }
    if (answers.changes.at(-1)?.node !== node) {
      answers.changes.push({ fromUs: answers.lastUs, node });
      if (++this.changes >= MOST_CHANGES) this.knownUntilUs = timeUs;
    }
    answers.lastUs = timeUs;
  }

  private observeFault({ id, phase, fault, timeUs, beganUs = timeUs }: FaultEvent): void {
    if (phase === 'inject') this.faults.set(id, { fault, fromUs: beganUs, toUs: Number.POSITIVE_INFINITY });
    const span = this.faults.get(id);
    if (phase === 'heal' && span) span.toUs = timeUs;
  }

  private nodeOf({ process, invokeUs }: OperationRef): NodeId | undefined {
    const answers = this.answers.get(process);
    if (answers === undefined || invokeUs >= answers.lastUs) return undefined;
    return answers.changes.findLast(({ fromUs }) => fromUs <= invokeUs)?.node;
  }

  private whoAnswered({ operations, violating = operations.length - 1 }: Anomaly): string | undefined {
    const nodes = operations.map((operation) => this.nodeOf(operation));
    const node = nodes[violating];
    if (node === undefined) return undefined;
    const others = new Set(nodes.filter((each, index) => index !== violating && each !== undefined) as NodeId[]);
    if (others.size === 0) return `The answer came from ${node}.`;
    const rest = `the other ${operations.length === 2 ? 'operation' : 'operations'}`;
    return others.size === 1 && others.has(node)
      ? `The answer came from ${node}, which also answered ${rest}.`
      : `The answer came from ${node}; ${enumerated([...others].sort())} answered ${rest}.`;
  }

  private faultsDuring({ operations, fromUs, toUs = fromUs }: Anomaly): string | undefined {
    if (fromUs === undefined || toUs === undefined || this.faults.size === 0) return undefined;
    const all = [...this.faults.values()];
    const during = all.filter((span) => span.fromUs <= toUs && span.toUs >= fromUs);
    if (during.length === 0) {
      const [last] = all.filter((span) => span.toUs < fromUs).sort((left, right) => right.toUs - left.toUs);
      return last ? `No fault was in force; the last was ${describeSpan(last)}.` : 'No fault had been injected yet.';
    }
    // If there are many faults, prefer those that were active when one of the operations began.
    const rank = (span: Span) =>
      Number(!operations.some(({ invokeUs }) => span.fromUs <= invokeUs && invokeUs <= span.toUs));
    const named = during.toSorted((left, right) => rank(left) - rank(right)).slice(0, MOST_NAMED);
    const listed = named.sort((left, right) => left.fromUs - right.fromUs).map(describeSpan);
    const more = during.length > named.length ? `; and ${grouped(during.length - named.length)} more` : '';
    return `${during.length === 1 ? 'Fault' : 'Faults'} in force: ${listed.join('; ')}${more}.`;
  }
}

/** "cut n1 | n2 n3 (1.200 s to 5.310 s)" */
function describeSpan({ fault, fromUs, toUs }: Span): string {
  const text = describeFault(fault);
  const what = text.length > LONGEST_FAULT ? `${text.slice(0, LONGEST_FAULT)}…` : text;
  const when = Number.isFinite(toUs) ? `${showTime(fromUs)} to ${showTime(toUs)}` : `from ${showTime(fromUs)}`;
  return `${fault.kind} ${what} (${when})`;
}
