import { firstIndexWhere } from '../../../../core/kernel/binary-search.js';
import {
  DEADLINE_CHECK_MASK,
  type DeadlineCheck,
  noDeadline,
} from '../../../linearizability-checker/budget/deadline.js';
import { indexArray, sortedBy } from '../../../linearizability-checker/budget/interruptible-sort.js';
import { countBelow } from '../../../linearizability-checker/count-below.js';
import type { TransactionLog } from '../log/transaction-log.js';
import { type GraphBuilder, PROCESS_EDGE, REALTIME_EDGE } from './graph.js';

/**
 * Adds an edge from each transaction to the next one of the same process. A transaction with an unknown outcome has no
 * edge to later ones, because it may take effect after them.
 */
export function addProcessOrder(log: TransactionLog, graph: GraphBuilder, pulse: DeadlineCheck = noDeadline): void {
  const sessions = new ProcessPredecessors(log, (transaction: number) => transaction);
  let step = 0;
  for (const transaction of inOrderOfInvocation(log, pulse)) {
    if ((step++ & DEADLINE_CHECK_MASK) === 0) pulse();
    if (log.isAborted(transaction)) continue;
    sessions.follow(transaction, (before) => graph.add(before, transaction, PROCESS_EDGE));
  }
}

/**
 * Finds each item's direct predecessors in its process. There may be several, because two items with identical times
 * are unordered.
 */
export class ProcessPredecessors<Item> {
  private readonly recent = new Map<number, Item[]>();

  constructor(
    private readonly log: TransactionLog,
    private readonly transactionOf: (item: Item) => number,
  ) {}

  /** Calls `link` for each item that directly precedes this one in its process. Pass items in the order of invocation. */
  follow(item: Item, link: (before: Item) => void): void {
    const transaction = this.transactionOf(item);
    const process = this.log.process(transaction);
    const recent = this.recent.get(process);
    const committed = this.log.isCommitted(transaction);
    if (recent === undefined) {
      if (committed) this.recent.set(process, [item]);
      return;
    }
    const [first, second] = recent as [Item, Item];
    if (recent.length === 2 && this.precedes(first, second) && this.precedes(second, item)) {
      link(second);
      if (!committed) return;
      recent[0] = second;
      recent[1] = item;
      return;
    }
    const before = recent.filter((each) => this.precedes(each, item));
    const isCovered = (each: Item) => before.some((later) => this.precedes(each, later));
    for (const each of before) if (!isCovered(each)) link(each);
    if (committed) this.recent.set(process, [...recent.filter((each) => !isCovered(each)), item]);
  }

  private precedes(first: Item, second: Item): boolean {
    return ranBefore(this.log, this.transactionOf(first), this.transactionOf(second));
  }
}

/**
 * Whether one transaction of a process ran before another. False in both directions if both begin and end at the same
 * microsecond.
 */
export function ranBefore(log: TransactionLog, first: number, second: number): boolean {
  return (
    log.completeUs(first) <= log.invokeUs(second) &&
    (log.invokeUs(first) < log.invokeUs(second) || log.completeUs(first) < log.completeUs(second))
  );
}

/**
 * Adds the order in real time: a transaction comes before all those invoked after its completion. Events of different
 * clients in the same microsecond are concurrent.
 *
 * Barriers, one after each invocation, form a chain. A transaction has an edge into the last barrier before its
 * completion, and an edge from the last barrier before its invocation. This needs at most three edges for each
 * transaction, however many run at the same time.
 */
export function addRealTimeOrder(log: TransactionLog, graph: GraphBuilder, pulse: DeadlineCheck = noDeadline): void {
  const invocations = sortedInvocations(log, pulse);
  const barriers = new Int32Array(log.transactions + 1).fill(-1);
  for (let transaction = 0; transaction < log.transactions; transaction++) {
    if ((transaction & DEADLINE_CHECK_MASK) === 0) pulse();
    if (log.completeUs(transaction) === Number.POSITIVE_INFINITY) continue;
    const moment = invokedBy(invocations, log.completeUs(transaction));
    if (barriers[moment] === -1) barriers[moment] = graph.auxiliary();
    graph.add(transaction, barriers[moment] as number, REALTIME_EDGE);
  }
  let before = -1;
  for (let index = 0; index < barriers.length; index++) {
    if ((index & DEADLINE_CHECK_MASK) === 0) pulse();
    const barrier = barriers[index] as number;
    if (barrier === -1) {
      barriers[index] = before;
      continue;
    }
    if (before !== -1) graph.add(before, barrier, REALTIME_EDGE);
    before = barrier;
  }
  for (let transaction = 0; transaction < log.transactions; transaction++) {
    if ((transaction & DEADLINE_CHECK_MASK) === 0) pulse();
    if (log.isAborted(transaction)) continue;
    const barrier = barriers[countBelow(invocations, log.invokeUs(transaction))] as number;
    if (barrier !== -1) graph.add(barrier, transaction, REALTIME_EDGE);
  }
}

export function sortedInvocations(log: TransactionLog, pulse: DeadlineCheck): Float64Array {
  const invocations = new Float64Array(log.transactions);
  for (let transaction = 0; transaction < log.transactions; transaction++) {
    if ((transaction & DEADLINE_CHECK_MASK) === 0) pulse();
    invocations[transaction] = log.invokeUs(transaction);
  }
  return invocations.sort();
}

/** How many of the sorted invocations are not later than this time. */
export function invokedBy(invocations: Float64Array, timeUs: number): number {
  return firstIndexWhere(invocations, (invokeUs) => invokeUs > timeUs);
}

/** The transactions, sorted by invocation and then by completion. Fast if the log is already in order. */
export function inOrderOfInvocation(log: TransactionLog, pulse: DeadlineCheck = noDeadline): Int32Array {
  const compare = (left: number, right: number) => {
    const invoked = log.invokeUs(left) - log.invokeUs(right);
    if (invoked !== 0) return invoked;
    // Break ties by the order of the log. `||` also catches the NaN that two infinite completion times give.
    return log.completeUs(left) - log.completeUs(right) || left - right;
  };
  return sortedBy(indexArray(log.transactions), compare, pulse);
}
