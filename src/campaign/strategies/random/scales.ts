import type { Random } from '../../../kernel/random.js';
import { RUN_DEFAULTS } from '../../../run/defaults.js';
import { type Bounds, between, type Spread } from './option-space.js';

/** Factors for durations. */
interface Tempo {
  /** For the timeouts and intervals of the system. */
  readonly system: number;
  /** For directed schedules, which are written for elections of up to a second. */
  readonly faults: number;
}

/** The ranges from which a hunt draws its runs on one kind of backend. */
export interface Scale {
  /** Sizes of clusters, each as often as it is drawn. */
  readonly sizes: readonly number[];
  /** The same for systems that need several nodes: how many more than they need. */
  readonly moreNodes: readonly number[];
  /** How far timeouts and intervals of a system go from their default. */
  readonly systemDurations: Spread;
  /** Share of a workload's options that are drawn. */
  readonly workloadShare: number;
  /** The time limit that a run wishes for, and the least that it gets after its operations were limited. */
  readonly runMs: Bounds & { readonly least: number };
  /** Factor for faults that must last until an outage counts. */
  readonly outageFactor: number;
  /** Share of the runs with a fault that outlasts a time limit of the harness. Runs with shortened timeouts get none. */
  readonly longFaults: number;
  /** Operations a second. */
  readonly rates: Bounds;
  /** The most operations that the clients of a run invoke. */
  readonly mostOperations: number;
  readonly clients: Bounds;
  readonly operationTimeoutsMs: readonly number[];
  readonly checkBudgetMs: number;
  /** @param electionMs the longest election of the system, if its adapter says so */
  tempo(random: Random, electionMs: () => number | undefined): Tempo;
}

/** Runs are cheap here, and many short ones find more than a few long ones. */
export const SIMULATED: Scale = {
  // Three nodes are the cheapest in which a majority can disagree.
  sizes: [3, 3, 3, 3, 5, 5, 5, 4, 4, 2, 6, 7, 1],
  moreNodes: [0, 0, 0, 0, 0, 1, 2, 3],
  systemDurations: { shorter: 2, longer: 1 },
  workloadShare: 0.3,
  runMs: { least: 600, from: 1500, to: 12_000 },
  outageFactor: 1,
  longFaults: 0.05,
  rates: { from: 12, to: 400 },
  mostOperations: 400,
  clients: { from: 2, to: 50 },
  // Clients that give up sooner would overload a system whose drawn options make it slow: it goes on with requests that nobody
  // waits for, and never catches up.
  operationTimeoutsMs: [2000, RUN_DEFAULTS.operationTimeoutMs],
  checkBudgetMs: 5000,
  // With timeouts of a sixth, a second of a cluster has six times as many elections, and costs little more.
  tempo(random) {
    const factor = random.chance(0.4) ? 1 : 2 ** (-0.5 - 2.1 * random.float());
    return { system: factor, faults: factor };
  },
};

/**
 * A cluster takes seconds to start, so runs are longer. No timeout is shorter and no load higher than by default, because a busy
 * machine would then look like a bug.
 */
export const REAL: Scale = {
  sizes: [3, 3, 3, 5, 4],
  moreNodes: [0, 0, 0, 1],
  systemDurations: { shorter: 0, longer: 1 },
  // Workloads for servers have options that are safe only together, such as how long a lock is held and how long it lasts.
  workloadShare: 0,
  runMs: { least: 10_000, from: 10_000, to: 40_000 },
  outageFactor: 4,
  longFaults: 0.03,
  rates: { from: 25, to: RUN_DEFAULTS.rate },
  mostOperations: 3000,
  clients: { from: 3, to: RUN_DEFAULTS.concurrency },
  operationTimeoutsMs: [RUN_DEFAULTS.operationTimeoutMs],
  checkBudgetMs: RUN_DEFAULTS.checkBudgetMs,
  tempo(random, electionMs) {
    const ms = electionMs() ?? between(random, { from: 1500, to: 8000 });
    return { system: 1, faults: Math.max(1, ms / 1000) };
  },
};
