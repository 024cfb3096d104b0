import { DEADLINE_CHECK_MASK, type DeadlineCheck } from '../../../linearizability-checker/budget/deadline.js';
import type { ScanContext } from '../log/key-accesses.js';
import { type KeyStateNumbering, readersOf as readersOfAll } from '../log/readers.js';
import { NO_WRITER, type TransactionLog } from '../log/transaction-log.js';
import { appender, type ListOrder } from './list-order.js';

/** A write, and the transactions that read its version. */
export interface WriteWithReaders {
  readonly writer: number;
  readonly version: number;
  readonly readers: ArrayLike<number>;
}

/** Two writes of the same key whose order is unknown. */
export interface UnorderedPair {
  readonly key: number;
  readonly writes: readonly [WriteWithReaders, WriteWithReaders];
}

/** With more pairs than this, a search would not end in reasonable time. */
const MAX_PAIRS = 100_000;

export interface UnorderedPairs {
  /** All pairs. Undefined if there are too many. */
  readonly all: readonly UnorderedPair[] | undefined;
  /** Pairs whose order is unknown even if each key follows real time. Undefined if there are too many. */
  readonly inRealTime: readonly UnorderedPair[] | undefined;
}

/**
 * The unordered pairs of writes to each register.
 *
 * @param isKnown whether one state of a key is known to come before another in real time
 */
export function unorderedWrites(
  scan: ScanContext,
  states: KeyStateNumbering,
  isKnown: (key: number, before: number, after: number) => boolean,
): UnorderedPairs {
  const { log, pulse } = scan;
  const readers = readersOfAll(scan, states);
  const readersOf = (version: number) =>
    readers.transactions.subarray(readers.offsets[version] as number, readers.offsets[version + 1] as number);
  const isRead = (version: number) => readersOf(version).length > 0;
  const happened = tookEffect(log, isRead, pulse);
  const written = writesWithReaders(scan, (version) => happened[log.validWriter(version)] === 1, readersOf);
  return { all: pairs(written, pulse), inRealTime: concurrentPairs(log, written, isKnown, pulse) };
}

/**
 * The pairs of appends that no read contains. Such appends came after all appends that were read, in an unknown order.
 */
export function unorderedAppends(scan: ScanContext, { positions }: ListOrder): UnorderedPairs {
  const { log, pulse } = scan;
  const isRead = (version: number) => positions[version] !== -1;
  const happened = tookEffect(log, isRead, pulse);
  const isUnordered = (version: number) => !isRead(version) && happened[appender(log, version)] === 1;
  const written = writesWithReaders(scan, isUnordered, () => []);
  const all = pairs(written, pulse);
  return { all, inRealTime: all };
}

/** 1 for each transaction that committed or whose writes were read. */
function tookEffect(log: TransactionLog, isRead: (version: number) => boolean, pulse: DeadlineCheck): Uint8Array {
  const happened = new Uint8Array(log.transactions);
  for (let transaction = 0; transaction < log.transactions; transaction++) {
    if (log.isCommitted(transaction)) happened[transaction] = 1;
  }
  for (let version = 0; version < log.versionValues.length; version++) {
    if ((version & DEADLINE_CHECK_MASK) === 0) pulse();
    const writer = log.validWriter(version);
    if (writer !== NO_WRITER && isRead(version)) happened[writer] = 1;
  }
  return happened;
}

/** For each key, the writes whose order may be unknown. */
function writesWithReaders(
  { log, accesses, pulse }: ScanContext,
  isUnordered: (version: number) => boolean,
  readersOf: (version: number) => ArrayLike<number>,
): WriteWithReaders[][] {
  const written: WriteWithReaders[][] = log.keys.map(() => []);
  for (let operation = 0; operation < log.operations; operation++) {
    if ((operation & DEADLINE_CHECK_MASK) === 0) pulse();
    if (accesses.final[operation] === 0) continue;
    const version = log.valueAt(operation);
    const writer = log.validWriter(version);
    if (writer !== accesses.transaction[operation] || !isUnordered(version)) continue;
    written[log.keyAt(operation)]?.push({ writer, version, readers: readersOf(version) });
  }
  return written;
}

function pairs(written: readonly WriteWithReaders[][], pulse: DeadlineCheck): UnorderedPair[] | undefined {
  const many = written.reduce((sum, { length }) => sum + (length * (length - 1)) / 2, 0);
  if (many > MAX_PAIRS) return undefined;
  return written.flatMap((writes, key) => {
    pulse();
    return writes.flatMap((write, index) =>
      writes.slice(0, index).map((other): UnorderedPair => ({ key, writes: [other, write] })),
    );
  });
}

function concurrentPairs(
  log: TransactionLog,
  written: readonly WriteWithReaders[][],
  isKnown: (key: number, before: number, after: number) => boolean,
  pulse: DeadlineCheck,
): UnorderedPair[] | undefined {
  const orders: UnorderedPair[] = [];
  for (const [key, writes] of written.entries()) {
    pulse();
    let running: WriteWithReaders[] = [];
    for (const write of writes.sort((left, right) => log.invokeUs(left.writer) - log.invokeUs(right.writer))) {
      running = running.filter(({ writer }) => log.completeUs(writer) >= log.invokeUs(write.writer));
      for (const other of running) {
        if (isKnown(key, other.version, write.version) || isKnown(key, write.version, other.version)) continue;
        if (orders.push({ key, writes: [other, write] }) > MAX_PAIRS) return undefined;
      }
      running.push(write);
    }
  }
  return orders;
}
