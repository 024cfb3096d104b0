import {
  DEADLINE_CHECK_MASK,
  type DeadlineCheck,
  noDeadline,
} from '../../../linearizability-checker/budget/deadline.js';
import { Int32Column } from '../log/columns.js';

/*
 * Kinds of edges, as bits. A dependency that holds only because of a certain order also has the bit of that order:
 * `RW | REALTIME` is an anti-dependency under the assumption that the key follows real time. A search follows only edges
 * whose bits are all in its mask.
 */

/** Write dependency: the second transaction overwrites a version of the first. */
export const WW = 1;
/** Read dependency: the second transaction reads a version of the first. */
export const WR = 2;
/** Anti-dependency: the second transaction overwrites a version that the first read. */
export const RW = 4;
/** The same process ran the first transaction before the second. */
export const PROCESS_EDGE = 8;
/** The first transaction completed before the second was invoked. */
export const REALTIME_EDGE = 16;

/**
 * The dependency graph: an edge from one transaction to another means that the first must come before the second.
 *
 * Vertices from `transactions` on are auxiliary. They keep the number of edges linear where edges between all pairs would
 * be quadratic. A *hub* connects all readers of a state with all transactions that overwrite it. A *barrier* is a point
 * in time between transactions. An edge into an auxiliary vertex and one out of it form a single step, so both have the
 * same kind.
 */
export interface Graph {
  readonly transactions: number;
  readonly vertices: number;
  /** Edges out of vertex v are at `offsets[v]` up to but excluding `offsets[v + 1]`. */
  readonly offsets: Int32Array;
  readonly targets: Int32Array;
  readonly kinds: Uint8Array;
  /** The key of a dependency, otherwise -1. */
  readonly keys: Int32Array;
}

/** Whether all bits of this kind are in the mask. */
export function isKindInMask(kind: number, mask: number): boolean {
  return (kind & ~mask) === 0;
}

export class GraphBuilder {
  private readonly from: Int32Column;
  private readonly to: Int32Column;
  private readonly kind: Int32Column;
  private readonly key: Int32Column;
  private vertices: number;

  /** @param expected number of edges to reserve memory for. More are possible, but slower. */
  constructor(
    private readonly transactions: number,
    expected: number,
  ) {
    this.vertices = transactions;
    this.from = new Int32Column(expected);
    this.to = new Int32Column(expected);
    this.kind = new Int32Column(expected);
    this.key = new Int32Column(expected);
  }

  get edges(): number {
    return this.from.length;
  }

  auxiliary(): number {
    return this.vertices++;
  }

  add(from: number, to: number, kind: number, key = -1): void {
    if (from === to) return;
    this.from.push(from);
    this.to.push(to);
    this.kind.push(kind);
    this.key.push(key);
  }

  /**
   * Adds an anti-dependency from each reader to each writer, except to itself.
   *
   * @param order bit of the order on which these edges depend, if any
   */
  antiDependencies(readers: ArrayLike<number>, writers: ArrayLike<number>, key: number, order = 0): void {
    const kind = RW | order;
    const pairs = readers.length * writers.length;
    if (pairs === 0) return;
    if (pairs <= 2 * (readers.length + writers.length)) {
      for (let reader = 0; reader < readers.length; reader++) {
        for (let writer = 0; writer < writers.length; writer++) {
          this.add(readers[reader] as number, writers[writer] as number, kind, key);
        }
      }
      return;
    }
    const hub = this.auxiliary();
    for (let reader = 0; reader < readers.length; reader++) this.add(readers[reader] as number, hub, kind, key);
    for (let writer = 0; writer < writers.length; writer++) this.add(hub, writers[writer] as number, kind, key);
  }

  build(pulse: DeadlineCheck = noDeadline): Graph {
    const { vertices, transactions } = this;
    return graphFromEdges(
      vertices,
      transactions,
      this.from.view(),
      this.to.view(),
      this.kind.view(),
      this.key.view(),
      pulse,
    );
  }
}

/** Builds the graph: a counting sort of the edges by the vertex that they leave. */
export function graphFromEdges(
  vertices: number,
  transactions: number,
  from: Int32Array,
  to: Int32Array,
  kind: Int32Array | Uint8Array,
  key: Int32Array,
  pulse: DeadlineCheck = noDeadline,
): Graph {
  const offsets = new Int32Array(vertices + 1);
  for (let edge = 0; edge < from.length; edge++) {
    if ((edge & DEADLINE_CHECK_MASK) === 0) pulse();
    (offsets[(from[edge] as number) + 1] as number)++;
  }
  for (let vertex = 0; vertex < vertices; vertex++) (offsets[vertex + 1] as number) += offsets[vertex] as number;
  const next = offsets.slice(0, vertices);
  const targets = new Int32Array(from.length);
  const kinds = new Uint8Array(from.length);
  const keys = new Int32Array(from.length);
  for (let edge = 0; edge < from.length; edge++) {
    if ((edge & DEADLINE_CHECK_MASK) === 0) pulse();
    const index = (next[from[edge] as number] as number)++;
    targets[index] = to[edge] as number;
    kinds[index] = kind[edge] as number;
    keys[index] = key[edge] as number;
  }
  return { transactions, vertices, offsets, targets, kinds, keys };
}
