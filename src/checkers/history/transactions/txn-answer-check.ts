import type { Anomaly, CheckResult } from '../../../core/contracts/checker.js';
import type { Value } from '../../../core/history/events.js';
import type { PairedOperation } from '../../../core/history/pairing.js';
import { canonicalJson } from '../../../core/kernel/canonical-json.js';
import { count } from '../../../core/kernel/count.js';
import { showTime } from '../../../core/kernel/units.js';
import { UnreadableOperation } from '../../models/event-pairs.js';
import type { MicroOperation } from './transaction.js';

const MAX_ANOMALIES = 3;
const LONGEST_TEXT = 200;

/**
 * Compares each acknowledged transaction with its request. The answer must have the same steps in the same order, with
 * the results of the reads filled in.
 *
 * Three quirks of Jepsen's clients are allowed. A request may omit a key, a value or all steps (`nil`, `[]`). An answer
 * may omit written values. A read-only transaction may list its reads in any order.
 */
export class TxnAnswerCheck {
  private readonly anomalies: Anomaly[] = [];
  private wrong = 0;
  private unanswered = 0;
  private reordered = 0;

  /** @param isExact whether an answer that leaves out a written value or reorders its reads is wrong. Default: false. */
  constructor(private readonly isExact = false) {}

  /**
   * The steps by which to judge the transaction. If its answer is wrong or missing, these are only the requested
   * writes.
   *
   * @throws AssayError `bad-file` if request or answer is not a list of micro-operations
   */
  stepsOf(pair: PairedOperation): readonly MicroOperation[] {
    const { invoke, completion } = pair;
    const answer = completion?.kind === 'ok' ? (completion.value ?? null) : null;
    if (isOpen(invoke.value) && answer !== null) return microOperations(answer, invoke.timeUs);
    const asked = microOperations(invoke.value, invoke.timeUs);
    if (completion?.kind !== 'ok') return asked;
    if (answer === null) {
      if (asked.some(isRead)) this.unanswered++;
      return asked.filter((step) => !isRead(step));
    }
    const answered = microOperations(answer, invoke.timeUs);
    const at = firstDifference(asked, answered, this.isExact);
    if (at === undefined) return answered.some(lacksValue) ? withWrittenValues(answered, asked) : answered;
    if (!this.isExact && asked.every(isRead) && firstDifference(byKey(asked), byKey(answered)) === undefined) {
      this.reordered++;
      return answered;
    }
    if (this.wrong++ < MAX_ANOMALIES) this.anomalies.push(wrongAnswer(pair, asked, answered, at));
    return asked.filter((step) => !isRead(step));
  }

  /** Merges the findings of these comparisons into the result of the checker that judged the steps. */
  addedTo(result: CheckResult): CheckResult {
    const [first] = this.anomalies;
    if (first !== undefined) {
      const others = this.wrong > 1 ? ` (in total, ${count(this.wrong, 'transaction')} got such answers)` : '';
      const also = result.verdict === 'invalid' ? ` If the writes were executed as requested: ${result.summary}` : '';
      const { caveat: _, reason: _reason, ...rest } = result;
      const { excluded: __, 'not excluded': ___, ...facts } = result.facts;
      return {
        ...rest,
        verdict: 'invalid',
        summary: `An answer has different steps from its request: ${first.title}${others}.${also}`,
        anomalies: [...this.anomalies, ...result.anomalies],
        facts: { ...facts, [first.kind]: this.wrong },
      };
    }
    let { summary, verdict } = result;
    if (this.reordered > 0) {
      summary += ` ${count(this.reordered, 'answer')} had the requested reads in another order.`;
    }
    if (this.unanswered > 0) {
      summary += ` The reads of ${count(this.unanswered, 'acknowledged transaction')} were not checked: the answers have no value.`;
      if (verdict === 'valid') verdict = 'unknown';
    }
    return { ...result, summary, verdict };
  }
}

function microOperations(value: Value | undefined, timeUs: number): readonly MicroOperation[] {
  const steps = Array.isArray(value) ? (value as readonly Value[]) : undefined;
  if (!steps?.every((step) => Array.isArray(step) && typeof step[0] === 'string' && step.length >= 2)) {
    throw new UnreadableOperation(
      timeUs,
      'a txn needs a list of [f, key, value]',
      'Use the transactions checker only for workloads whose operations are transactions.',
    );
  }
  return steps as unknown as readonly MicroOperation[];
}

const isOpen = (steps: Value = null): boolean => steps === null || (Array.isArray(steps) && steps.length === 0);
const isRead = ([f]: MicroOperation): boolean => f === 'r';
const isWrite = ([f]: MicroOperation): boolean => f === 'w' || f === 'append';
const lacksValue = (step: MicroOperation): boolean => (step[2] ?? null) === null && isWrite(step);

function firstDifference(
  asked: readonly MicroOperation[],
  answered: readonly MicroOperation[],
  needsValues = false,
): number | undefined {
  const shared = Math.min(asked.length, answered.length);
  for (let at = 0; at < shared; at++) {
    const step = asked[at] as MicroOperation;
    const other = answered[at] as MicroOperation;
    if (step[0] !== other[0] || !(step[1] === null || isSame(step[1], other[1]))) return at;
    if (isWrite(step) && !lacksValue(step) && (needsValues || !lacksValue(other)) && !isSame(step[2], other[2]))
      return at;
  }
  return asked.length === answered.length ? undefined : shared;
}

/** Compares loosely, because a number or a keyword may become a string on its way through JSON or SQL. */
function isSame(one: Value, other: Value): boolean {
  return one === other || textOf(one) === textOf(other);
}

function textOf(value: Value): string {
  return typeof value === 'string' ? value.replace(/^:/, '') : canonicalJson(value);
}

function byKey(steps: readonly MicroOperation[]): MicroOperation[] {
  return [...steps].sort((left, right) => (textOf(left[1]) < textOf(right[1]) ? -1 : 1));
}

function withWrittenValues(answered: readonly MicroOperation[], asked: readonly MicroOperation[]): MicroOperation[] {
  return answered.map((step, at) => (lacksValue(step) ? [step[0], step[1], asked[at]?.[2] ?? null] : step));
}

function wrongAnswer(
  { invoke: { process, timeUs }, completion }: PairedOperation,
  asked: readonly MicroOperation[],
  answered: readonly MicroOperation[],
  at: number,
): Anomaly {
  const [wanted, got] = [asked[at], answered[at]].map((step) => (step ? shown(step) : 'missing'));
  const toUs = completion?.timeUs ?? timeUs;
  return {
    kind: 'wrong-answer',
    title: `step ${at + 1} of process ${process}'s transaction at ${showTime(timeUs)} is ${wanted} in the request, but ${got} in the answer`,
    story: [
      `${showTime(timeUs)}: process ${process} asked for ${shown(asked)}.`,
      `${showTime(toUs)}: the transaction was acknowledged as ${shown(answered)}.`,
      'No isolation level allows that. Either the system ran another transaction, or the client recorded a wrong answer.',
    ],
    operations: [{ process, invokeUs: timeUs }],
    fromUs: timeUs,
    toUs,
  };
}

function shown(steps: Value): string {
  const text = JSON.stringify(steps);
  return text.length <= LONGEST_TEXT ? text : `${text.slice(0, LONGEST_TEXT)}…`;
}
