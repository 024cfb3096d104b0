import { getOrAdd } from '../../../../core/kernel/maps.js';
import {
  DEADLINE_CHECK_MASK,
  type Deadline,
  type DeadlineCheck,
} from '../../../linearizability-checker/budget/deadline.js';
import { OutOfBudget, unlessOutOfBudget } from '../../../linearizability-checker/budget/out-of-budget.js';
import { components } from '../cycles/components.js';
import { type Graph, GraphBuilder, isKindInMask, RW, WW } from '../dependencies/graph.js';
import { Reachability } from './reachability.js';
import type { UnorderedPair, WriteWithReaders } from './unordered-writes.js';

/** What an order of the transactions must respect. */
export interface OrderRules {
  /** Kinds of edges that the order must respect. */
  readonly mask: number;
  /** Whether cycles with two adjacent anti-dependencies are allowed, as in snapshot isolation. */
  readonly adjacent: 'allowed' | 'excluded';
}

/** A minimal set of transactions for which no order of the writes explains all reads. */
export interface Contradiction {
  readonly transactions: readonly number[];
  readonly polygraph: Polygraph;
}

export interface SearchResult {
  readonly contradictions: readonly Contradiction[];
  /** False if a part was too large or time ran out. */
  readonly complete: boolean;
}

/** Largest part that is searched, in vertices. Memory grows with the square of this number. */
const MAX_VERTICES = 4000;
/**
 * Largest part in which all combinations are tried. In larger parts, only the first alternative of each choice is
 * tried.
 */
const MAX_VERTICES_FOR_SEARCH = 1000;
/** Maximum number of alternatives that a search tries. */
const MAX_TRIALS = 5000;
/** Maximum number of steps of a search. They take about a second. */
const MAX_STEPS = 1_000_000;

/**
 * Searches for an order of the unordered writes that leaves the dependency graph without a cycle (Papadimitriou, JACM
 * 1979: a polygraph is acyclic if such an order exists). Elle does not do this. The graph is split into parts such that
 * no cycle can span two of them. Most parts are small, and each is searched separately.
 */
export function searchOrders(
  graph: Graph,
  orders: readonly UnorderedPair[],
  rules: OrderRules,
  deadline: Deadline,
): SearchResult {
  const contradictions: Contradiction[] = [];
  let complete = true;
  for (const part of parts(graph, orders, rules, deadline.pulse)) {
    if (deadline.passed()) return { contradictions, complete: false };
    const found = part.vertices.length > MAX_VERTICES ? undefined : hasOrder(part, rules, deadline);
    if (found === undefined) complete = false;
    if (found === false) contradictions.push(minimize(part, graph, rules, deadline));
  }
  return { contradictions, complete };
}

interface Edge {
  readonly from: number;
  readonly to: number;
  readonly anti: boolean;
}

interface Part {
  readonly vertices: readonly number[];
  readonly edges: readonly Edge[];
  readonly orders: readonly UnorderedPair[];
}

/** The edges that follow if `writes[first]` precedes the other write. Its readers then precede the other write too. */
function consequences({ writes }: UnorderedPair, first: 0 | 1): Edge[] {
  const { writer, readers } = writes[first];
  const to = writes[1 - first]?.writer as number;
  const edges = [{ from: writer, to, anti: false }];
  for (let index = 0; index < readers.length; index++) {
    const from = readers[index] as number;
    if (from !== to && from !== writer) edges.push({ from, to, anti: true });
  }
  return edges;
}

/**
 * Splits the problem into independent parts: the strongly connected components of the graph, after adding the edges for
 * both orders of every pair.
 */
function parts(graph: Graph, orders: readonly UnorderedPair[], { mask }: OrderRules, pulse: DeadlineCheck): Part[] {
  const possible = new GraphBuilder(graph.vertices, graph.targets.length + 4 * orders.length);
  for (let vertex = 0; vertex < graph.vertices; vertex++) {
    if ((vertex & DEADLINE_CHECK_MASK) === 0) pulse();
    for (let edge = graph.offsets[vertex] as number; edge < (graph.offsets[vertex + 1] as number); edge++) {
      if (isKindInMask(graph.kinds[edge] as number, mask)) possible.add(vertex, graph.targets[edge] as number, WW);
    }
  }
  for (const order of orders) {
    for (const first of [0, 1] as const) {
      for (const { from, to } of consequences(order, first)) possible.add(from, to, WW);
    }
  }
  const component = components(possible.build(pulse), WW, pulse);
  const found = new Map<number, { vertices: number[]; edges: Edge[]; orders: UnorderedPair[] }>();
  for (const order of orders) {
    const of = component[order.writes[0].writer] as number;
    const part = getOrAdd(found, of, () => ({ vertices: [], edges: [], orders: [] }));
    part.orders.push(order);
  }
  for (let vertex = 0; vertex < graph.vertices; vertex++) {
    const part = found.get(component[vertex] as number);
    if (!part) continue;
    part.vertices.push(vertex);
    if (part.vertices.length <= MAX_VERTICES) part.edges.push(...edgesWithin(graph, vertex, component, mask));
  }
  // Drop parts that are just two writers without an edge between them: either order works.
  return [...found.values()].filter(({ vertices, edges }) => vertices.length > 2 || edges.length > 0);
}

/** The edges from a vertex within its component. Edges through a hub are replaced by direct ones. */
function edgesWithin(graph: Graph, from: number, component: Int32Array, mask: number): Edge[] {
  const { offsets, targets, kinds, transactions } = graph;
  const isHub = (vertex: number, kind: number) => vertex >= transactions && (kind & RW) !== 0;
  const edges: Edge[] = [];
  const follow = (vertex: number, visit: (to: number, kind: number) => void) => {
    for (let edge = offsets[vertex] as number; edge < (offsets[vertex + 1] as number); edge++) {
      const to = targets[edge] as number;
      const kind = kinds[edge] as number;
      if (isKindInMask(kind, mask) && component[to] === component[from]) visit(to, kind);
    }
  };
  follow(from, (to, kind) => {
    if (isHub(from, kind)) return;
    const anti = (kind & RW) !== 0;
    if (!isHub(to, kind)) edges.push({ from, to, anti });
    else follow(to, (beyond) => beyond !== from && edges.push({ from, to: beyond, anti }));
  });
  return edges;
}

/** An edge between two nodes of a {@link Polygraph}. */
export type PolygraphEdge = readonly [from: number, to: number];

/** Two writes whose order is unknown. */
export interface WriteOrderChoice {
  readonly order: UnorderedPair;
  /** The links that follow if the first write came first, and those that follow if the second did. */
  readonly alternatives: readonly [readonly PolygraphEdge[], readonly PolygraphEdge[]];
}

/** Links and choices. An order of the writes takes one alternative of each choice, without closing a cycle. */
export interface Polygraph {
  readonly size: number;
  readonly links: readonly PolygraphEdge[];
  readonly choices: readonly WriteOrderChoice[];
  readonly vertexOf: (node: number) => number;
}

/**
 * Builds a part's polygraph. If cycles with adjacent anti-dependencies are allowed, each vertex becomes two nodes:
 * anti-dependencies lead into the second node, and no anti-dependency leaves it. Every cycle that remains is then a
 * forbidden one.
 */
function polygraphOf({ vertices, edges, orders }: Part, { adjacent }: OrderRules): Polygraph {
  const nodes = new Map(vertices.map((vertex, node) => [vertex, node]));
  const isDoubled = adjacent === 'allowed';
  const links = ({ from, to, anti }: Edge): PolygraphEdge[] => {
    const [source, target] = [nodes.get(from) as number, nodes.get(to) as number];
    if (!isDoubled) return [[source, target]];
    if (anti) return [[2 * source, 2 * target + 1]];
    return [
      [2 * source, 2 * target],
      [2 * source + 1, 2 * target],
    ];
  };
  const alternative = (order: UnorderedPair, first: 0 | 1) => consequences(order, first).flatMap(links);
  return {
    size: (isDoubled ? 2 : 1) * vertices.length,
    links: edges.flatMap(links),
    choices: orders.map((order) => ({ order, alternatives: [alternative(order, 0), alternative(order, 1)] })),
    vertexOf: (node) => vertices[isDoubled ? node >> 1 : node] as number,
  };
}

/** Whether the part has an order. Undefined if that takes too long to find out. */
function hasOrder(part: Part, rules: OrderRules, deadline: Deadline): boolean | undefined {
  let left = MAX_STEPS;
  const pulse = () => {
    if (--left < 0) throw new OutOfBudget('time');
    if ((left & DEADLINE_CHECK_MASK) === 0) deadline.pulse();
  };
  return unlessOutOfBudget(() => isPossible(polygraphOf(part, rules), pulse));
}

/** Whether the polygraph is acyclic. Undefined if that takes too long to find out. */
function isPossible({ size, links, choices }: Polygraph, pulse: DeadlineCheck): boolean | undefined {
  const known = Reachability.of(size, links, pulse);
  if (known === undefined) return false;
  const open = propagate(known, choices, pulse);
  if (open === undefined) return false;
  // First try the first alternative of every choice, without backtracking. This usually works, because it puts the
  // writes in the order of their invocation.
  if (open.length === 0 || isPossibleAtOnce(size > MAX_VERTICES_FOR_SEARCH ? known : known.copy(), open, pulse))
    return true;
  if (size > MAX_VERTICES_FOR_SEARCH) return undefined;
  let trials = 0;
  const search = (reached: Reachability, waiting: readonly WriteOrderChoice[]): boolean => {
    const [next, ...rest] = waiting;
    if (!next) return true;
    return next.alternatives.some((alternative) => {
      if (++trials > MAX_TRIALS) return false;
      const tried = reached.copy();
      const left = take(tried, alternative) ? propagate(tried, rest, pulse) : undefined;
      return left !== undefined && search(tried, left);
    });
  };
  return search(known, open) || (trials > MAX_TRIALS ? undefined : false);
}

function isPossibleAtOnce(reached: Reachability, open: readonly WriteOrderChoice[], pulse: DeadlineCheck): boolean {
  let waiting: readonly WriteOrderChoice[] | undefined = open;
  while (waiting !== undefined && waiting.length > 0) {
    const [next, ...rest]: readonly WriteOrderChoice[] = waiting;
    waiting = take(reached, next?.alternatives[0] ?? []) ? propagate(reached, rest, pulse) : undefined;
  }
  return waiting !== undefined;
}

/** Adds the links. @returns false if that closes a cycle */
function take(reached: Reachability, alternative: readonly PolygraphEdge[]): boolean {
  return alternative.every(([from, to]) => reached.link(from, to));
}

/**
 * Takes every alternative that is forced because the other one would close a cycle, until nothing changes.
 *
 * @returns the choices that are still open, or undefined if one has no alternative left
 */
function propagate(
  reached: Reachability,
  choices: readonly WriteOrderChoice[],
  pulse: DeadlineCheck,
): readonly WriteOrderChoice[] | undefined {
  const fits = (alternative: readonly PolygraphEdge[]) => alternative.every(([from, to]) => !reached.reaches(to, from));
  let waiting = choices;
  for (let before = -1; before !== waiting.length; ) {
    before = waiting.length;
    const undecided: WriteOrderChoice[] = [];
    for (const choice of waiting) {
      pulse();
      const [first, second] = choice.alternatives;
      const [one, other] = [fits(first), fits(second)];
      if (one && other) undecided.push(choice);
      else if (!(one || other) || !take(reached, one ? first : second)) return undefined;
    }
    waiting = undecided;
  }
  return waiting;
}

/**
 * Shrinks a contradiction: removes ever smaller groups of transactions as long as the rest still has no valid order.
 */
function minimize(part: Part, graph: Graph, rules: OrderRules, deadline: Deadline): Contradiction {
  let left = part;
  const transactions = ({ vertices }: Part) => vertices.filter((vertex) => vertex < graph.transactions);
  for (let size = part.vertices.length >> 1; size >= 1 && !deadline.passed(); size >>= 1) {
    for (let from = 0; from < transactions(left).length && !deadline.passed(); ) {
      const fewer = without(left, new Set(transactions(left).slice(from, from + size)));
      if (hasOrder(fewer, rules, deadline) === false) left = fewer;
      else from += size;
    }
  }
  return { transactions: transactions(left), polygraph: polygraphOf(left, rules) };
}

function without({ vertices, edges, orders }: Part, out: ReadonlySet<number>): Part {
  const rest = (write: WriteWithReaders) => ({
    ...write,
    readers: Array.from(write.readers).filter((each) => !out.has(each)),
  });
  return {
    vertices: vertices.filter((vertex) => !out.has(vertex)),
    edges: edges.filter(({ from, to }) => !out.has(from) && !out.has(to)),
    orders: orders
      .filter(({ writes }) => writes.every(({ writer }) => !out.has(writer)))
      .map(({ key, writes: [one, other] }) => ({ key, writes: [rest(one), rest(other)] })),
  };
}
