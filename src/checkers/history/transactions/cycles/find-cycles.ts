import { appendTo } from '../../../../core/kernel/maps.js';
import { DEADLINE_CHECK_MASK, type Deadline } from '../../../linearizability-checker/budget/deadline.js';
import { unlessOutOfBudget } from '../../../linearizability-checker/budget/out-of-budget.js';
import { type Graph, isKindInMask, PROCESS_EDGE, REALTIME_EDGE, RW, WR, WW } from '../dependencies/graph.js';
import { MAX_DESCRIBED } from '../findings.js';
import type { CycleKind } from '../isolation-levels.js';
import { components, nonadjacentComponents } from './components.js';
import { cyclicComponents, cyclicPart } from './cyclic-subgraph.js';
import { type CycleConstraint, type CycleEdge, ShortestCycleSearch, withSimplestEdges } from './shortest-cycle.js';

export interface Cycle {
  readonly kind: CycleKind;
  /** Steps from one transaction to the next, with the vertices of the whole graph. */
  readonly steps: readonly CycleEdge[];
}

export interface FoundCycles {
  readonly cycles: readonly Cycle[];
  /** Number of transactions on a cycle, or on a path between two cycles. */
  readonly entangled: number;
  /** False if time ran out before the search for every kind was complete. */
  readonly complete: boolean;
}

/**
 * The variants of the search. `extra`: the orders that it follows in addition to the dependencies. `required`: the kind
 * of edge that its cycles must contain.
 */
const VARIANTS = [
  { extra: 0, required: 0 },
  { extra: PROCESS_EDGE, required: PROCESS_EDGE },
  { extra: PROCESS_EDGE | REALTIME_EDGE, required: REALTIME_EDGE },
] as const;

/** Maximum number of edges per component from which a search starts. */
const STARTS = 64;

/**
 * Finds short cycles of each kind (Adya 1999, §4.2, §5.2.2; Kingsbury & Alvaro, VLDB 2020, §6.1). Strongly connected
 * components show in linear time whether there is a cycle. To describe it, the search starts from a limited number of
 * edges and takes the shortest cycle.
 */
export function findCycles(graph: Graph, deadline: Deadline): FoundCycles {
  const { pulse } = deadline;
  const all = WW | WR | RW | PROCESS_EDGE | REALTIME_EDGE;
  const part = cyclicPart(graph, components(graph, all, pulse), pulse);
  const found = new Map<string, Cycle>();
  if (part.graph.vertices === 0) return { cycles: [], entangled: 0, complete: true };
  const search = new CycleSearch(part.graph, deadline, (cycle) => {
    const steps = cycle.steps.map((step) => ({
      ...step,
      from: part.original[step.from] as number,
      to: part.original[step.to] as number,
    }));
    const members = steps.map(({ from }) => from).sort((left, right) => left - right);
    const name = `${cycle.kind} ${members.join()}`;
    if (!found.has(name)) found.set(name, { kind: cycle.kind, steps });
  });
  let complete = true;
  for (const { extra, required } of VARIANTS) {
    if (unlessOutOfBudget(() => search.variant(extra, required)) === undefined) complete = false;
  }
  const cycles = [...found.values()].sort((left, right) => left.steps.length - right.steps.length);
  return { cycles, entangled: part.graph.transactions, complete: complete && !deadline.passed() };
}

class CycleSearch {
  private readonly search: ShortestCycleSearch;
  private readonly sources: Int32Array;

  constructor(
    private readonly graph: Graph,
    private readonly deadline: Deadline,
    private readonly report: (cycle: Cycle) => void,
  ) {
    this.search = new ShortestCycleSearch(graph);
    this.sources = new Int32Array(graph.targets.length);
    for (let vertex = 0; vertex < graph.vertices; vertex++) {
      this.sources.fill(vertex, graph.offsets[vertex], graph.offsets[vertex + 1]);
    }
  }

  /** @throws OutOfBudget */
  variant(extra: number, required: number): true {
    const { pulse } = this.deadline;
    pulse();
    const { transactions } = this.graph;
    for (const [mask, starts] of [
      [WW | extra, required || WW],
      [WW | WR | extra, required || WR],
    ] as const) {
      const component = components(this.graph, mask, pulse);
      const cyclic = cyclicComponents(component, transactions);
      this.searchGroups({
        mask,
        rule: 'any',
        required,
        component,
        group: this.withinComponent(component, cyclic, starts),
      });
    }
    const mask = WW | WR | RW | extra;
    const component = components(this.graph, mask, pulse);
    const states = nonadjacentComponents(this.graph, mask, pulse);
    const cyclicStates = cyclicComponents(states, transactions, (state) => state >> 1);
    const along = (edge: number) => nonadjacentGroup(this.graph, this.sources, states, cyclicStates, edge);
    const single = this.searchGroups({
      mask,
      rule: 'single',
      required,
      component,
      group: (edge) => (this.has(edge, required || RW) ? along(edge) : -1),
    });
    this.searchGroups({
      mask,
      rule: 'nonadjacent',
      required,
      component,
      group: (edge) => {
        if (required ? !this.has(edge, required) : this.has(edge, RW)) return -1;
        const group = along(edge);
        return single.has(group) ? -1 : group;
      },
    });
    const cyclic = cyclicComponents(component, transactions);
    this.searchGroups({
      mask,
      rule: 'any',
      required,
      component,
      group: this.withinComponent(component, cyclic, required || RW),
    });
    return true;
  }

  private has(edge: number, kind: number): boolean {
    return ((this.graph.kinds[edge] as number) & kind) !== 0;
  }

  /** Groups the edges of this kind inside cyclic components by component. */
  private withinComponent(component: Int32Array, cyclic: Uint8Array, kind: number): (edge: number) => number {
    return (edge) => {
      if (!this.has(edge, kind)) return -1;
      const of = component[this.sources[edge] as number] as number;
      return cyclic[of] === 1 && component[this.graph.targets[edge] as number] === of ? of : -1;
    };
  }

  /** Searches from the edges of each group, small groups first. @returns the groups in which a cycle was found */
  private searchGroups({ mask, rule, required, component, group }: GroupSearch): Set<number> {
    const groups = new Map<number, number[]>();
    for (let edge = 0; edge < this.graph.targets.length; edge++) {
      if ((edge & DEADLINE_CHECK_MASK) === 0) this.deadline.pulse();
      if ((this.sources[edge] as number) >= this.graph.transactions) continue;
      if (!isKindInMask(this.graph.kinds[edge] as number, mask)) continue;
      const of = group(edge);
      if (of === -1) continue;
      appendTo(groups, of, edge);
    }
    const found = new Set<number>();
    const limit = this.search.work + 16 * this.graph.targets.length + 1_000_000;
    const smallFirst = [...groups].sort((left, right) => left[1].length - right[1].length);
    for (const [of, edges] of smallFirst) {
      if (found.size >= MAX_DESCRIBED) break;
      const best = new Map<CycleKind, Cycle>();
      for (const edge of spread(edges, STARTS)) {
        if ((best.size > 0 && this.search.work > limit) || this.search.work > 2 * limit) break;
        if (this.deadline.passed()) break;
        const steps = this.search.cycleThrough(this.sources[edge] as number, edge, mask, rule, component);
        if (!steps) continue;
        const simple = withSimplestEdges(this.graph, steps, mask);
        if (required !== 0 && !simple.some(({ kind }) => (kind & required) !== 0)) continue;
        const kind = kindOf(simple);
        const known = best.get(kind);
        if (!known || simple.length < known.steps.length) best.set(kind, { kind, steps: simple });
      }
      if (best.size > 0) found.add(of);
      for (const cycle of best.values()) this.report(cycle);
    }
    return found;
  }
}

interface GroupSearch {
  readonly mask: number;
  readonly rule: CycleConstraint;
  /** A kind of edge that the cycle must have. 0: none. */
  readonly required: number;
  readonly component: Int32Array;
  /** The group to which an edge belongs, or -1 if the search does not start from it. */
  readonly group: (edge: number) => number;
}

/** The component of {@link nonadjacentComponents} that contains this edge, or -1. */
function nonadjacentGroup(
  graph: Graph,
  sources: Int32Array,
  states: Int32Array,
  cyclic: Uint8Array,
  edge: number,
): number {
  const anti = ((graph.kinds[edge] as number) & RW) !== 0;
  const to = states[2 * (graph.targets[edge] as number) + (anti ? 1 : 0)] as number;
  const from = 2 * (sources[edge] as number);
  return cyclic[to] === 1 && (states[from] === to || (!anti && states[from + 1] === to)) ? to : -1;
}

/** At most `most` of the items, evenly spread. */
function spread(items: readonly number[], most: number): number[] {
  if (items.length <= most) return [...items];
  return Array.from({ length: most }, (_, index) => items[Math.floor((index * items.length) / most)] as number);
}

function kindOf(steps: readonly CycleEdge[]): CycleKind {
  const has = (kind: number) => steps.some((step) => (step.kind & kind) !== 0);
  const isAnti = ({ kind }: CycleEdge) => (kind & RW) !== 0;
  const anti = steps.filter(isAnti).length;
  const adjacent = steps.some((step, index) => isAnti(step) && isAnti(steps[(index + 1) % steps.length] as CycleEdge));
  const base = anti === 1 ? 'G-single' : anti > 1 ? (adjacent ? 'G2-item' : 'G-nonadjacent') : has(WR) ? 'G1c' : 'G0';
  return has(REALTIME_EDGE) ? `${base}-realtime` : has(PROCESS_EDGE) ? `${base}-process` : base;
}
