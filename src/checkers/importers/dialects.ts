import type { Value } from '../../core/history/events.js';
import { withoutUndefined } from '../../core/kernel/optional.js';
import { FINAL_READ, UNEXPLAINED_ERROR } from '../models/history-words.js';
import { isTransaction } from './micro-operations.js';
import type { HistoryRecord } from './record-reader.js';

/**
 * How to interpret records that mean different things in different tools. Each field has a flag of `assay check`. One that is
 * absent is settled neither by the user nor by the format: see `conventions.ts`.
 */
export interface Dialect {
  /**
   * The meaning of a failed compare-and-set. `mismatch`: it found another value. `nothing`: it did not happen, for
   * whatever reason.
   */
  readonly failedCas?: 'mismatch' | 'nothing';
  /** The meaning of a read that returned nil. `nothing`: the object was empty. `anything`: the value is not known. */
  readonly nilRead?: 'nothing' | 'anything';
  /** Whether each value is a pair `[key value]` (jepsen.independent), where each key is an object of its own. */
  readonly independent: boolean;
  /** Which has the true order, if the times of the records go backwards. */
  readonly orderBy?: 'time' | 'lines';
  /** Whether "1" and 1 are the same key or value. */
  readonly quotedNumbers?: 'same' | 'different';
}

/** The fields of the dialect that the user set. The others are inferred from the format and the first records. */
export type DialectOptions = Partial<Dialect>;

/**
 * The meaning in the logs of Jepsen's etcd tests of 2014. Their client failed a compare-and-set only if etcd answered that
 * the values differ (timeouts are `:info`), and a read of a missing key returned `nil`. Porcupine reads them in the same
 * way (porcupine_test.go, `parseJepsenLog`), and some of the published verdicts depend on it.
 *
 * No other format settles these two. In Knossos, "`:fail` … did not take place" (knossos.history), and a read of nil matches any
 * state (knossos.model, `CASRegister`), because old tests wrote nil when they did not learn the value. But most of Jepsen's
 * clients write nil for a missing key.
 */
const OF_2014: DialectOptions = { failedCas: 'mismatch', nilRead: 'nothing' };

/** Decides the dialect of a history from its first records and the user's choices. */
export function dialectOf(head: readonly HistoryRecord[], options: DialectOptions = {}, hasKeys = false): Dialect {
  const meaning = head.some(({ of2014 }) => of2014) ? OF_2014 : {};
  return { independent: looksIndependent(head, hasKeys), ...meaning, ...withoutUndefined(options) };
}

/**
 * Recognizes pairs `[key value]` by invocations that can mean nothing else: a read of `[key nil]`, a compare-and-set of
 * `[key [expected new]]` or `[key expected new]`, or a transaction `[key [[:r x nil]]]`. Every other value must be a pair as well.
 *
 * @param hasKeys whether the run is known to have such keys, so that any pairs suffice
 */
function looksIndependent(head: readonly HistoryRecord[], hasKeys: boolean): boolean {
  let evidence = false;
  for (const { type, process, key, f, value } of head) {
    if (type !== 'invoke' || process === undefined || value === null) continue;
    if (key !== undefined || f === undefined || isTransaction(value)) return false;
    if (isKeyedCas(f, value) || (isPair(value) && isTransaction(value[1]))) evidence = true;
    else if (f === 'txn') return false;
    else if (!isPair(value)) return false;
    else evidence ||= hasKeys || value[1] === null || (f === 'cas' && isPair(value[1] as Value));
  }
  return evidence;
}

/** The first record of a register whose values are all pairs. They may be `[key value]`, although nothing proves that. */
export function firstOfOnlyPairs(head: readonly HistoryRecord[]): HistoryRecord | undefined {
  const valued = head.filter(
    ({ type, process, f, value }) =>
      process !== undefined && value !== null && (type === 'invoke' || (type === 'ok' && isRead(f))),
  );
  const fits = ({ f, key, value }: HistoryRecord): boolean =>
    key === undefined && isPair(value) && !isTransaction(value) && (isRead(f) || f === 'write' || f === 'put');
  return valued.every(fits) ? valued[0] : undefined;
}

export function isRead(f: string | undefined): boolean {
  return f === 'read' || f === 'get' || f === FINAL_READ;
}

/**
 * Whether this is a compare-and-set of the form `[key expected new]`, as some clients write it when there are several
 * objects.
 */
export function isKeyedCas(f: string | undefined, value: Value): value is readonly [Value, Value, Value] {
  return f === 'cas' && Array.isArray(value) && value.length === 3;
}

export function isPair(value: Value): value is readonly [Value, Value] {
  return Array.isArray(value) && value.length === 2;
}

/** The `error` of a failed operation. Its record may have the reason in place of the value. */
export function failureOf({ error, value }: HistoryRecord): string {
  const reason = error ?? (typeof value === 'string' ? value : undefined);
  return reason === undefined ? UNEXPLAINED_ERROR : typeof reason === 'string' ? reason : JSON.stringify(reason);
}

const OTHER_VALUE =
  /^\W*mismatch\b|(cas|value|compare).?mismatch|precondition.?failed|compar\w*.?failed|unexpected.?value/i;
const NO_SUCH_KEY = /key.?(not.?found|does.?not.?exist)|no.?such.?key|^\W*(404\W*)?not.?found\W*$/i;

/**
 * Whether a failed compare-and-set gives no other reason than that it found another value. It may repeat its request.
 *
 * @param hidesReasons see {@link hidesReasons}
 */
export function mayBeMismatch(invoke: HistoryRecord, fail: HistoryRecord, hidesReasons: boolean): boolean {
  const repeats = fail.value === null || JSON.stringify(fail.value) === JSON.stringify(invoke.value);
  return (repeats && fail.error === undefined && !hidesReasons) || OTHER_VALUE.test(failureOf(fail));
}

/** Whether other operations fail without a reason too. Those compare nothing, so such a failure may be any error. */
export function hidesReasons(head: readonly HistoryRecord[]): boolean {
  return head.some(
    (record) =>
      record.type === 'fail' &&
      record.process !== undefined &&
      record.f !== 'cas' &&
      failureOf(record) === UNEXPLAINED_ERROR,
  );
}

/** Whether a read has failed because its key was missing, which some clients record in place of nil. */
export function foundNoKey(fail: HistoryRecord): boolean {
  return NO_SUCH_KEY.test(failureOf(fail));
}
