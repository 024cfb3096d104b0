import type { Random } from '../../../core/kernel/random.js';
import type { Calibration } from '../../../results/store/calibration.js';
import type { RunOptions } from '../../../results/store/run-record.js';
import type { Timing } from '../../../results/store/strategy-states.js';
import { RUN_DEFAULTS } from '../../../run/plan/defaults.js';
import { paceOf, WRITTEN_FOR_MS } from '../../calibration/pace.js';
import { type Bounds, between, type Spread, within } from './option-space.js';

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
  /** Options for the workloads that have them. Default: none. */
  readonly workloadOptions?: Readonly<Record<string, string>>;
  /** The time limit that a run wishes for, and the least that it gets after its operations were limited. */
  readonly runMs: Bounds & { readonly least: number };
  /** Share of the runs with a directed schedule. The others draw each nemesis and its options by themselves. */
  readonly directed: number;
  /** Share of the directed schedules without traitors in which one fault lasts long. */
  readonly outages: number;
  /** Share of the other directed schedules that aim crashes at disk steps. Default: none. */
  readonly crashes?: number;
  /** Share of the runs with a contested schedule, if the nodes have a leader. Default: none. */
  readonly contests?: number;
  /** Share of the runs with a schedule for rare states, or with very many elections. Default: none. */
  readonly rare?: number;
  /** Share of the runs whose faults are sequences on one node. Default: none. */
  readonly sequences?: number;
  /** Share of the directed schedules that get a slow network or slow disks besides. */
  readonly backgrounds: number;
  /** How many times as often as the others a directed schedule is drawn that disturbs messages between nodes. Default: 1. */
  readonly packetWeight?: number;
  /** Factor for faults that must last until an outage counts. */
  readonly outageFactor: number;
  /** Share of the runs with a fault that outlasts a time limit of the harness. Runs with shortened timeouts get none. */
  readonly longFaults: number;
  /** Operations a second. */
  readonly rates: Bounds;
  /** The rate of some sequences. Default: none goes beyond `rates`. */
  readonly highestRate?: number;
  /** Further options of every run. */
  readonly limits?: Pick<RunOptions, 'startTimeoutMs' | 'nodeClients'>;
  /** The most operations that the clients of a run invoke. */
  readonly mostOperations: number;
  readonly clients: Bounds;
  readonly operationTimeoutsMs: readonly number[];
  /** Longer than in other runs, because with some drawn timeouts a correct system recovers slowly. */
  readonly recoveryMs: number;
  readonly checkBudgetMs: number;
  /** @param electionMs the longest election of the system, if its adapter says so */
  tempo(random: Random, electionMs: () => number | undefined): Tempo;
}

/** Runs are cheap here, and many short ones find more than a few long ones. */
export const SIMULATED: Scale = {
  // Three nodes are the cheapest in which a majority can disagree. A single node sends no message, so its run is never evidence.
  sizes: [3, 3, 3, 3, 5, 5, 5, 4, 4, 2, 6, 7, 3],
  moreNodes: [0, 0, 0, 0, 0, 1, 2, 3],
  systemDurations: { shorter: 2, longer: 1 },
  workloadShare: 0.3,
  runMs: { least: 600, from: 1500, to: 12_000 },
  directed: 0.7,
  outages: 0.18,
  rare: 0.1,
  backgrounds: 0.3,
  outageFactor: 1,
  longFaults: 0.05,
  rates: { from: 12, to: 400 },
  mostOperations: 400,
  clients: { from: 2, to: 50 },
  // Clients that give up sooner would overload a system whose drawn options make it slow: it goes on with requests that nobody
  // waits for, and never catches up.
  operationTimeoutsMs: [2000, RUN_DEFAULTS.operationTimeoutMs],
  recoveryMs: 40_000,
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
  directed: SIMULATED.directed,
  outages: SIMULATED.outages,
  backgrounds: SIMULATED.backgrounds,
  outageFactor: 4,
  longFaults: 0.03,
  rates: { from: 25, to: RUN_DEFAULTS.rate },
  mostOperations: 3000,
  clients: { from: 3, to: RUN_DEFAULTS.concurrency },
  operationTimeoutsMs: [RUN_DEFAULTS.operationTimeoutMs],
  recoveryMs: SIMULATED.recoveryMs,
  checkBudgetMs: RUN_DEFAULTS.checkBudgetMs,
  tempo(random, electionMs) {
    const ms = electionMs() ?? between(random, { from: 1500, to: 8000 });
    return { system: 1, faults: Math.max(1, ms / 1000) };
  },
};

/** For a server that has been measured. Its options may be drawn, so it gets no less time than an unmeasured one. */
export function serverScale(calibration: Calibration): Scale {
  const { tempo, rate, highestRate, operationTimeoutMs, recoveryMs, startTimeoutMs, nodeClients } = paceOf(calibration);
  return {
    ...REAL,
    sequences: 0.4,
    rates: { from: Math.min(REAL.rates.from, rate), to: rate },
    highestRate,
    operationTimeoutsMs: [operationTimeoutMs],
    recoveryMs: Math.max(REAL.recoveryMs, recoveryMs),
    limits: { startTimeoutMs, nodeClients },
    tempo: (random) => ({ system: 1, faults: tempo * between(random, { from: 0.8, to: 1.4 }) }),
  };
}

/** Factors for faults. Those that are shorter end before a process has felt them. */
const TEMPOS: Bounds = { from: 0.3, to: 8 };

/** Suits the slow nodes that are common. Faster ones only get fewer faults than they could take. */
export const UNMEASURED: Timing = { electionMs: 2500, answerMs: 1000 };

/** For programs that mostly wait and say nothing about their timeouts. All times follow from what they were seen to do. */
export function waitingScale({ electionMs, answerMs, leaderless }: Timing): Scale {
  // Without a leader there is no election to outlast, but there may be retries.
  const tempo = within(TEMPOS, (leaderless ? UNMEASURED.electionMs : electionMs) / WRITTEN_FOR_MS);
  const timeoutMs = Math.round(within({ from: 1000, to: RUN_DEFAULTS.operationTimeoutMs }, 5 * answerMs));
  // Each operation takes computing time from the other runs, but each term needs some.
  const rate = within({ from: 15, to: 60 }, 40 / Math.sqrt(tempo));
  return {
    ...REAL,
    // Some bugs need a minority of two.
    sizes: [3, 3, 3, 3, 5, 5, 5, 5, 4],
    runMs: { least: 4000 + 3000 * tempo, from: 4000 + 4000 * tempo, to: Math.min(70_000, 8000 + 10_000 * tempo) },
    contests: leaderless ? 0 : 0.6,
    directed: 0.85,
    // Nobody has promised how soon such nodes serve under a fault.
    outages: 0,
    // Messages between processes take no time of their own, so nothing would ever overtake anything.
    backgrounds: 0.7,
    packetWeight: 3,
    outageFactor: Math.max(1, tempo / 2),
    longFaults: 0,
    // A key with hundreds of operations that timed out is beyond any checker. And on a retired key, a lost write stays visible.
    workloadOptions: { uses: '60' },
    // At the low end, leaders come and go without an entry of their own.
    rates: { from: Math.round(rate / 3), to: Math.round(2.5 * rate) },
    // Those that wait for a node which is cut off must leave enough for the others.
    clients: { from: 15, to: 40 },
    operationTimeoutsMs: [timeoutMs, timeoutMs, Math.round(within({ from: timeoutMs, to: 5000 }, 1000 * tempo))],
    // Only a cluster that is stuck takes this long, and only its run does.
    recoveryMs: 60_000,
    checkBudgetMs: 20_000,
    tempo: (random) => ({ system: 1, faults: tempo * between(random, { from: 0.8, to: 1.4 }) }),
  };
}

/** Below the lower end, restarts and the network would take as long as an election. */
const GUEST_TEMPOS: Bounds = { from: 0.2, to: 8 };

/**
 * For guests of the simulator. A run costs as much as it has messages, so each has about as many elections and operations,
 * however fast the nodes are.
 *
 * @param promisesService whether the system says how soon it serves under a fault
 */
export function guestScale({ electionMs, answerMs, leaderless }: Timing, promisesService: boolean): Scale {
  const tempo = within(GUEST_TEMPOS, (leaderless ? UNMEASURED.electionMs : electionMs) / WRITTEN_FOR_MS);
  const timeoutMs = Math.round(within({ from: 1000, to: 20_000 }, Math.max(5 * answerMs, 1000 * tempo)));
  return {
    ...SIMULATED,
    sizes: [3, 3, 3, 3, 3, 3, 5, 5, 4],
    runMs: { least: 5000 * tempo, from: 6000 * tempo, to: 14_000 * tempo },
    directed: 0.85,
    outages: promisesService ? 0.1 : 0,
    rare: 0,
    contests: leaderless ? 0 : 0.6,
    crashes: 0.45,
    // Many faults are over in a moment, or leave no majority. Under a background, clients are served while one is in force.
    backgrounds: 0.6,
    outageFactor: Math.max(1, tempo),
    longFaults: 0,
    workloadOptions: { uses: '60' },
    rates: { from: Math.ceil(12 / tempo), to: Math.ceil(45 / tempo) },
    mostOperations: 250,
    // Those that wait for a node which is cut off must leave enough for the others.
    clients: { from: 10, to: 30 },
    operationTimeoutsMs: [timeoutMs, 2 * timeoutMs],
    recoveryMs: Math.round(60_000 * Math.max(1, tempo / 2)),
    // The election that was measured is one of the faster ones.
    tempo: (random) => ({ system: 1, faults: tempo * between(random, { from: 0.9, to: 1.8 }) }),
  };
}
