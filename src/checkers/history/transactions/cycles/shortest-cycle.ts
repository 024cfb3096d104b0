import { type Graph, isKindInMask, PROCESS_EDGE, REALTIME_EDGE, RW, WR, WW } from '../dependencies/graph.js';

/** One step of a cycle, from a transaction to the next. */
export interface CycleEdge {
  readonly from: number;
  readonly to: number;
  readonly kind: number;
  /** The key of a dependency, otherwise -1. */
  readonly key: number;
}

/** Marks the state at which a search starts. */
const START = -2;

/** Which cycles count: any, those with exactly one anti-dependency, or those without two adjacent ones. */
export type CycleConstraint = 'any' | 'single' | 'nonadjacent';

/**
 * Finds the shortest cycle through a given edge, by a breadth-first search from its end back to its start. Only
 * transactions count for the length, not auxiliary vertices. A search state is a vertex and one bit: whether the path has
 * an anti-dependency (`single`), or whether its last edge is one (`nonadjacent`).
 */
export class ShortestCycleSearch {
  private readonly stamps: Int32Array;
  private readonly parents: Int32Array;
  private readonly edges: Int32Array;
  private stamp = 0;
  /** Number of edges visited so far. */
  work = 0;

  constructor(private readonly graph: Graph) {
    this.stamps = new Int32Array(2 * graph.vertices);
    this.parents = new Int32Array(2 * graph.vertices);
    this.edges = new Int32Array(2 * graph.vertices);
  }

  /**
   * @param source a transaction
   * @param first an edge out of `source`
   * @param component for each vertex, its component. The cycle stays in that of `source`.
   */
  cycleThrough(
    source: number,
    first: number,
    mask: number,
    rule: CycleConstraint,
    component: Int32Array,
  ): readonly CycleEdge[] | undefined {
    const { offsets, targets, kinds, transactions } = this.graph;
    const inside = component[source];
    const stamp = ++this.stamp;
    const startVertex = targets[first] as number;
    const startAnti = ((kinds[first] as number) & RW) !== 0;
    const start = 2 * startVertex + (startAnti && rule !== 'any' ? 1 : 0);
    // Mark the start as visited, unless it is a hub (see {@link Graph}). The path may need the same hub again to get
    // back to the source.
    if (startVertex < transactions || !startAnti) this.stamps[start] = stamp;
    let level = [start];
    let opening = true;
    while (level.length > 0) {
      const next: number[] = [];
      for (let state = level.pop(); state !== undefined; state = level.pop()) {
        const vertex = state >> 1;
        const taken = state & 1;
        const half = vertex >= transactions;
        const parent = opening ? START : state;
        // At a hub, remember which transaction the path came from. The edges into and out of a hub are one step, which
        // must not lead back to that transaction.
        const entered = !half ? -1 : opening ? source : (this.parents[state] as number) >> 1;
        opening = false;
        const end = offsets[vertex + 1] as number;
        this.work += end - (offsets[vertex] as number);
        for (let edge = offsets[vertex] as number; edge < end; edge++) {
          const kind = kinds[edge] as number;
          const target = targets[edge] as number;
          if (!isKindInMask(kind, mask) || component[target] !== inside) continue;
          const anti = (kind & RW) !== 0;
          if (anti && half && target === entered) continue;
          if (anti && !half && taken === 1 && rule !== 'any') continue;
          const bit = rule === 'any' ? 0 : anti || (rule === 'single' && taken === 1) ? 1 : 0;
          if (target === source) {
            if (rule === 'single' && bit === 0) continue;
            if (rule === 'nonadjacent' && anti && startAnti) continue;
            return this.steps(source, first, parent, edge);
          }
          const reached = 2 * target + bit;
          if (this.stamps[reached] === stamp) continue;
          this.stamps[reached] = stamp;
          this.parents[reached] = parent;
          this.edges[reached] = edge;
          (target < transactions ? next : level).push(reached);
        }
      }
      level = next;
    }
    return undefined;
  }

  private steps(source: number, first: number, last: number, closing: number): CycleEdge[] {
    const backwards: number[] = [closing];
    for (let state = last; state !== START; state = this.parents[state] as number) {
      backwards.push(this.edges[state] as number);
    }
    backwards.push(first);
    const { targets, kinds, keys, transactions } = this.graph;
    const steps: CycleEdge[] = [];
    let from = source;
    let open: { kind: number; key: number } | undefined;
    for (const edge of backwards.reverse()) {
      open ??= { kind: kinds[edge] as number, key: keys[edge] as number };
      const to = targets[edge] as number;
      if (to >= transactions) continue;
      steps.push({ from, to, ...open });
      from = to;
      open = undefined;
    }
    return steps;
  }
}

const SIMPLEST_FIRST: readonly number[] = [WW, WR, PROCESS_EDGE, RW, REALTIME_EDGE];

/** The same cycle, but with the simplest kind of edge that the graph has for each step. */
export function withSimplestEdges(graph: Graph, steps: readonly CycleEdge[], mask: number): readonly CycleEdge[] {
  return steps.map((step) => {
    let best = step;
    for (let edge = graph.offsets[step.from] as number; edge < (graph.offsets[step.from + 1] as number); edge++) {
      if (graph.targets[edge] !== step.to || !isKindInMask(graph.kinds[edge] as number, mask)) continue;
      const kind = graph.kinds[edge] as number;
      if (rank(kind) < rank(best.kind)) best = { ...step, kind, key: graph.keys[edge] as number };
    }
    return best;
  });
}

function rank(kind: number): number {
  const index = SIMPLEST_FIRST.indexOf(kind);
  // An anti-dependency and a real-time edge count as equally simple.
  if (index !== -1) return Math.min(index, 3);
  return (kind & REALTIME_EDGE) === 0 ? 4 : 5;
}
