import { DEADLINE_CHECK_MASK, type DeadlineCheck } from '../../../linearizability-checker/budget/deadline.js';
import type { KeyAccesses, ScanContext } from '../log/key-accesses.js';
import { readersOf } from '../log/readers.js';
import { INITIAL_READ, NO_WRITER, type TransactionLog } from '../log/transaction-log.js';
import {
  assumedOrder,
  cycleOfVersions,
  type RegisterAssumptions,
  registerStates,
  transactionsByKey,
  type VersionEdge,
} from '../version-order/register-order.js';
import { type GraphBuilder, PROCESS_EDGE, REALTIME_EDGE, RW, WR, WW } from './graph.js';
import { ranBefore } from './time-order.js';

/** A cycle in the versions of one key, which shows that an assumption about the key is wrong. */
export interface CyclicVersions {
  readonly key: number;
  readonly states: readonly number[];
  readonly assumption: 'writes-follow-reads' | 'sequential' | 'linearizable';
}

/**
 * Adds the dependencies of rw-register transactions (Kingsbury & Alvaro, VLDB 2020, §5.3). A read depends on the writer
 * of its value (WR). The known part of each key's version order gives the WW and RW edges.
 *
 * @returns `cyclic`: assumptions that are wrong for a key, because its versions would form a cycle. If the assumption is
 * `sequential` or `linearizable`, it adds no edges for that key. `inRealTime`: the order of each key's states in real time,
 * as far as it is known.
 */
export function addRegisterDependencies(
  scan: ScanContext,
  assumptions: RegisterAssumptions,
  graph: GraphBuilder,
): { readonly cyclic: readonly CyclicVersions[]; readonly inRealTime: ReadonlyMap<number, readonly VersionEdge[]> } {
  const { log, accesses, pulse } = scan;
  const states = registerStates(log);
  const readers = readersOf(scan, states);
  const versions = log.versionValues.length;
  const readersOfState = (state: number) =>
    readers.transactions.subarray(readers.offsets[state] as number, readers.offsets[state + 1] as number);
  const { finalWriters, updaters } = writers(log, accesses, pulse);
  for (let operation = 0; operation < log.operations; operation++) {
    if ((operation & DEADLINE_CHECK_MASK) === 0) pulse();
    if (log.writesAt(operation)) continue;
    const state = states.foundBy(operation);
    if (state < 0 || state >= versions) continue;
    const writer = log.validWriter(state);
    if (writer !== NO_WRITER) graph.add(writer, accesses.transaction[operation] as number, WR, log.keyAt(operation));
  }
  // Add anti-dependencies from the readers of each key's initial state to all its writers, because the initial state
  // precedes every version.
  for (let key = 0; key < log.keys.length; key++) {
    pulse();
    graph.antiDependencies(readersOfState(versions + key), finalWriters[key] ?? [], key);
  }
  const certain = new Map<number, VersionEdge[]>();
  // Writes follow reads. At read committed and above this always holds, because the opposite is a dependency cycle
  // (G1c). For read uncommitted, nothing is concluded from it.
  let step = 0;
  for (const { key, state, writers: of, versions: to } of updaters.values()) {
    if ((step++ & DEADLINE_CHECK_MASK) === 0) pulse();
    graph.antiDependencies(readersOfState(state), of, key);
    const edges = certain.get(key) ?? [];
    for (const version of to) edges.push({ from: state, to: version });
    certain.set(key, edges);
  }
  const cyclic = [...certain].flatMap(([key, edges]): CyclicVersions[] => {
    const cycle = cycleOfVersions(edges, pulse);
    return cycle ? [{ key, states: cycle, assumption: 'writes-follow-reads' }] : [];
  });
  const visits = transactionsByKey(scan, states);
  let inRealTime: ReadonlyMap<number, readonly VersionEdge[]> = certain;
  for (const assumption of ['sequential', 'linearizable'] as const) {
    const granted = assumption === 'sequential' ? assumptions.sequentialKeys : assumptions.linearizableKeys;
    const order = granted ? 0 : assumption === 'sequential' ? PROCESS_EDGE : REALTIME_EDGE;
    const assumed = assumedOrder(log, visits, assumption, pulse);
    inRealTime = assumed;
    for (const [key, edges] of assumed) {
      if (!granted) {
        // The caller does not guarantee this order. So tag each edge with it: the edge then counts only for the
        // isolation levels that imply the order.
        addVersionEdges(log, graph, key, edges, readersOfState, order);
        continue;
      }
      const known = certain.get(key) ?? [];
      const initial = versions + key;
      // The initial state precedes every version, so an edge into it is a contradiction. Add the reverse of each such
      // edge, so that the cycle search below finds it.
      const back = edges.filter(({ to }) => to === initial).map(({ from }) => ({ from: initial, to: from }));
      const cycle = cycleOfVersions([...known, ...edges, ...back], pulse);
      if (cycle) {
        cyclic.push({ key, states: cycle, assumption });
        continue;
      }
      certain.set(key, [...known, ...edges]);
      addVersionEdges(log, graph, key, edges, readersOfState, order);
    }
  }
  return { cyclic, inRealTime };
}

/** The transactions that read one state and then overwrote it, with the versions that they wrote. */
interface Updaters {
  readonly key: number;
  readonly state: number;
  readonly writers: number[];
  readonly versions: number[];
}

function writers(log: TransactionLog, accesses: KeyAccesses, pulse: DeadlineCheck) {
  const states = registerStates(log);
  const finalWriters: number[][] = [];
  const updaters = new Map<number, Updaters>();
  for (let operation = 0; operation < log.operations; operation++) {
    if ((operation & DEADLINE_CHECK_MASK) === 0) pulse();
    if (accesses.final[operation] === 0) continue;
    const transaction = accesses.transaction[operation] as number;
    const version = log.valueAt(operation);
    if (log.validWriter(version) !== transaction) continue;
    const key = log.keyAt(operation);
    const ofKey = finalWriters[key];
    if (ofKey) ofKey.push(transaction);
    else finalWriters[key] = [transaction];
    const read = firstTouch(accesses, operation);
    if (log.writesAt(read) || log.valueAt(read) === INITIAL_READ) continue;
    const state = states.foundBy(read);
    if (state < 0 || state === version || log.validWriter(state) === NO_WRITER) continue;
    const ofState = updaters.get(state) ?? { key, state, writers: [], versions: [] };
    ofState.writers.push(transaction);
    ofState.versions.push(version);
    updaters.set(state, ofState);
  }
  return { finalWriters, updaters };
}

function firstTouch(accesses: KeyAccesses, operation: number): number {
  let first = operation;
  while (accesses.previous[first] !== -1) first = accesses.previous[first] as number;
  return first;
}

/**
 * Adds the WW and RW edges that follow from the order of a key's states.
 *
 * @param order the order on which the edges depend: `PROCESS_EDGE`, `REALTIME_EDGE`, or 0 if it is certain
 */
function addVersionEdges(
  log: TransactionLog,
  graph: GraphBuilder,
  key: number,
  edges: readonly VersionEdge[],
  readersOfState: (state: number) => Int32Array,
  order: number,
): void {
  const successors = new Map<number, Set<number>>();
  for (const { from, to } of edges) {
    const writer = to < log.versionValues.length ? log.validWriter(to) : NO_WRITER;
    if (writer === NO_WRITER) continue;
    const after = successors.get(from) ?? new Set();
    successors.set(from, after.add(writer));
  }
  // If the order of the versions was inferred from reads, label the edge between two writers as RW. A WW edge could
  // produce G0, which must rest on writes alone.
  const overwrites = order === 0 ? WW : RW | order;
  /**
   * Whether the process order or the real-time order already puts `before` ahead of `after`, so that no further edge is
   * needed.
   */
  const isKnown = (before: number, after: number) =>
    order === REALTIME_EDGE
      ? log.completeUs(before) < log.invokeUs(after)
      : order === PROCESS_EDGE && log.process(before) === log.process(after) && ranBefore(log, before, after);
  for (const [state, after] of successors) {
    const before = state < log.versionValues.length ? log.validWriter(state) : NO_WRITER;
    if (before !== NO_WRITER) {
      for (const writer of after) if (!isKnown(before, writer)) graph.add(before, writer, overwrites, key);
    }
    // Leave out the state's own writer from its readers: the edges above already order it before the next writers.
    const readers = readersOfState(state).filter((reader) => reader !== before);
    if (order === 0) graph.antiDependencies(readers, [...after], key);
    else {
      for (const writer of after) {
        const others = readers.filter((reader) => !isKnown(reader, writer));
        graph.antiDependencies(others, [writer], key, order);
      }
    }
  }
}
