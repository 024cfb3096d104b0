import type { MarkedFinding } from '../../../core/contracts/checker.js';
import type { MarkReason } from '../../../core/contracts/marks.js';
import type { Value } from '../../../core/history/events.js';
import { canonicalJson } from '../../../core/kernel/canonical-json.js';
import { count } from '../../../core/kernel/count.js';
import { getOrAdd } from '../../../core/kernel/maps.js';
import { elementsIn } from '../../models/event-pairs.js';
import {
  anomaly,
  type CheckGuarantee,
  type KeyResult,
  nothingToJudgeResult,
  type Operation,
  objectNameOf,
  returnTimeOf,
  showShort,
} from '../../models/operation.js';

/** The operations that enqueued or removed one value. */
interface ValueOperations {
  readonly value: Value;
  /**
   * All enqueues of the value, including failed ones: a client that retried may have succeeded with the first attempt.
   */
  readonly enqueues: Operation[];
  readonly removals: Operation[];
}

/**
 * Checks that a queue loses nothing: once it is drained, every acknowledged value was dequeued at least once, in any
 * order, and no other value was (jepsen.checker, `total-queue`). A missing value is lost only if a drain began after its
 * acknowledgement and no operation with an unknown outcome can have removed it.
 */
export const checkTotalQueue: CheckGuarantee = (operations, { key, excusesRemovals }) => {
  const byValue = operationsByValue(operations);
  const drains = operations.filter(({ f, end }) => f === 'drain' && end === 'ok');
  const lastDrain = drains.at(-1)?.call ?? Number.NEGATIVE_INFINITY;
  const queue = objectNameOf(key, 'queue');
  let acknowledged = 0;
  let twice = 0;
  const missing: Operation[] = [];
  for (const { value, enqueues, removals } of byValue.values()) {
    const [first] = removals;
    const begun = enqueues[0]?.call ?? Number.POSITIVE_INFINITY;
    if (first && returnTimeOf(first) < begun) {
      const when = enqueues.length === 0 ? 'which no client had enqueued' : 'before any client began to enqueue it';
      const title = `process ${first.process} dequeued ${showShort(value)} from ${queue}, ${when}`;
      return invalid({ ...anomaly('impossible-dequeue', title, [...enqueues.slice(0, 1), first]), isSafety: true });
    }
    const sure = enqueues.filter(({ end }) => end === 'ok');
    acknowledged += sure.length;
    if (removals.length > enqueues.length) twice++;
    if (removals.length < sure.length) missing.push(...sure.slice(removals.length));
  }
  const lost = missing.filter((enqueue) => returnTimeOf(enqueue) < lastDrain);
  const unknownRemovals = operations.filter(({ f, end }) => f !== 'enqueue' && end === 'unknown');
  const unknownDrain = unknownRemovals.some(({ f }) => f === 'drain');
  const [loss] = lost.slice(0, 1).map((worst) => {
    const others = lost.length > 1 ? ` (and ${count(lost.length - 1, 'more value')})` : '';
    const title = `${queue} lost ${showShort(worst.asked)}, which was enqueued and acknowledged but never dequeued${others}`;
    const drain = drains.find(({ call }) => call > returnTimeOf(worst)) as Operation;
    return anomaly('lost-value', title, [worst, drain], ['The queue was drained after that.']);
  });
  if (loss && !unknownDrain && lost.length > unknownRemovals.length) return invalid(loss);
  const markedAs = (reason: MarkReason): MarkedFinding[] => (loss ? [{ ...loss, reason, times: lost.length }] : []);
  const repeated = twice > 0 ? `; it returned ${count(twice, 'value')} more often than enqueued, which is allowed` : '';
  if (excusesRemovals && lost.length > 0 && lost.length === missing.length && !unknownDrain) {
    const summary = `The queue returned every acknowledged value that no dequeue with an unknown outcome can have taken, and nothing else${repeated}.`;
    return { verdict: 'valid', summary, anomalies: [], marked: markedAs('unknown-dequeue') };
  }
  if (missing.length > 0) {
    const why =
      lost.length > 0 ? 'operations with an unknown outcome may have removed them' : 'the queue was not drained';
    return {
      verdict: 'unknown',
      summary: `The queue never returned ${count(missing.length, 'acknowledged value')}, but ${why}${repeated}.`,
      anomalies: [],
      marked: markedAs('unrecorded'),
    };
  }
  if (acknowledged === 0) return nothingToJudgeResult('No enqueue was acknowledged, so no value can be lost.');
  return {
    verdict: 'valid',
    summary: `The queue returned all ${count(acknowledged, 'acknowledged value')} and nothing else${repeated}.`,
    anomalies: [],
  };
};

function operationsByValue(operations: readonly Operation[]): Map<string, ValueOperations> {
  const byValue = new Map<string, ValueOperations>();
  const ofValue = (value: Value) => {
    const text = canonicalJson(value);
    return getOrAdd(byValue, text, () => ({ value, enqueues: [], removals: [] }));
  };
  for (const operation of operations) {
    const { f, asked, answer, end, call } = operation;
    if (f === 'enqueue') ofValue(asked).enqueues.push(operation);
    else if (end !== 'ok') continue;
    else if (f === 'drain')
      for (const value of elementsIn(answer, f, call, 'queue')) ofValue(value).removals.push(operation);
    else if (answer !== null) ofValue(answer).removals.push(operation);
  }
  for (const { removals } of byValue.values()) removals.sort((left, right) => returnTimeOf(left) - returnTimeOf(right));
  return byValue;
}

function invalid(found: KeyResult['anomalies'][number]): KeyResult {
  return { verdict: 'invalid', summary: `${found.title}.`, anomalies: [found] };
}
