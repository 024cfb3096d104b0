import {
  DEADLINE_CHECK_MASK,
  type DeadlineCheck,
  noDeadline,
} from '../../../linearizability-checker/budget/deadline.js';
import { type Graph, isKindInMask, RW } from '../dependencies/graph.js';

/** The strongly connected component of each vertex. Only edges within `mask` count. */
export function components(graph: Graph, mask: number, pulse: DeadlineCheck = noDeadline): Int32Array {
  const { vertices, offsets, targets, kinds } = graph;
  return tarjan(vertices, offsets, targets, (edge) => isKindInMask(kinds[edge] as number, mask), pulse);
}

/**
 * Strongly connected components for paths without two adjacent anti-dependencies. Snapshot isolation forbids exactly the
 * cycles of this kind (Cerone & Gotsman, PODC 2016, theorem 9).
 *
 * Each vertex v becomes two states: 2v + 1 if the path reaches it by an anti-dependency, otherwise 2v. No anti-dependency
 * leaves 2v + 1.
 */
export function nonadjacentComponents(graph: Graph, mask: number, pulse: DeadlineCheck = noDeadline): Int32Array {
  const { vertices, transactions, offsets, targets, kinds } = graph;
  const from = new Int32Array(2 * vertices + 1);
  const edges = offsets[vertices] as number;
  const to = new Int32Array(2 * edges);
  let count = 0;
  for (let state = 0; state < 2 * vertices; state++) {
    if ((state & DEADLINE_CHECK_MASK) === 0) pulse();
    from[state] = count;
    const vertex = state >> 1;
    const half = vertex >= transactions;
    const end = offsets[vertex + 1] as number;
    for (let edge = offsets[vertex] as number; edge < end; edge++) {
      const kind = kinds[edge] as number;
      if (!isKindInMask(kind, mask)) continue;
      const anti = (kind & RW) === 0 ? 0 : 1;
      if (anti === 1 && (state & 1) === 1 && !half) continue;
      to[count++] = 2 * (targets[edge] as number) + anti;
    }
  }
  from[2 * vertices] = count;
  return tarjan(2 * vertices, from, to, undefined, pulse);
}

/** Tarjan's algorithm (1972) with an explicit stack, because a component can be as large as the history. */
function tarjan(
  vertices: number,
  offsets: Int32Array,
  targets: Int32Array,
  follows: ((edge: number) => boolean) | undefined,
  pulse: DeadlineCheck,
): Int32Array {
  const component = new Int32Array(vertices).fill(-1);
  const order = new Int32Array(vertices);
  const low = new Int32Array(vertices);
  const next = offsets.slice(0, vertices);
  const open = new Int32Array(vertices);
  const calls = new Int32Array(vertices);
  let visited = 0;
  let steps = 0;
  let opened = 0;
  let found = 0;
  for (let root = 0; root < vertices; root++) {
    if (order[root] !== 0) continue;
    let depth = 0;
    calls[0] = root;
    order[root] = low[root] = ++visited;
    open[opened++] = root;
    while (depth >= 0) {
      if ((++steps & DEADLINE_CHECK_MASK) === 0) pulse();
      const vertex = calls[depth] as number;
      const end = offsets[vertex + 1] as number;
      let edge = next[vertex] as number;
      let lowest = low[vertex] as number;
      let deeper = -1;
      for (; edge < end; edge++) {
        if (follows && !follows(edge)) continue;
        const target = targets[edge] as number;
        const seen = order[target] as number;
        if (seen === 0) {
          deeper = target;
          edge++;
          break;
        }
        if (seen < lowest && component[target] === -1) lowest = seen;
      }
      next[vertex] = edge;
      low[vertex] = lowest;
      if (deeper >= 0) {
        order[deeper] = low[deeper] = ++visited;
        open[opened++] = deeper;
        calls[++depth] = deeper;
        continue;
      }
      if (lowest === order[vertex]) {
        let member: number;
        do {
          member = open[--opened] as number;
          component[member] = found;
        } while (member !== vertex);
        found++;
      }
      depth--;
      if (depth >= 0) {
        const caller = calls[depth] as number;
        if (lowest < (low[caller] as number)) low[caller] = lowest;
      }
    }
  }
  return component;
}
