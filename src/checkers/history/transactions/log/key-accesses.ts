import {
  DEADLINE_CHECK_MASK,
  type DeadlineCheck,
  noDeadline,
} from '../../../linearizability-checker/budget/deadline.js';
import type { TransactionLog } from './transaction-log.js';

/** How each micro-operation relates to the others of its transaction on the same key. */
export interface KeyAccesses {
  /** The transaction's previous micro-operation on the same key, or -1. */
  readonly previous: Int32Array;
  /** 1 for a transaction's last write of a key, which is the version that it installs (Adya 1999, §3.1). */
  readonly final: Uint8Array;
  /** The transaction of each micro-operation. */
  readonly transaction: Int32Array;
}

/** What every pass over the micro-operations of a log needs. */
export interface ScanContext {
  readonly log: TransactionLog;
  readonly accesses: KeyAccesses;
  readonly pulse: DeadlineCheck;
}

export function scanContextOf(log: TransactionLog, pulse: DeadlineCheck = noDeadline): ScanContext {
  const previous = new Int32Array(log.operations).fill(-1);
  const final = new Uint8Array(log.operations);
  const transactionOf = new Int32Array(log.operations);
  const last = new Int32Array(log.keys.length).fill(-1);
  for (let transaction = 0; transaction < log.transactions; transaction++) {
    if ((transaction & DEADLINE_CHECK_MASK) === 0) pulse();
    const start = log.start(transaction);
    const end = log.start(transaction + 1);
    for (let operation = start; operation < end; operation++) {
      const key = log.keyAt(operation);
      transactionOf[operation] = transaction;
      const before = last[key] as number;
      if (before >= start) previous[operation] = before;
      last[key] = operation;
    }
    // Mark the final writes. Scanning backwards, the first write found for a key is the transaction's final one. -1 in
    // `last` marks keys that are done.
    for (let operation = end - 1; operation >= start; operation--) {
      const key = log.keyAt(operation);
      if (!log.writesAt(operation) || last[key] === -1) continue;
      final[operation] = 1;
      last[key] = -1;
    }
  }
  return { log, accesses: { previous, final, transaction: transactionOf }, pulse };
}

/** The transaction's previous write of the same key, or -1. */
export function previousWrite(log: TransactionLog, accesses: KeyAccesses, operation: number): number {
  let before = accesses.previous[operation] as number;
  while (before !== -1 && !log.writesAt(before)) before = accesses.previous[before] as number;
  return before;
}
