import { type Bounds, clamp } from '../../core/kernel/bounds.js';
import type { Calibration } from '../../results/store/calibration.js';
import { RUN_DEFAULTS } from '../../run/plan/defaults.js';

/**
 * The election time that directed schedules assume: how long clients wait for a new leader if elections take 500 to
 * 1000 ms.
 */
export const BASELINE_MS = 700;

/** The election time assumed for servers that have no leader or were not measured. */
const USUAL_ELECTION_MS = 2500;

/**
 * Bounds on {@link ServerLimits.tempo}. It comes from a single measured election, which a busy machine can make slow. The cap
 * does not shorten faults that must outlast an election, because those also wait for the election to end.
 */
const TEMPOS: Bounds = { from: 1, to: 12 };

/**
 * Bounds on {@link ServerLimits.highestRate}. The lower bound is high because a server that sustains only 100 contended
 * transactions a second may sustain 2,000 that do not conflict.
 */
const HIGHEST_RATES: Bounds = { from: 2000, to: 10_000 };

/** Clients per node: three for updates and three for reads. */
const NODE_CLIENTS = 6;

/** The limits and rates of runs that suit a server. */
export interface ServerLimits {
  /** The factor by which the times in directed schedules are stretched to match this server's election time. */
  readonly tempo: number;
  /** Half the rate that the server sustains, and at most the default rate. */
  readonly rate: number;
  /**
   * The rate of the fastest runs. It exceeds the measured rate, because other workloads may be lighter and the machine
   * less busy. Too high a rate is harmless: an operation is dropped if no client is free.
   */
  readonly highestRate: number;
  readonly operationTimeoutMs: number;
  readonly recoveryMs: number;
  readonly startTimeoutMs: number;
  readonly nodeClients: number;
}

export function serverLimitsOf(calibration: Calibration): ServerLimits {
  const { startMs = 0, restartMs = 0, electionMs = USUAL_ELECTION_MS, answerMs = 0, rate } = calibration;
  // Never go below the default timeout. After a busy moment on the machine, clients with short timeouts would keep the
  // server overloaded.
  const operationTimeoutMs = wholeSeconds(Math.max(RUN_DEFAULTS.operationTimeoutMs, 10 * answerMs));
  return {
    tempo: clamp(TEMPOS, electionMs / BASELINE_MS),
    rate: Math.round(clamp({ from: 20, to: RUN_DEFAULTS.rate }, (rate ?? Number.POSITIVE_INFINITY) / 2)),
    highestRate: clamp(HIGHEST_RATES, 4 * (rate ?? 0)),
    operationTimeoutMs,
    recoveryMs: wholeSeconds(RUN_DEFAULTS.recoveryMs + 4 * electionMs + restartMs / 4 + operationTimeoutMs),
    startTimeoutMs: wholeSeconds(Math.max(60_000, 4 * startMs, 4 * restartMs)),
    nodeClients: NODE_CLIENTS,
  };
}

function wholeSeconds(ms: number): number {
  return 1000 * Math.ceil(ms / 1000);
}
