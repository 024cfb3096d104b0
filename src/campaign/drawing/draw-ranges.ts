import { type Bounds, clamp } from '../../core/kernel/bounds.js';
import type { Random } from '../../core/kernel/random.js';
import type { Calibration } from '../../results/store/calibration.js';
import type { RunOptions } from '../../results/store/run-record.js';
import { RUN_DEFAULTS } from '../../run/plan/defaults.js';
import { BASELINE_MS, serverLimitsOf } from '../calibration/server-limits.js';
import { drawLogUniform, type OptionSpread } from './option-space.js';

/** Factors for durations. */
interface Tempo {
  /** For the timeouts and intervals of the system. */
  readonly system: number;
  /** For schedules, which are written for an election timeout of 500 ms, and so for elections of up to a second. */
  readonly faults: number;
}

/** The ranges from which a hunt draws its runs on one kind of cluster. */
export interface DrawRanges {
  /** Cluster sizes. A size is repeated to make it more likely. */
  readonly sizes: readonly number[];
  /** Like `sizes`, for systems that need three nodes or more: the number of nodes above that minimum. */
  readonly moreNodes: readonly number[];
  /** Whether sizes are drawn. Default: if the system's options are. */
  readonly takesAnySize?: true;
  /** How far timeouts and intervals of a system go from their default. */
  readonly systemDurations: OptionSpread;
  /** Each run draws one of these shares of the system's options. The others keep their defaults. */
  readonly optionShares: readonly number[];
  /**
   * The share of the runs in which all of the system's numbers are tiny although no schedule asks for that, and in which
   * each heal waits until a bare majority has converged. In the other runs, faults follow each other at once.
   */
  readonly shares: Readonly<Record<'tinyLimits' | 'majorityFirst', number>>;
  /** Share of a workload's options that are drawn. */
  readonly workloadShare: number;
  /** Options for the workloads that have them. Default: none. */
  readonly workloadOptions?: Readonly<Record<string, string>>;
  /** The range of a run's time limit. The cap on operations may shorten a run, but not below `least`. */
  readonly runMs: Bounds & { readonly least: number };
  /** Stretches the faults that must last until an outage counts. */
  readonly outageFactor: number;
  /** Whether faults stretch with the timeouts that a run has drawn, because `tempo` suits only the measured ones. */
  readonly followsOptions?: true;
  /** Limits on the options of faults. Default: those of the schedule. */
  readonly longestDelayMs?: number;
  readonly jumpMs?: number;
  /** The delay of a sync while the disks of all nodes are slow. Default: that of the schedule. */
  readonly slowSyncMs?: readonly [from: number, to: number];
  /** Whether a run draws how power failures damage files. */
  readonly damagesFiles?: true;
  /** Operations a second. */
  readonly rates: Bounds;
  /** The rate for some runs of calibrated servers. Default: no run exceeds `rates`. */
  readonly highestRate?: number;
  /** Further options of every run. */
  readonly limits?: Pick<RunOptions, 'startTimeoutMs' | 'nodeClients'>;
  /** The maximum number of operations that the clients of a run invoke. */
  readonly mostOperations: number;
  readonly clients: Bounds;
  readonly operationTimeoutsMs: readonly number[];
  /** Clients wait for at least this many delays of a slow network. Default: 0. */
  readonly timeoutDelays?: number;
  /**
   * The time for recovery. It is longer than outside hunts, because with some drawn timeouts a correct system recovers
   * slowly.
   */
  readonly recoveryMs: number;
  readonly checkBudgetMs: number;
  /** For guests: how many times as long as {@link BASELINE_MS} their elections take. */
  readonly measuredTempo?: number;
  /** @param electionMs the longest election of the system, if its adapter says so */
  tempo(random: Random, electionMs: () => number | undefined): Tempo;
}

/** The scale for the simulator. Runs are cheap there, and many short ones find more than a few long ones. */
export const SIMULATOR_SCALE: DrawRanges = {
  // Mostly three nodes, the cheapest cluster in which a majority can disagree with the rest. Never one node: it sends
  // no message, so its run never has enough evidence.
  sizes: [3, 3, 3, 3, 5, 5, 5, 4, 4, 2, 6, 7, 3],
  moreNodes: [0, 0, 0, 0, 0, 1, 2, 3],
  systemDurations: { shorter: 2, longer: 1 },
  optionShares: [0, 0.3, 0.6, 0.9, 0.9],
  shares: { tinyLimits: 0.3, majorityFirst: 0.35 },
  workloadShare: 0.3,
  runMs: { least: 600, from: 1500, to: 12_000 },
  outageFactor: 1,
  rates: { from: 12, to: 400 },
  mostOperations: 400,
  clients: { from: 2, to: 50 },
  // Shorter timeouts would overload a system whose drawn options make it slow: it would keep processing abandoned
  // requests and never catch up.
  operationTimeoutsMs: [2000, RUN_DEFAULTS.operationTimeoutMs],
  recoveryMs: 40_000,
  checkBudgetMs: 5000,
  // Shorten the system's timeouts in most runs, down to a sixth. A simulated second then has up to six times as many
  // elections, and costs little more.
  tempo(random) {
    const factor = random.chance(0.4) ? 1 : 2 ** (-0.5 - 2.1 * random.float());
    return { system: factor, faults: factor };
  },
};

/**
 * The scale for real clusters. They take seconds to start, so runs are longer. Timeouts are never shorter and the load
 * never higher than the defaults, because a busy machine would then look like a bug.
 */
const REAL: DrawRanges = {
  sizes: [3, 3, 3, 5, 4],
  moreNodes: [0, 0, 0, 1],
  systemDurations: { shorter: 0, longer: 1 },
  optionShares: SIMULATOR_SCALE.optionShares,
  shares: SIMULATOR_SCALE.shares,
  // Do not vary workload options. Workloads for servers have options that are safe only in combination, such as how
  // long a client holds a lock and when the lock expires.
  workloadShare: 0,
  runMs: { least: 10_000, from: 10_000, to: 40_000 },
  outageFactor: 4,
  rates: { from: 25, to: RUN_DEFAULTS.rate },
  mostOperations: 3000,
  clients: { from: 3, to: RUN_DEFAULTS.concurrency },
  operationTimeoutsMs: [RUN_DEFAULTS.operationTimeoutMs],
  recoveryMs: SIMULATOR_SCALE.recoveryMs,
  checkBudgetMs: RUN_DEFAULTS.checkBudgetMs,
  tempo(random, electionMs) {
    const ms = electionMs() ?? drawLogUniform(random, { from: 1500, to: 8000 });
    return { system: 1, faults: Math.max(1, ms / 1000) };
  },
};

/**
 * The scale for a real server. Its options may be drawn, so once calibrated it gets at least as much time as before.
 */
export function serverRanges(calibration?: Calibration): DrawRanges {
  if (!calibration) return REAL;
  const { tempo, rate, highestRate, operationTimeoutMs, recoveryMs, startTimeoutMs, nodeClients } =
    serverLimitsOf(calibration);
  return {
    ...REAL,
    rates: { from: Math.min(REAL.rates.from, rate), to: rate },
    highestRate,
    operationTimeoutsMs: [operationTimeoutMs],
    recoveryMs: Math.max(REAL.recoveryMs, recoveryMs),
    limits: { startTimeoutMs, nodeClients },
    tempo: (random) => ({ system: 1, faults: tempo * drawLogUniform(random, { from: 0.8, to: 1.4 }) }),
  };
}

/** Bounds on the factor for fault durations. Shorter faults would end before a process notices them. */
const TEMPOS: Bounds = { from: 0.3, to: 8 };

/**
 * The timing assumed before a measurement. It suits slow nodes, which are common; faster ones merely get fewer faults
 * than they could take.
 */
const UNMEASURED = { electionMs: 2500, answerMs: 1000 } as const;

/** A leaderless system has no election to outlast, but it may have retries, so it gets the default election time. */
export function electionMsOf({ electionMs = UNMEASURED.electionMs, leaderless }: Calibration): number {
  return leaderless ? UNMEASURED.electionMs : electionMs;
}

/** What the scales of other people's programs have in common. */
const PROGRAMS = {
  takesAnySize: true,
  // Retire keys early: no checker can decide a key with hundreds of timed-out operations, and a lost write stays
  // visible on a retired key.
  workloadOptions: { uses: '60' },
  // The longest delay that the nemesis `packet` takes.
  longestDelayMs: 10_000,
  // A node that takes its timeouts from the wall clock stalls for as long as the clock jumps.
  jumpMs: 2000,
  // Forwarding and replicating a request take four delays.
  timeoutDelays: 6,
} as const;

/**
 * The scale for programs that mostly wait and do not declare their timeouts. All times are derived from their measured
 * timing.
 */
export function idleProgramScale(timing: Calibration = {}): DrawRanges {
  const { answerMs = UNMEASURED.answerMs } = timing;
  const tempo = clamp(TEMPOS, electionMsOf(timing) / BASELINE_MS);
  const timeoutMs = Math.round(clamp({ from: 1000, to: RUN_DEFAULTS.operationTimeoutMs }, 5 * answerMs));
  // A compromise: each operation takes CPU time from the other runs, but each term needs some operations.
  const rate = clamp({ from: 15, to: 60 }, 40 / Math.sqrt(tempo));
  return {
    ...REAL,
    ...PROGRAMS,
    // Five nodes are common, because some bugs need a minority of two.
    sizes: [3, 3, 3, 3, 5, 5, 5, 5, 4],
    runMs: { least: 4000 + 3000 * tempo, from: 4000 + 4000 * tempo, to: Math.min(70_000, 8000 + 10_000 * tempo) },
    outageFactor: Math.max(1, tempo / 2),
    // The lowest rate is so low that leaders come and go without appending an entry of their own.
    rates: { from: Math.round(rate / 3), to: Math.round(2.5 * rate) },
    // Enough clients that some are free for the other nodes while the rest wait for a node that is cut off.
    clients: { from: 15, to: 40 },
    operationTimeoutsMs: [timeoutMs, timeoutMs, Math.round(clamp({ from: timeoutMs, to: 5000 }, 1000 * tempo))],
    // Generous, because only a run whose cluster is stuck waits this long.
    recoveryMs: 60_000,
    checkBudgetMs: 20_000,
    tempo: (random) => ({ system: 1, faults: tempo * drawLogUniform(random, { from: 0.8, to: 1.4 }) }),
  };
}

/**
 * Bounds on the tempo of guests. Below the lower bound, a restart or a network delay would take as long as an election.
 */
const GUEST_TEMPOS: Bounds = { from: 0.2, to: 8 };

/** The same for servers with episodes. Their time costs little between faults, and some elections take ten seconds. */
export const SERVER_TEMPOS: Bounds = { from: 0.2, to: 24 };

/**
 * The scale for guests of the simulator. A run's cost grows with its messages, so each run gets about the same number
 * of elections and operations, however fast the nodes are.
 */
export function guestRanges(timing: Calibration = {}, tempos = GUEST_TEMPOS): DrawRanges {
  const { answerMs = UNMEASURED.answerMs, followersRefuse } = timing;
  // Refusals cost little and test nothing. The leader of three nodes then gets as many operations as it otherwise would.
  const load = followersRefuse ? 3 : 1;
  const tempo = clamp(tempos, electionMsOf(timing) / BASELINE_MS);
  const timeoutMs = Math.round(clamp({ from: 1000, to: 20_000 }, Math.max(5 * answerMs, 1000 * tempo)));
  return {
    ...SIMULATOR_SCALE,
    ...PROGRAMS,
    sizes: [3, 3, 3, 3, 3, 3, 5, 5, 4],
    // With only a hundred runs, few could otherwise reach a bug that needs two options.
    optionShares: [0.5, 1, 1, 1],
    runMs: { least: 5000 * tempo, from: 6000 * tempo, to: 14_000 * tempo },
    outageFactor: Math.max(1, tempo),
    followsOptions: true,
    // An fsync blocks a guest, and one vote may take eight. With the references' delays, no election would finish.
    slowSyncMs: [4, 16],
    damagesFiles: true,
    rates: { from: Math.ceil((12 * load) / tempo), to: Math.ceil((45 * load) / tempo) },
    mostOperations: 250 * load,
    // Enough clients that some are free for the other nodes while the rest wait for a node that is cut off.
    clients: { from: 10, to: 30 },
    operationTimeoutsMs: [timeoutMs, 2 * timeoutMs],
    recoveryMs: Math.round(60_000 * clamp({ from: 1, to: 4 }, tempo / 2)),
    measuredTempo: tempo,
    // Mostly stretch the faults, because the measured election is one of the faster ones.
    tempo: (random) => ({ system: 1, faults: tempo * drawLogUniform(random, { from: 0.9, to: 1.8 }) }),
  };
}

/** The scale for guests with episodes. Only the first episode can wish for the `shares`, so the others need more by chance. */
export function episodeRanges(timing?: Calibration): DrawRanges {
  return {
    ...guestRanges(timing, SERVER_TEMPOS),
    // A server has few runs, so each takes the size that has had the least of its share. Larger clusters cost up to
    // three times as much, and few bugs need one.
    sizes: [3, 5, 3, 7, 3, 4, 3, 5, 3, 3, 3, 3],
    moreNodes: [0, 2, 0, 4, 0, 1, 0, 2, 0, 0, 0, 0],
    shares: { tinyLimits: 0.75, majorityFirst: 0.2 },
  };
}
