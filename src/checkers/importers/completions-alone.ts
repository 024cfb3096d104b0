import type { Value } from '../../core/history/events.js';
import { isObject } from '../../core/kernel/is-object.js';
import { type Dialect, type DialectOptions, dialectOf, isKeyedCas, isPair } from './dialects.js';
import { isTransaction } from './micro-operations.js';
import type { HistoryRecord } from './record-reader.js';

// Some of Elle's histories have no invocations. They do not say when an operation began, so no operation is known to
// come after another. Not even the order of one process is used: such files often give every record the process 0.

/** Operations whose completion repeats the request. That of any other operation has only a result. */
const REPEATING = [
  'write',
  'put',
  'cas',
  'add',
  'append',
  'broadcast',
  'remove',
  'enqueue',
  'push',
  'transfer',
  'open',
];

const ERROR_WORDS = /^:|^ok$|timed?.?out|error|exception|unknown|unavailable|refused/i;

const RECORD_NS = 1_000_000;

/** Whether these first records of a history have completions of clients, and no invocation. */
export function areCompletionsAlone(head: readonly HistoryRecord[]): boolean {
  const types = new Set(head.filter(({ process }) => process !== undefined).map(({ type }) => type));
  return !types.has('invoke') && (types.has('ok') || types.has('fail'));
}

export interface ConcurrentHistory {
  readonly dialect: Dialect;
  /** An invocation for each operation, and then the completions. Operation n has process n, and ends after n ms. */
  readonly records: readonly HistoryRecord[];
  /** The first operation whose completion does not show what was requested. */
  readonly withoutRequest: HistoryRecord | undefined;
}

/** Turns the clients' completions into a history in which all operations are concurrent. */
export function asConcurrent(
  records: readonly HistoryRecord[],
  options: DialectOptions,
  hasKeys = false,
): ConcurrentHistory {
  // Workers also log `:info` about themselves.
  const completions = records.filter(
    ({ type, f, value }) => type !== 'info' || f !== undefined || isTransaction(value),
  );
  const answered = completions
    .filter(({ type }) => type === 'ok')
    .map((each) => ({ ...each, type: 'invoke' as const }));
  const independent = options.independent ?? (looksKeyed(answered) || undefined);
  const dialect = dialectOf(answered, { ...options, ...(independent !== undefined && { independent }) }, hasKeys);
  const invocations: HistoryRecord[] = [];
  const ends: HistoryRecord[] = [];
  const usualShapes = new Set(answered.map((record) => shapeOf(record, dialect)));
  let withoutRequest: HistoryRecord | undefined;
  for (const record of completions) {
    const holdsError = mayHoldError(record) && !usualShapes.has(shapeOf(record, dialect));
    const value = holdsError ? undefined : requestOf(record, dialect);
    if (value === undefined) {
      const showsNothing =
        record.type === 'fail' || (record.type === 'info' && ['read', 'get'].includes(record.f ?? ''));
      if (!showsNothing) withoutRequest ??= record;
      continue;
    }
    const process = ends.length + 1;
    invocations.push({ ...record, type: 'invoke', process, value, timeNs: 0 });
    ends.push({ ...record, process, timeNs: process * RECORD_NS });
  }
  return { dialect, records: [...invocations, ...ends], withoutRequest };
}

/**
 * Whether all updates are pairs `[key value]`. A read need not be a pair, because it may omit the key. But if a read
 * returns a list of pairs, the pairs are the elements of one collection, and have no keys.
 */
function looksKeyed(answered: readonly HistoryRecord[]): boolean {
  const updates = answered.filter(({ f = '' }) => f !== 'cas' && REPEATING.includes(f));
  const arePairs = updates.every(({ key, value }) => key === undefined && isPair(value) && !isTransaction(value));
  const hasPairElements = answered.some(
    ({ f = '', value }) => !REPEATING.includes(f) && Array.isArray(value) && value.length > 0 && value.every(isPair),
  );
  return updates.length > 0 && arePairs && !hasPairElements;
}

/** Whether this is an update that did not succeed, and whose value may be the reason instead of the request. */
function mayHoldError({ f = '', type, value, error }: HistoryRecord): boolean {
  const hasText = JSON.stringify(value).includes('"');
  return type !== 'ok' && error === undefined && REPEATING.includes(f) && hasText && !isTransaction(value);
}

/** The function and the type of its argument, such as `write number` or `transfer amount,from,to`. */
function shapeOf({ f, key, value }: HistoryRecord, { independent }: Dialect): string {
  const argument = independent && key === undefined && isPair(value) ? value[1] : value;
  if (Array.isArray(argument)) return `${f} array`;
  return `${f} ${isObject(argument) ? Object.keys(argument).sort() : typeof argument}`;
}

/** The value of the invocation. Undefined if the operation needs one, but the completion does not show it. */
function requestOf(record: HistoryRecord, { independent }: Dialect): Value | undefined {
  const { value, key } = record;
  if (!independent || key !== undefined) return argumentIn(record, value);
  if (isKeyedCas(record.f, value)) return value;
  if (!isPair(value)) return undefined;
  const argument = argumentIn(record, value[1]);
  return argument === undefined ? undefined : [value[0], argument];
}

function argumentIn({ f, type }: HistoryRecord, value: Value): Value | undefined {
  if (isTransaction(value)) return value;
  if (f === undefined || f === 'txn') return Array.isArray(value) ? value : undefined;
  // The value of an increment may be its amount, or the new count.
  if (f === 'contains' || (/^(in|de)c(rement)?$/.test(f) && value !== null)) return undefined;
  if (!REPEATING.includes(f)) return null;
  // In place of the value, a record may have an acknowledgement, or an error such as `:timed-out`.
  const isStatus = typeof value === 'string' && (type === 'ok' ? /^:?ok$/i : ERROR_WORDS).test(value);
  return value === null || typeof value === 'boolean' || isStatus ? undefined : value;
}
