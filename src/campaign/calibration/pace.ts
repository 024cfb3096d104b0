import type { Calibration } from '../../results/store/calibration.js';
import { RUN_DEFAULTS } from '../../run/plan/defaults.js';
import { type Bounds, within } from '../strategies/hunt/option-space.js';

/** How long clients wait for a new leader if elections take 500 to 1000 ms, for which directed schedules are written. */
export const WRITTEN_FOR_MS = 700;

/** Assumed of servers without a leader, and of those that were not measured. */
const USUAL_ELECTION_MS = 2500;

/** A busy machine can make one election take long. Faults that must outlast an election also wait for its end. */
const TEMPOS: Bounds = { from: 1, to: 12 };

/** A server that takes 100 contended transactions a second may take 2,000 that do not conflict. */
const HIGHEST_RATES: Bounds = { from: 2000, to: 10_000 };

/** Three for updates and three for reads. */
const NODE_CLIENTS = 6;

/** The limits and rates of runs that suit a server. */
export interface Pace {
  /** Factor for the times of directed schedules. */
  readonly tempo: number;
  /** Half of what the server sustains, and no more than by default. */
  readonly rate: number;
  /** More than it sustained: other workloads may be lighter, and the machine less busy. Operations for which no client is free are dropped. */
  readonly highestRate: number;
  readonly operationTimeoutMs: number;
  readonly recoveryMs: number;
  readonly startTimeoutMs: number;
  readonly nodeClients: number;
}

export function paceOf(calibration: Calibration): Pace {
  const { startMs = 0, restartMs = 0, electionMs = USUAL_ELECTION_MS, answerMs = 0, rate } = calibration;
  // Never less than by default: clients that give up soon keep a server overloaded once the machine has been busy.
  const operationTimeoutMs = wholeSeconds(Math.max(RUN_DEFAULTS.operationTimeoutMs, 10 * answerMs));
  return {
    tempo: within(TEMPOS, electionMs / WRITTEN_FOR_MS),
    rate: Math.round(within({ from: 20, to: RUN_DEFAULTS.rate }, (rate ?? Number.POSITIVE_INFINITY) / 2)),
    highestRate: within(HIGHEST_RATES, 4 * (rate ?? 0)),
    operationTimeoutMs,
    recoveryMs: wholeSeconds(RUN_DEFAULTS.recoveryMs + 4 * electionMs + restartMs / 4 + operationTimeoutMs),
    startTimeoutMs: wholeSeconds(Math.max(60_000, 4 * startMs, 4 * restartMs)),
    nodeClients: NODE_CLIENTS,
  };
}

function wholeSeconds(ms: number): number {
  return 1000 * Math.ceil(ms / 1000);
}
