import { appendTo } from '../../../../core/kernel/maps.js';
import {
  DEADLINE_CHECK_MASK,
  type DeadlineCheck,
  noDeadline,
} from '../../../linearizability-checker/budget/deadline.js';
import { inOrderOfInvocation, ProcessPredecessors } from '../dependencies/time-order.js';
import type { ScanContext } from '../log/key-accesses.js';
import type { KeyStateNumbering } from '../log/readers.js';
import { INITIAL_READ, NO_WRITER, SEVERAL_WRITERS, type TransactionLog } from '../log/transaction-log.js';

/** Assumptions about each register that reveal more of its version order. */
export interface RegisterAssumptions {
  /**
   * Each process sees the versions of each register in order. Default: false. The levels from strong session
   * serializability upwards imply it, so a process that sees versions out of order violates only these levels.
   */
  readonly sequentialKeys?: boolean;
  /**
   * Each single register is linearizable. Default: false. Strict serializability implies it, so a register that is not
   * linearizable violates only this level.
   */
  readonly linearizableKeys?: boolean;
}

/** Numbers the states: version v is state v, and the initial state of key k is state (number of versions + k). */
export function registerStates(log: TransactionLog): KeyStateNumbering {
  const versions = log.versionValues.length;
  const foundBy = (operation: number) => {
    const version = log.valueAt(operation);
    const key = log.keyAt(operation);
    if (version === INITIAL_READ) return log.key(key).initialWritten ? -1 : versions + key;
    return version < 0 || log.versionWriters.at(version) === SEVERAL_WRITERS ? -1 : version;
  };
  return { count: versions + log.keys.length, foundBy };
}

/** State `from` came before state `to`. */
export interface VersionEdge {
  readonly from: number;
  readonly to: number;
}

/** The first and the last state of a register that a transaction read or wrote. */
interface Visit {
  readonly transaction: number;
  readonly first: number;
  last: number;
}

/**
 * The order of each key's states under an assumption about the keys. A transaction's last state on a key precedes or
 * equals the first state of the next transaction on that key. "Next" means in the same process (`sequential`) or in
 * real time (`linearizable`). Transactions with an unknown outcome have no successors.
 */
export function assumedOrder(
  log: TransactionLog,
  visitsByKey: ReadonlyMap<number, readonly Visit[]>,
  assumption: 'sequential' | 'linearizable',
  pulse: DeadlineCheck = noDeadline,
): Map<number, VersionEdge[]> {
  const edges = new Map<number, VersionEdge[]>();
  for (const [key, visits] of visitsByKey) {
    pulse();
    const ofKey: VersionEdge[] = [];
    const link = (before: Visit, after: Visit) => {
      if (before.last !== after.first) ofKey.push({ from: before.last, to: after.first });
    };
    if (assumption === 'sequential') linkProcesses(log, visits, link);
    else linkRealTime(log, visits, link);
    edges.set(key, ofKey);
  }
  return edges;
}

/** For each key, the transactions that read or wrote it, in the order of invocation. */
export function transactionsByKey(
  { log, accesses, pulse }: ScanContext,
  states: KeyStateNumbering,
): Map<number, Visit[]> {
  const visits = new Map<number, Visit[]>();
  let step = 0;
  for (const transaction of inOrderOfInvocation(log, pulse)) {
    if ((step++ & DEADLINE_CHECK_MASK) === 0) pulse();
    if (log.isAborted(transaction)) continue;
    for (let operation = log.start(transaction); operation < log.start(transaction + 1); operation++) {
      const write = log.writesAt(operation);
      if (write ? accesses.final[operation] === 0 : accesses.previous[operation] !== -1) continue;
      const key = log.keyAt(operation);
      const state = write ? log.valueAt(operation) : states.foundBy(operation);
      if (state < 0 || (write && log.validWriter(state) === NO_WRITER)) continue;
      const ofKey = visits.get(key) ?? [];
      const visit = ofKey.at(-1);
      if (visit?.transaction === transaction) visit.last = state;
      else ofKey.push({ transaction, first: state, last: state });
      visits.set(key, ofKey);
    }
  }
  return visits;
}

type Link = (before: Visit, after: Visit) => void;

function linkProcesses(log: TransactionLog, visits: readonly Visit[], link: Link): void {
  const sessions = new ProcessPredecessors<Visit>(log, ({ transaction }) => transaction);
  for (const visit of visits) sessions.follow(visit, (before) => link(before, visit));
}

/** Links each visit to the visits that directly precede it in real time. Earlier ones follow by transitivity. */
function linkRealTime(log: TransactionLog, visits: readonly Visit[], link: Link): void {
  const completions = visits.filter(({ transaction }) => log.completeUs(transaction) < Number.POSITIVE_INFINITY);
  completions.sort((left, right) => log.completeUs(left.transaction) - log.completeUs(right.transaction));
  let completed = 0;
  let frontier: Visit[] = [];
  for (const visit of visits) {
    const now = log.invokeUs(visit.transaction);
    for (; completed < completions.length; completed++) {
      const done = completions[completed] as Visit;
      if (log.completeUs(done.transaction) >= now) break;
      const invoked = log.invokeUs(done.transaction);
      frontier = frontier.filter(({ transaction }) => log.completeUs(transaction) >= invoked);
      frontier.push(done);
    }
    for (const before of frontier) link(before, visit);
  }
}

/** Number of states that {@link StateOrder} visits before it gives up. */
const MAX_VISITED = 100;

/**
 * Determines whether one state of a key came before another. It may miss the order if the path between them is long.
 */
export class StateOrder {
  private key = -1;
  private after = new Map<number, number[]>();

  constructor(private readonly edges: ReadonlyMap<number, readonly VersionEdge[]>) {}

  /** Whether state `first` came before state `second`. Fast if consecutive calls are about the same key. */
  readonly isBefore = (key: number, first: number, second: number): boolean => {
    if (key !== this.key) {
      this.key = key;
      this.after = successors(this.edges.get(key) ?? []);
    }
    const reached = new Set([first]);
    for (const state of reached) {
      for (const next of this.after.get(state) ?? []) {
        if (next === second) return true;
        if (reached.size < MAX_VISITED) reached.add(next);
      }
    }
    return false;
  };
}

function successors(edges: readonly VersionEdge[]): Map<number, number[]> {
  const after = new Map<number, number[]>();
  for (const { from, to } of edges) appendTo(after, from, to);
  return after;
}

/** The states of a cycle, or undefined if the edges are free of cycles. */
export function cycleOfVersions(
  edges: readonly VersionEdge[],
  pulse: DeadlineCheck = noDeadline,
): number[] | undefined {
  const after = successors(edges);
  const path: { readonly state: number; next: number }[] = [];
  const finished = new Set<number>();
  const onPath = new Set<number>();
  let step = 0;
  for (const root of after.keys()) {
    if ((step++ & DEADLINE_CHECK_MASK) === 0) pulse();
    if (finished.has(root)) continue;
    path.push({ state: root, next: 0 });
    onPath.add(root);
    while (path.length > 0) {
      const top = path.at(-1) as { readonly state: number; next: number };
      const target = after.get(top.state)?.[top.next++];
      if (target === undefined) {
        path.pop();
        onPath.delete(top.state);
        finished.add(top.state);
      } else if (onPath.has(target)) {
        const states = path.map(({ state }) => state);
        return states.slice(states.indexOf(target));
      } else if (!finished.has(target)) {
        path.push({ state: target, next: 0 });
        onPath.add(target);
      }
    }
  }
  return undefined;
}
