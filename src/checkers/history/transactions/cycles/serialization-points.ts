import { DEADLINE_CHECK_MASK, type DeadlineCheck } from '../../../linearizability-checker/budget/deadline.js';
import { countBelow } from '../../../linearizability-checker/count-below.js';
import type { UnseenAppends } from '../dependencies/list-dependencies.js';
import { inOrderOfInvocation, invokedBy, ProcessPredecessors, sortedInvocations } from '../dependencies/time-order.js';
import type { ScanContext } from '../log/key-accesses.js';
import { type ReadersByState, readersOf } from '../log/readers.js';
import { NO_WRITER, type TransactionLog } from '../log/transaction-log.js';
import { appender, type ListOrder } from '../version-order/list-order.js';

/** Distance between two consecutive points. A power of two, so that sums are exact. */
const STEP = 2 ** -20;
/** Average number of visits to each key before the search gives up. */
const ROUNDS = 50;

/**
 * Whether every transaction can take effect at a single point in time between its invocation and its completion, such
 * that all reads are correct. Then the dependency graph has no cycle and need not be built. This check takes a quarter
 * of the time and memory that the graph needs. It moves each transaction to the earliest possible point until nothing
 * changes.
 *
 * Call it only if no single read proves an anomaly, and all values are unique.
 *
 * @param unseen for each key, the transactions with an append that no read contains
 * @returns false if there may be a cycle
 */
export function haveSerializationPoints(scan: ScanContext, order: ListOrder, unseen: UnseenAppends): boolean {
  const { log, pulse } = scan;
  return new SerializationPoints(log, order, readersOf(scan, order.states), unseen, pulse).exist();
}

class SerializationPoints {
  /**
   * The earliest possible serialization point of each transaction. Its integer part is the number of invocations before
   * it, so points respect real time.
   */
  private readonly points: Float64Array;
  /** For each transaction, the exclusive upper bound for its point, given by its completion. */
  private readonly ends: Float64Array;
  /**
   * For each transaction: the next transactions of its process, if they were invoked in the same microsecond in which
   * it completed. The times alone do not order them.
   */
  private readonly successors = new Map<number, number[]>();
  private readonly isWaiting: Uint8Array;
  private waiting: number[] = [];
  /** The key that is being visited. */
  private current = -1;
  private late = false;

  constructor(
    private readonly log: TransactionLog,
    private readonly order: ListOrder,
    private readonly readers: ReadersByState,
    private readonly unseen: UnseenAppends,
    private readonly pulse: DeadlineCheck,
  ) {
    this.points = new Float64Array(log.transactions);
    this.ends = new Float64Array(log.transactions);
    this.isWaiting = new Uint8Array(log.keys.length);
    const invocations = sortedInvocations(log, pulse);
    let simultaneous = false;
    for (let transaction = 0; transaction < log.transactions; transaction++) {
      if ((transaction & DEADLINE_CHECK_MASK) === 0) pulse();
      this.points[transaction] = countBelow(invocations, log.invokeUs(transaction));
      const completeUs = log.completeUs(transaction);
      if (completeUs === Number.POSITIVE_INFINITY) this.ends[transaction] = completeUs;
      else {
        const ended = invokedBy(invocations, completeUs);
        this.ends[transaction] = ended;
        simultaneous ||= invocations[ended - 1] === completeUs;
      }
    }
    if (simultaneous) this.findSuccessors();
  }

  exist(): boolean {
    for (const [before, after] of this.successors) for (const each of after) this.moveTo(each, this.after(before));
    for (let key = 0; key < this.isWaiting.length; key++) this.schedule(key);
    for (let left = ROUNDS * this.isWaiting.length; this.waiting.length > 0 && !this.late; ) {
      const keys = this.waiting;
      this.waiting = [];
      left -= keys.length;
      if (left < 0) return false;
      for (const key of keys) {
        this.pulse();
        this.isWaiting[key] = 0;
        this.current = key;
        this.visit(key);
        if (this.late) break;
      }
    }
    return !this.late;
  }

  private findSuccessors(): void {
    const { log } = this;
    const sessions = new ProcessPredecessors(log, (transaction: number) => transaction);
    let step = 0;
    for (const transaction of inOrderOfInvocation(log, this.pulse)) {
      if ((step++ & DEADLINE_CHECK_MASK) === 0) this.pulse();
      if (log.isAborted(transaction)) continue;
      sessions.follow(transaction, (before) => {
        if (log.completeUs(before) < log.invokeUs(transaction)) return;
        this.successors.set(before, [...(this.successors.get(before) ?? []), transaction]);
      });
    }
  }

  /**
   * Goes through the states of one key's list and moves transactions later where needed: the readers of a state must
   * come after its writer, and before the next writer.
   */
  private visit(key: number): void {
    const { log, order, readers, points } = this;
    const offset = order.offsets[key] as number;
    const length = (order.offsets[key + 1] as number) - offset;
    let writer = NO_WRITER;
    const last = new Latest();
    for (let state = 0; state <= length; state++) {
      if (state > 0) {
        const next = appender(log, order.elements[offset + state - 1] as number);
        if (next !== writer) {
          this.moveTo(next, last.without(next) + STEP);
          writer = next;
          last.restart(writer, points[writer] as number);
        }
      }
      const from = readers.offsets[offset + key + state] as number;
      const to = readers.offsets[offset + key + state + 1] as number;
      for (let index = from; index < to; index++) {
        const reader = readers.transactions[index] as number;
        if (reader === writer) continue;
        if (writer !== NO_WRITER) this.moveTo(reader, this.after(writer));
        last.add(reader, points[reader] as number);
      }
    }
    for (const next of this.unseen[key] ?? []) if (next !== writer) this.moveTo(next, last.without(next) + STEP);
  }

  private after(transaction: number): number {
    return (this.points[transaction] as number) + STEP;
  }

  /**
   * Moves a transaction forward to this point, unless it is already there or later, and schedules its keys for another
   * visit.
   */
  private moveTo(transaction: number, point: number): void {
    if (point <= (this.points[transaction] as number)) return;
    this.points[transaction] = point;
    if (point >= (this.ends[transaction] as number)) this.late = true;
    const { log } = this;
    let here = 0;
    for (let operation = log.start(transaction); operation < log.start(transaction + 1); operation++) {
      const key = log.keyAt(operation);
      // Schedule each key of the transaction. The key being visited can be skipped if the transaction touches it only
      // once, because the rest of this visit sees the new point.
      if (key !== this.current || ++here > 1) this.schedule(key);
    }
    const successors = this.successors.size === 0 ? undefined : this.successors.get(transaction);
    if (successors === undefined || this.late) return;
    // Unset `current` while moving the successors, so that this key can be scheduled again. A successor may be in a
    // part of the key that this visit has already passed.
    const { current } = this;
    this.current = -1;
    for (const successor of successors) this.moveTo(successor, point + STEP);
    this.current = current;
  }

  private schedule(key: number): void {
    if (this.isWaiting[key] === 1) return;
    this.isWaiting[key] = 1;
    this.waiting.push(key);
  }
}

/** The latest point of several transactions, or of all but one of them. */
class Latest {
  private first = -1;
  private transaction = NO_WRITER;
  private second = -1;

  restart(transaction: number, point: number): void {
    this.first = point;
    this.transaction = transaction;
    this.second = -1;
  }

  add(transaction: number, point: number): void {
    if (transaction === this.transaction) this.first = Math.max(this.first, point);
    else if (point > this.first) {
      this.second = this.first;
      this.first = point;
      this.transaction = transaction;
    } else this.second = Math.max(this.second, point);
  }

  /** The latest point without this transaction; -1 if there is no other. */
  without(transaction: number): number {
    return transaction === this.transaction ? this.second : this.first;
  }
}
