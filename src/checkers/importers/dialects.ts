import type { Value } from '../../core/history/events.js';
import { withoutUndefined } from '../../core/kernel/optional.js';
import { isTransaction } from './micro-operations.js';
import type { HistoryRecord } from './record-reader.js';

/**
 * The `error` of a compare-and-set that found another value. Like a read, such a failure is an observation of the
 * register.
 */
export const CAS_MISMATCH = 'cas-mismatch';

/** The `error` of a read whose answer carries no information. */
export const NIL_READ_ERROR = 'nil-read';

/** The `error` of an operation that failed without a reason. */
export const UNEXPLAINED_ERROR = 'failed';

/** The `f` of a final read, which comes after all updates have had time to propagate. */
export const FINAL_READ = 'final-read';

/**
 * How to interpret records that mean different things in different tools. Each field has a default, explained below,
 * and a flag of `assay check` that overrides it.
 */
export interface Dialect {
  /**
   * The meaning of a failed compare-and-set. `mismatch`: it found another value. `nothing`: it did not happen, for
   * whatever reason.
   */
  readonly failedCas: 'mismatch' | 'nothing';
  /** The meaning of a read that returned nil. `nothing`: the object was empty. `anything`: the value is not known. */
  readonly nilRead: 'nothing' | 'anything';
  /** Whether each value is a pair `[key value]` (jepsen.independent), where each key is an object of its own. */
  readonly independent: boolean;
}

/** The fields of the dialect that the user set. The others are inferred from the format and the first records. */
export type DialectOptions = Partial<Dialect>;

type Meaning = Omit<Dialect, 'independent'>;

/**
 * The meaning in Knossos. "`:fail` … did not take place" (knossos.history), whatever the reason. A read of nil matches any
 * state (knossos.model, `CASRegister`), because old tests wrote nil when they did not learn the value. The same rules
 * apply to Jepsen's own models and to the maps of Maelstrom and Porcupine. They also apply to every file of a run, because
 * its `history.edn`, `history.txt` and `jepsen.log` have the same content.
 */
const TODAY: Meaning = { failedCas: 'nothing', nilRead: 'anything' };

/**
 * The meaning in the logs of Jepsen's etcd tests of 2014. Their client failed a compare-and-set only if etcd answered that
 * the values differ (timeouts are `:info`), and a read of a missing key returned `nil`. Porcupine reads them in the same
 * way (porcupine_test.go, `parseJepsenLog`), and some of the published verdicts depend on it.
 */
const OF_2014: Meaning = { failedCas: 'mismatch', nilRead: 'nothing' };

/** Decides the dialect of a history from its first records and the user's choices. */
export function dialectOf(head: readonly HistoryRecord[], options: DialectOptions = {}, hasKeys = false): Dialect {
  const meaning = head.some(({ of2014 }) => of2014) ? OF_2014 : TODAY;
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

/**
 * The `error` of a failed operation.
 *
 * A failed compare-and-set counts as a mismatch only if its record gives no other reason. Log lines of 2014 just repeat
 * the value of the compare-and-set. If a line has a reason after the value, that reason is used.
 */
export function failureOf(dialect: Dialect, invoke: HistoryRecord, fail: HistoryRecord): string {
  if (invoke.f === 'cas' && dialect.failedCas === 'mismatch') {
    const same = fail.value === null || JSON.stringify(fail.value) === JSON.stringify(invoke.value);
    if (same && fail.error === undefined) return CAS_MISMATCH;
  }
  const reason = fail.error ?? (typeof fail.value === 'string' ? fail.value : undefined);
  return reason === undefined ? UNEXPLAINED_ERROR : typeof reason === 'string' ? reason : JSON.stringify(reason);
}
