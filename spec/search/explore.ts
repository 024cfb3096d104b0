import type { Addressed, Specification } from '../specification.js';
import { Explorer } from './explorer.js';
import { type Findings, verdictOfSearch } from './findings.js';
import { VisitedStates } from './visited-states.js';

export interface ExploreOptions {
  /** Whether states that differ only in the names of nodes count as one. Default false. */
  readonly symmetry?: boolean;
  /** Approximate number of distinct states at which the exploration ends. Default: no limit. */
  readonly maxStates?: number;
  /** Called regularly with the current counts. Returning `false` ends the exploration. */
  readonly onProgress?: (progress: ExploreProgress) => boolean | undefined;
}

export interface ExploreProgress {
  readonly depth: number;
  readonly distinct: number;
  readonly generated: number;
  /** Number of states that were found but not expanded yet. */
  readonly open: number;
}

const FIRST_CAPACITY = 1 << 16;
/** Number of states to expand between two checks of the limits. */
const SLICE = 10_000;

/**
 * Explores all reachable states of a bounded model, breadth first, so that a counterexample has the least possible
 * number of steps.
 *
 * Visited states are stored as fingerprints of 63 bits. If two states have the same one, the second is not explored:
 * `collisionProbability` says how likely that is.
 */
export function explore<Node, Message extends Addressed, Shared>(
  specification: Specification<Node, Message, Shared>,
  options: ExploreOptions = {},
): Findings {
  const slices = exploreInSlices(specification, options);
  let slice = slices.next(false);
  while (!slice.done) slice = slices.next(options.onProgress?.(slice.value) === false);
  return slice.value;
}

/**
 * A generator version of {@link explore}, which yields its progress regularly. Call `next(true)` to end the exploration
 * early.
 */
export function* exploreInSlices<Node, Message extends Addressed, Shared>(
  specification: Specification<Node, Message, Shared>,
  { symmetry = false, maxStates = Number.POSITIVE_INFINITY }: ExploreOptions,
): Generator<ExploreProgress, Findings, boolean> {
  const explorer = new Explorer(specification, { symmetry }, VisitedStates.for(FIRST_CAPACITY, allocate));
  let depth = 1;
  explorer.begin();
  while (explorer.open > 0 && explorer.violated === undefined) {
    const { distinct, visited } = explorer;
    if (distinct >= maxStates) break;
    if (distinct >= visited.capacity) explorer.visited = visited.larger(allocate);
    explorer.expand(SLICE, Math.min(explorer.visited.capacity, maxStates) - distinct);
    if (explorer.open === 0 && explorer.violated === undefined) {
      explorer.nextLevel();
      if (explorer.open > 0) depth++;
    }
    const { distinct: now, generated, open, found } = explorer;
    if (yield { depth, distinct: now, generated, open: open + found }) break;
  }
  const { distinct, generated, violated } = explorer;
  return {
    ...verdictOfSearch(violated !== undefined, explorer.open === 0, distinct),
    distinct,
    generated,
    depth: violated?.from ? depth + 1 : depth,
    coverage: explorer.coverage.byAction(),
    ...(violated && { violation: explorer.counterexample(violated) }),
  };
}

function allocate(bytes: number): ArrayBuffer {
  return new ArrayBuffer(bytes);
}
