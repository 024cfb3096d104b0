import { DEADLINE_CHECK_MASK, type DeadlineCheck } from '../../../linearizability-checker/budget/deadline.js';
import { type KeyAccesses, previousWrite, type ScanContext } from '../log/key-accesses.js';
import { readersOf } from '../log/readers.js';
import { DIVERGENT_READ, NO_WRITER, type TransactionLog } from '../log/transaction-log.js';
import { appender, type ListOrder } from '../version-order/list-order.js';
import { type GraphBuilder, WR, WW } from './graph.js';

/**
 * Adds the dependencies of list-append transactions (Kingsbury & Alvaro, VLDB 2020, §4.2 and §5). Elements without a
 * writer, or with an aborted one, are skipped, because Adya's version order has only committed versions.
 *
 * - WW: between the writers of consecutive elements. Appends that no read contains come after the longest read.
 * - WR: from the writer of a list's last element to the reader of the list.
 * - RW: from the reader of a list to the writer of the next element.
 */
export function addListDependencies(
  scan: ScanContext,
  order: ListOrder,
  unseen: UnseenAppends,
  graph: GraphBuilder,
): void {
  const { log, accesses, pulse } = scan;
  const readers = readersOf(scan, order.states);
  let first = 0;
  for (let key = 0; key < log.keys.length; key++) {
    pulse();
    const appenders = appendersOf(log, order, key);
    const length = appenders.length;
    const certain = order.certain[key] as number;
    // For each position: the next element that has a writer (`next`), and the next one with a different writer
    // (`following`). `length` if there is none.
    const next = new Int32Array(length + 1).fill(length);
    const following = new Int32Array(length + 1).fill(length);
    for (let position = certain - 1; position >= 0; position--) {
      const appended = appenders[position] as number;
      const after = next[position + 1] as number;
      following[position] = after < length && appenders[after] === appended ? (following[after] as number) : after;
      next[position] = appended === NO_WRITER ? after : position;
      if (appended === NO_WRITER) continue;
      const successor = following[position] as number;
      if (successor === after && after < length) graph.add(appended, appenders[after] as number, WW, key);
    }
    const last: number[] = [];
    let before = NO_WRITER;
    for (let state = 0; state <= length; state++) {
      if ((state & DEADLINE_CHECK_MASK) === DEADLINE_CHECK_MASK) pulse();
      const from = readers.offsets[first + state] as number;
      const to = readers.offsets[first + state + 1] as number;
      const producer = state === 0 ? NO_WRITER : (appenders[state - 1] as number);
      if (producer !== NO_WRITER) before = producer;
      const successor = producer === NO_WRITER ? (next[state] as number) : (following[state - 1] as number);
      for (let index = from; index < to; index++) {
        const reader = readers.transactions[index] as number;
        if (before !== NO_WRITER) graph.add(before, reader, WR, key);
        if (state <= certain && successor >= length) last.push(reader);
      }
      if (state > certain || successor >= length) continue;
      const others = readers.transactions.subarray(from, to).filter((reader) => reader !== producer);
      graph.antiDependencies(others, [appenders[successor] as number], key);
    }
    if (certain === length) {
      const appends = unseen[key] ?? [];
      graph.antiDependencies(last, appends, key);
      if (before !== NO_WRITER) {
        for (const transaction of appends) graph.add(before, transaction, WW, key);
      }
    }
    first += length + 1;
  }
  addDivergentReads(log, accesses, graph, pulse);
}

function appendersOf(log: TransactionLog, { offsets, elements }: ListOrder, key: number): Int32Array {
  const appenders = elements.slice(offsets[key] as number, offsets[key + 1] as number);
  for (let position = 0; position < appenders.length; position++) {
    appenders[position] = appender(log, appenders[position] as number);
  }
  return appenders;
}

export type UnseenAppends = readonly (readonly number[] | undefined)[];

/**
 * For each key, the transactions that may have appended an element which no read contains. A transaction is left out if
 * the longest list ends with an earlier append of the same transaction: that read is an intermediate read (G1b), not a
 * dependency.
 */
export function unseenAppends({ log, accesses, pulse }: ScanContext, { positions }: ListOrder): UnseenAppends {
  const unseen: number[][] = [];
  for (let operation = 0; operation < log.operations; operation++) {
    if ((operation & DEADLINE_CHECK_MASK) === 0) pulse();
    if (!log.writesAt(operation)) continue;
    const transaction = accesses.transaction[operation] as number;
    const version = log.valueAt(operation);
    if (positions[version] !== -1 || log.validWriter(version) !== transaction) continue;
    const key = log.keyAt(operation);
    const earlier = previousWrite(log, accesses, operation);
    if (earlier !== -1 && positions[log.valueAt(earlier)] === log.key(key).longest.length - 1) continue;
    const ofKey = unseen[key];
    if (!ofKey) unseen[key] = [transaction];
    else if (ofKey.at(-1) !== transaction) ofKey.push(transaction);
  }
  return unseen;
}

/** Adds WR edges for lists that contradict the longest one. Which element comes next in them is unknown. */
function addDivergentReads(
  log: TransactionLog,
  accesses: KeyAccesses,
  graph: GraphBuilder,
  pulse: DeadlineCheck,
): void {
  for (let operation = 0; operation < log.operations; operation++) {
    if ((operation & DEADLINE_CHECK_MASK) === 0) pulse();
    if (log.writesAt(operation) || log.valueAt(operation) > DIVERGENT_READ) continue;
    const key = log.keyAt(operation);
    const { list } = log.listAt(operation);
    const version = log.key(key).versions.get(list.at(-1) ?? null) ?? NO_WRITER;
    const writer = appender(log, version);
    if (writer !== NO_WRITER) graph.add(writer, accesses.transaction[operation] as number, WR, key);
  }
}
