import { countEpisodes, type RunOptions, type RunRecord } from '../../results/store/run-record.js';
import { unknownReasonOf } from '../../results/verdict/unknown-reason.js';
import { LONGER_CHECK, type RunLimits } from '../../run/context/run-limiter.js';
import type { TimeBudget } from './time-budget.js';

// When a campaign performs a run more than once:
//
// - A run that is kept is performed again into its folder, which also confirms its failure (`tryRun`). A search
//   that goes on after a failure writes a costly run to its folder at once instead: `isTooCostlyToRepeat`.
// - A run that was ended early on a suspicion is performed in full: `limitsForFullRepeat`.
// - A run with an undecided check of safety is performed with more time for its checks: `limitsForLongerCheck`.
// - A few runs of guests are compared with a second execution: `DeterminismSampler`.
// - A failure of guests that was not confirmed is compared when it is shrunk: `isRepeatIdentical`.
//
// The time of all these counts as `repeats`.

/** The first run of guests is checked for determinism, and then every nth. */
const EVERY = 20;

/** The share of the budget for all checks, and of that for one. A check that runs out of time compares what it has. */
const SHARES = { ofBudget: 0.08, forOne: 0.5 } as const;

/** However short the budget is, the first check has the time to start a small program. */
const LEAST_MS = 1500;

/** The share of the budget from which a run is costly. */
const COSTLY_SHARE = 1 / 200;

/** Whether it is cheaper to write the events of each such run than to repeat those that fail. */
export function isTooCostlyToRepeat(options: RunOptions, budget: TimeBudget): boolean {
  return countEpisodes(options) > 0 || (budget.usualMs(options.backend) ?? 0) > COSTLY_SHARE * budget.limitMs;
}

/** Decides which runs of guests are checked for determinism. A guest is a user's program, so it may lack that. */
export class DeterminismSampler {
  private runs = 0;
  private readonly allMs: number;
  private takenMs = 0;

  constructor({ limitMs }: TimeBudget) {
    this.allMs = Math.max(LEAST_MS, SHARES.ofBudget * limitMs);
  }

  /** The real time for the second execution of the next run. Undefined if it gets none. */
  take(): number | undefined {
    if (++this.runs !== 1 && this.runs % EVERY !== 0) return undefined;
    if (this.allMs === Number.POSITIVE_INFINITY) return this.allMs;
    const forMs = Math.min(this.allMs - this.takenMs, Math.max(LEAST_MS, SHARES.forOne * this.allMs));
    if (forMs < LEAST_MS / 2) return undefined;
    this.takenMs += forMs;
    return forMs;
  }

  /** Whether the last {@link take} was the first. That check would be much of a short campaign, so it compares a prefix. */
  get isFirst(): boolean {
    return this.runs === 1;
  }

  /** Gives back the time that a check has not needed. */
  settle(forMs: number, tookMs: number): void {
    if (Number.isFinite(forMs)) this.takenMs += tookMs - forMs;
  }
}

/** The limits with which a run that ended early without a violation is performed again. Undefined if its result stands. */
export function limitsForFullRepeat({ cutOff, verdict }: RunRecord, limits: RunLimits): RunLimits | undefined {
  if (verdict === 'invalid') return undefined;
  // The rest of the run may confirm the suspected violation.
  if (cutOff?.reason === 'violation') return { ...limits, endsAtViolation: false };
  // The run has outlasted `patienceMs`, so its cluster may be stuck.
  const wasImpatient = cutOff?.reason === 'time' && limits.patienceMs !== undefined && (limits.leftMs?.() ?? 1) > 0;
  return wasImpatient ? { ...limits, patienceMs: undefined } : undefined;
}

/** The limits with which a run is performed again because its safety is undecided. Undefined if its result stands. */
export function limitsForLongerCheck(record: RunRecord, limits: RunLimits): RunLimits | undefined {
  if (limits.checkBudgetFactor !== undefined || (limits.leftMs?.() ?? 1) <= 0) return undefined;
  return unknownReasonOf(record)?.isSafety ? { ...limits, checkBudgetFactor: LONGER_CHECK } : undefined;
}
