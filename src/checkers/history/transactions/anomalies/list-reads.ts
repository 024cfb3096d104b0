import { DEADLINE_CHECK_MASK, type DeadlineCheck } from '../../../linearizability-checker/budget/deadline.js';
import type { Scalar } from '../../../linearizability-checker/index.js';
import { showList, showValue } from '../../../models/formatting.js';
import type { AnomalyCollector } from '../findings.js';
import { type KeyAccesses, previousWrite, type ScanContext } from '../log/key-accesses.js';
import { DIVERGENT_READ, NO_WRITER, type TransactionLog } from '../log/transaction-log.js';
import { describeReadValue, TransactionNames } from '../stories/transaction-names.js';
import { hasSeveralAppenders, type ListOrder } from '../version-order/list-order.js';

/** Finds the anomalies of lists that a single read proves, without a dependency cycle. */
export function findListAnomalies(scan: ScanContext, order: ListOrder, findings: AnomalyCollector): void {
  const { log, accesses, pulse } = scan;
  for (const { reader, key, list } of log.readsWithoutInitial) {
    findings.add('garbage-read', () => {
      const { name, initialList } = log.key(key);
      const names = new TransactionNames(log);
      const title = `${names.of(reader)} read ${name} = ${list.length === 0 ? 'nothing' : showList(list)}, which does not begin with its initial value ${showList(initialList)}`;
      return { title, story: [], transactions: names.transactions };
    });
  }
  const seen = new SeenVersions(log);
  for (let key = 0; key < log.keys.length; key++) {
    pulse();
    const { longest, longestReader } = log.key(key);
    checkElements(log, key, longest, longestReader, seen, findings);
    findDirtyUpdates(log, order, key, findings);
  }
  const intermediate = intermediateVersions(log, accesses, pulse);
  const longestRead = new Int32Array(log.operations).fill(-1);
  for (let operation = 0; operation < log.operations; operation++) {
    if ((operation & DEADLINE_CHECK_MASK) === 0) pulse();
    const reader = accesses.transaction[operation] as number;
    const before = accesses.previous[operation] as number;
    if (before !== -1) longestRead[operation] = longerRead(log, longestRead[before] as number, before);
    if (log.writesAt(operation)) {
      const read = longestRead[operation] as number;
      if (read !== -1 && log.isCommitted(reader)) findFutureRead(log, order, read, operation, findings);
      findReversed(scan, order, operation, findings);
      continue;
    }
    const value = log.valueAt(operation);
    const key = log.keyAt(operation);
    if (value <= DIVERGENT_READ) {
      checkElements(log, key, log.listAt(operation).list, reader, seen, findings);
      findIncompatible(log, operation, reader, findings);
    }
    const version = value <= DIVERGENT_READ || value > 0 ? lastVersion(log, operation) : NO_WRITER;
    const writer = version === NO_WRITER ? NO_WRITER : log.validWriter(version);
    if (writer !== NO_WRITER && writer !== reader && intermediate[version] === 1) {
      findings.tell('G1b', (names) => {
        const { name } = log.key(key);
        return `${names.of(reader)} read ${name} = ${describeReadValue(log, operation)}, an intermediate state: ${names.of(writer)} appended more to ${name} after ${showValue(log.versionValues[version])}`;
      });
    }
    if (before !== -1) findInternal(scan, operation, reader, findings);
  }
}

/**
 * Returns whichever of two reads of a key returned the longer list. `longest` is -1 if there was no read yet. If `next`
 * is a write, it is ignored.
 */
function longerRead(log: TransactionLog, longest: number, next: number): number {
  return log.writesAt(next) || (longest !== -1 && log.valueAt(longest) >= log.valueAt(next)) ? longest : next;
}

/** A set of versions that can be cleared in constant time. */
class SeenVersions {
  private readonly stamps: Int32Array;
  private stamp = 0;

  constructor(log: TransactionLog) {
    this.stamps = new Int32Array(log.versionValues.length);
  }

  clear(): void {
    this.stamp++;
  }

  /** Adds the version. @returns whether the set already had it */
  hadBefore(version: number): boolean {
    const was = this.stamps[version] === this.stamp;
    this.stamps[version] = this.stamp;
    return was;
  }
}

/** Marks intermediate versions with 1: those after which the same transaction appended to the key again. */
function intermediateVersions(log: TransactionLog, accesses: KeyAccesses, pulse: DeadlineCheck): Uint8Array {
  const intermediate = new Uint8Array(log.versionValues.length);
  for (let operation = 0; operation < log.operations; operation++) {
    if ((operation & DEADLINE_CHECK_MASK) === 0) pulse();
    if (log.writesAt(operation) && accesses.final[operation] === 0) intermediate[log.valueAt(operation)] = 1;
  }
  return intermediate;
}

function lastVersion(log: TransactionLog, operation: number): number {
  const { list, length } = log.listAt(operation);
  const element = list[length - 1];
  return element === undefined ? NO_WRITER : (log.key(log.keyAt(operation)).versions.get(element) ?? NO_WRITER);
}

function checkElements(
  log: TransactionLog,
  key: number,
  list: readonly Scalar[],
  reader: number,
  seen: SeenVersions,
  findings: AnomalyCollector,
): void {
  const { name, versions } = log.key(key);
  seen.clear();
  for (const element of list) {
    const version = versions.get(element) ?? NO_WRITER;
    if (version !== NO_WRITER && seen.hadBefore(version) && !hasSeveralAppenders(log, version)) {
      findings.tell('duplicate-elements', (names) => {
        return `${names.of(reader)} read ${name} with ${showValue(element)} in it twice, although it was appended once`;
      });
    }
    if (version === NO_WRITER || log.versionWriters.at(version) === NO_WRITER) {
      findings.tell('garbage-read', (names) => {
        return `${names.of(reader)} read ${name} with ${showValue(element)} in it, which no transaction appended`;
      });
      continue;
    }
    const writer = log.versionWriters.at(version);
    if (writer >= 0 && log.isAborted(writer)) {
      findings.tell('G1a', (names) => {
        return `${names.of(reader)} read ${name} with ${showValue(element)} in it, which the aborted ${names.of(writer)} had appended`;
      });
    }
  }
}

/** Finds committed appends that come after an aborted one in a list, so that the aborted append became permanent. */
function findDirtyUpdates(log: TransactionLog, order: ListOrder, key: number, findings: AnomalyCollector): void {
  const { name, longestReader } = log.key(key);
  const offset = order.offsets[key] as number;
  let aborted = NO_WRITER;
  for (let position = 0; position < (order.certain[key] as number); position++) {
    const version = order.elements[offset + position] as number;
    const writer = version === NO_WRITER ? NO_WRITER : log.versionWriters.at(version);
    if (writer < 0) continue;
    if (log.isAborted(writer)) aborted = version;
    if (aborted === NO_WRITER || !log.isCommitted(writer)) continue;
    const dirty = aborted;
    aborted = NO_WRITER;
    findings.add('dirty-update', () => {
      const names = new TransactionNames(log);
      const first = names.of(log.versionWriters.at(dirty));
      const values = [showValue(log.versionValues[dirty]), showValue(log.versionValues[version])];
      const title = `${names.of(writer)} appended ${values[1]} to ${name} on top of ${values[0]}, which the aborted ${first} had appended`;
      return {
        title,
        story: [
          `${names.short(longestReader)} read ${name} with ${values[0]} before ${values[1]}.`,
          ...names.operations(),
        ],
        transactions: names.transactions,
      };
    });
  }
}

function findIncompatible(log: TransactionLog, operation: number, reader: number, findings: AnomalyCollector): void {
  findings.add('incompatible-order', () => {
    const { name, longest, longestReader, initialList } = log.key(log.keyAt(operation));
    const { list } = log.listAt(operation);
    let same = 0;
    while (same < list.length && list[same] === longest[same]) same++;
    const names = new TransactionNames(log);
    const here = (from: readonly Scalar[]) => (same < from.length ? showValue(from[same]) : 'nothing');
    const title = `${names.of(reader)} and ${names.of(longestReader)} read ${name} in contradictory orders`;
    return {
      title,
      story: [
        `The lists differ at element ${initialList.length + same + 1}: ${here(list)} in the first, ${here(longest)} in the second.`,
        ...names.operations(),
      ],
      transactions: names.transactions,
    };
  });
}

/** Finds appends of one transaction that a list shows in another order, or without the earlier one. */
function findReversed(
  { log, accesses }: ScanContext,
  { positions, certain }: ListOrder,
  append: number,
  findings: AnomalyCollector,
): void {
  const earlier = previousWrite(log, accesses, append);
  if (earlier === -1) return;
  const key = log.keyAt(append);
  const [first, second] = [log.valueAt(earlier), log.valueAt(append)];
  const at = positions[second] as number;
  const before = positions[first] as number;
  if (at === -1 || at >= (certain[key] as number) || (before !== -1 && before <= at)) return;
  // Skip values that were appended more than once: the element in the list may come from another transaction.
  if (hasSeveralAppenders(log, first) || hasSeveralAppenders(log, second)) return;
  findings.tell('incompatible-order', (names) => {
    const { name, longestReader } = log.key(key);
    const [one, other] = [first, second].map((version) => showValue(log.versionValues[version]));
    return `${names.of(accesses.transaction[append] as number)} appended ${one} and then ${other} to ${name}, but ${names.of(longestReader)} read ${before === -1 ? `${other} without ${one}` : 'them in the opposite order'}`;
  });
}

/** Finds a transaction that read an element before it appended the element itself. */
function findFutureRead(
  log: TransactionLog,
  order: ListOrder,
  read: number,
  append: number,
  findings: AnomalyCollector,
): void {
  const version = log.valueAt(append);
  if (hasSeveralAppenders(log, version)) return;
  const position = order.positions[version] as number;
  const value = log.valueAt(read);
  const { list } = log.listAt(read);
  if (
    value <= DIVERGENT_READ ? !list.includes(log.versionValues[version] ?? null) : position === -1 || position >= value
  )
    return;
  findings.tell('future-read', (names) => {
    const { name } = log.key(log.keyAt(append));
    return `${names.of(log.versionWriters.at(version))} read ${name} with ${showValue(log.versionValues[version])} in it before it appended this element itself`;
  });
}

/**
 * Checks axiom INT (Cerone, Bernardi & Gotsman, CONCUR 2015): a read returns what the transaction's previous read of the
 * key returned, plus its own appends since.
 */
function findInternal(
  { log, accesses }: ScanContext,
  operation: number,
  reader: number,
  findings: AnomalyCollector,
): void {
  if (log.valueAt(operation) === -1) return;
  const { list, length } = log.listAt(operation);
  let end = length;
  let before = accesses.previous[operation] as number;
  let agrees = true;
  for (; before !== -1 && log.writesAt(before); before = accesses.previous[before] as number) {
    end--;
    if (end < 0 || list[end] !== log.versionValues[log.valueAt(before)]) agrees = false;
    if (!agrees) break;
  }
  if (agrees && before !== -1) {
    const earlier = log.listAt(before);
    agrees = earlier.length === end;
    // Compare the elements only if the two reads are stored in different arrays. Equally long prefixes of one array are
    // always equal.
    if (agrees && earlier.list !== list) {
      for (let index = 0; agrees && index < end; index++) agrees = earlier.list[index] === list[index];
    }
  }
  if (agrees) return;
  findings.tell('internal', (names) => {
    const { name } = log.key(log.keyAt(operation));
    return `${names.of(reader)} read ${name} = ${describeReadValue(log, operation)}, which contradicts its own earlier steps`;
  });
}
