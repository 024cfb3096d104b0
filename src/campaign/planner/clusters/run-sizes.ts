import { clamp } from '../../../core/kernel/bounds.js';
import type { Calibration } from '../../../results/store/calibration.js';
import type { RunOptions } from '../../../results/store/run-record.js';
import type { RunCost } from '../../drawing/measure-guests.js';
import { formatMs, optionMsOf } from '../../drawing/option-space.js';
import { isSteady } from '../../drawing/steady-runs.js';
import type { TimeBudget } from '../../runs/time-budget.js';

/**
 * The share of the budget that one run of guests may take: `first` initially, and never more than `most`. In between,
 * it may take `ofSpent` of the time spent so far.
 */
const SHARES = { first: 1 / 40, most: 1 / 10, ofSpent: 1 / 10 } as const;

/** One second in which a node only answers status requests costs as much as this many operations. */
const IDLE_OPERATIONS = 3;

/** Lower bounds for a shortened run, below which it would test nothing. */
const LEAST = { ms: 2000, elections: 4, operations: 25, faultElections: 1.5 } as const;

/** The weight of the latest run in the estimate. */
const LATEST = 0.3;

export function costOf({ nodes, rate, timeLimitMs }: RunOptions, wallMs: number): RunCost {
  return { nodes, operations: (rate * timeLimitMs) / 1000, forMs: timeLimitMs, wallMs };
}

/**
 * Shortens runs of guests that would each use up much of the budget; the first runs are the shortest. If guests are
 * cheap relative to the budget, their runs stay as drawn, and so depend on the seed alone.
 */
export class RunShortener {
  private msPerWork: number | undefined;

  constructor(private readonly budget: TimeBudget) {}

  learn(cost: RunCost): void {
    const seen = cost.wallMs / Math.max(1, workOf(cost));
    const { msPerWork = seen } = this;
    this.msPerWork = msPerWork + LATEST * (seen - msPerWork);
  }

  fitted(run: RunOptions, timing: Calibration | undefined): RunOptions {
    const { budget, msPerWork = 0 } = this;
    const bounds = { from: SHARES.first * budget.limitMs, to: SHARES.most * budget.limitMs };
    const allowedMs = Math.min(clamp(bounds, SHARES.ofSpent * budget.spentMs()), budget.leftMs() / 2);
    const expectedMs = msPerWork * workOf(costOf(run, 0));
    if (expectedMs <= allowedMs || (isSteady(run) && expectedMs <= budget.leftMs() / 2)) return run;
    const electionMs = timing?.leaderless ? 0 : (timing?.electionMs ?? 0);
    const leastMs = Math.max(LEAST.ms, LEAST.elections * electionMs);
    const shorter = shortened(run, Math.max(leastMs, (run.timeLimitMs * allowedMs) / expectedMs), electionMs);
    // If even the shortest run costs too much, lower its rate.
    const share = Math.min(1, allowedMs / (msPerWork * workOf(costOf(shorter, 0))));
    return { ...shorter, rate: Math.ceil(Math.max(share * run.rate, (1000 * LEAST.operations) / shorter.timeLimitMs)) };
  }
}

/**
 * Shortens the run to at most `limitMs`, and scales its faults and gaps down so that the number of faults stays the
 * same. A fault that outlasted an election still does.
 */
export function shortened(run: RunOptions, limitMs: number, electionMs = Number.POSITIVE_INFINITY): RunOptions {
  const share = limitMs / run.timeLimitMs;
  if (share >= 1) return run;
  const scaled = (name: string, text: unknown, leastMs: number) => {
    const ms = optionMsOf(text);
    return !Number.isNaN(ms) && { [name]: formatMs(Math.max(share * ms, Math.min(ms, leastMs))) };
  };
  const nemeses = run.nemeses.map(({ options, ...nemesis }) => ({
    ...nemesis,
    options: {
      ...options,
      ...scaled('duration', options.duration, Math.max(1, LEAST.faultElections * electionMs)),
      ...scaled('interval', options.interval, 1),
    },
  }));
  return { ...run, nemeses, timeLimitMs: Math.round(limitMs) };
}

function workOf({ nodes, operations, forMs }: RunCost): number {
  return nodes * (operations + (IDLE_OPERATIONS * forMs) / 1000);
}
