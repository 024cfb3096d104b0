import type { InvokeEvent, Value } from '../../core/history/events.js';
import { unreadableError } from './event-pairs.js';
import { showShort } from './operation.js';

/** The `f` of an operation that polls its keys from the beginning until it has caught up or no more messages arrive. */
export const FINAL_POLL = 'final-poll';

/** The `f` of a Jepsen `assign` with `:seek-to-beginning?`: the client forgets its position in every key. */
export const REWIND = 'assign-from-beginning';

/** Every `f` of a history of logs: Assay's, and those of Jepsen's and Maelstrom's kafka workloads. */
export const LOG_FUNCTIONS = [
  'send',
  'poll',
  'assign',
  REWIND,
  FINAL_POLL,
  'subscribe',
  'txn',
  'crash',
  'debug-topic-partitions',
];

export type Pair = readonly [offset: number, message: Value];

/** The messages that one poll returned, by key. */
export type PolledMessages = ReadonlyMap<string, readonly Pair[]>;

/** What a successful operation returned. */
export interface OperationResult {
  /** For each of its sends, the offset. Jepsen's clients may not know it. */
  readonly offsets: readonly (number | undefined)[];
  readonly polls: readonly PolledMessages[];
}

type Fields = { readonly [key: string]: Value };

const isList = (value: Value | undefined): value is readonly Value[] => Array.isArray(value);
const isOffset = (value: Value | undefined): value is number => Number.isSafeInteger(value);
const isFields = (value: Value | undefined): value is Fields =>
  typeof value === 'object' && value !== null && !isList(value);

/**
 * Normalizes a key to a string without a leading colon. Jepsen's keys may be strings, numbers or keywords, and this is
 * how they are parsed when they are keys of a map.
 */
const nameOf = (key: Value = null): string => (typeof key === 'string' ? key.replace(/^:/, '') : JSON.stringify(key));

/** Whether the value is a list of Jepsen's steps `[:send key message]` and `[:poll]`. */
export function isMicroOperationList(value: Value | undefined): value is readonly (readonly Value[])[] {
  return isList(value) && value.every((step) => isList(step) && ['send', 'poll'].includes(nameOf(step[0])));
}

/** @throws UnreadableOperation if a log has no such operation */
export function sendsOf({ f, key, value, timeUs }: InvokeEvent): { key: string; message: Value }[] {
  if (!LOG_FUNCTIONS.includes(f))
    throw unreadableError(timeUs, `a log supports the operations send, poll and assign, but not "${f}"`);
  if (f === 'send' && key !== undefined) return [{ key: nameOf(key), message: value ?? null }];
  if (f !== 'send' && f !== 'txn') return [];
  if (!isMicroOperationList(value)) {
    throw unreadableError(timeUs, `${f} needs steps such as [[:send key message]], not ${showShort(value ?? null)}`);
  }
  return value
    .filter(([step]) => nameOf(step) === 'send')
    .map(([, key, message = null]) => ({ key: nameOf(key), message }));
}

/** The label under which the check reports the number of results for which {@link lacksMessages} is true. */
export const UNRECORDED_POLLS_LABEL = 'polls without a recorded answer';

/**
 * Whether a result only repeats the request `[[:poll]]`. Maelstrom's `history.edn` records every final poll this way.
 */
export function lacksMessages(result: Value | undefined): boolean {
  return isMicroOperationList(result) && result.some((step) => step.length === 1 && nameOf(step[0]) === 'poll');
}

/** Reads the result of a send, a poll or a transaction. Undefined if it has no known shape. */
export function parseResult({ f, key }: InvokeEvent, result: Value | undefined): OperationResult | undefined {
  if (f === 'send' && key !== undefined) return isOffset(result) ? { offsets: [result], polls: [] } : undefined;
  const steps = isFields(result) ? [['poll', result.msgs ?? false]] : result;
  if (!isMicroOperationList(steps)) return undefined;
  const offsets: (number | undefined)[] = [];
  const polls: PolledMessages[] = [];
  for (const [step, first, second] of steps) {
    if (nameOf(step) === 'send') {
      const offset = (isList(second) ? second[0] : undefined) ?? undefined;
      if (offset !== undefined && !isOffset(offset)) return undefined;
      offsets.push(offset);
    } else {
      const polled = polledIn(first ?? {});
      if (polled === undefined) return undefined;
      polls.push(polled);
    }
  }
  return { offsets, polls };
}

function polledIn(messages: Value): PolledMessages | undefined {
  if (!isFields(messages)) return undefined;
  const polled = new Map<string, readonly Pair[]>();
  for (const [key, pairs] of Object.entries(messages)) {
    if (pairs === null) continue;
    if (!isList(pairs) || !pairs.every(isPair)) return undefined;
    if (pairs.length > 0) polled.set(nameOf(key), pairs);
  }
  return polled;
}

const isPair = (value: Value): value is Pair => isList(value) && value.length === 2 && isOffset(value[0]);

/** The keys of an `assign` or a `subscribe`. */
export const keysIn = (value: Value | undefined): string[] => (isList(value) ? value.map((key) => nameOf(key)) : []);

/**
 * Reads a field of one of Assay's operations or results. Returns undefined for Jepsen's, which are lists without
 * fields.
 */
export const fieldOf = (value: Value | undefined, name: string): Value | undefined =>
  isFields(value) ? value[name] : undefined;

/** Reads a field (see {@link fieldOf}) that maps keys to offsets. */
export function offsetsIn(value: Value | undefined, name: string): Map<string, number> {
  const offsets = new Map<string, number>();
  const field = fieldOf(value, name);
  for (const [key, offset] of isFields(field) ? Object.entries(field) : []) {
    if (isOffset(offset)) offsets.set(key, offset);
  }
  return offsets;
}
