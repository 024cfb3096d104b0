import { countScenarios, type RunOptions } from '../../results/store/run-record.js';
import type { Progress } from '../../run/record/progress.js';
import type { RunRequest } from '../runs/run-request.js';
import type { RunSummary } from '../runs/run-summary.js';

/** Each episode or scripted scenario of a run is a schedule. A run without any counts as one. */
type Unit = 'runs' | 'schedules';

/** Work that has not ended yet. It includes the runs in progress. */
export interface Work {
  readonly amount: number;
  readonly unit: Unit;
  /** See `Strategy.kindOf`. */
  readonly kind?: string;
}

/** How fast a campaign gets through runs of one kind. Times count from the start of the command. */
export class Pace {
  private readonly done: Record<Unit, number> = { runs: 0, schedules: 0 };
  /** For each run in progress, the share of its load that it has played. */
  private readonly running = new Map<RunRequest, number>();
  /** The time during which any run was in progress, up to `sinceMs`. So parallel runs make the pace faster. */
  private busyMs = 0;
  private sinceMs = 0;

  began(request: RunRequest, nowMs: number): void {
    this.advanceClock(nowMs);
    this.running.set(request, 0);
  }

  advanced(request: RunRequest, progress: Progress): void {
    const share = this.running.get(request);
    // A run that is repeated to check its determinism begins again.
    if (share !== undefined) this.running.set(request, Math.max(share, shareDone(progress)));
  }

  ended(request: RunRequest, run: RunSummary, nowMs: number): void {
    this.advanceClock(nowMs);
    const share = run.stoppedBy ? (this.running.get(request) ?? 0) : 1;
    this.running.delete(request);
    this.done.runs += share;
    // A run that ends by itself may have left episodes out.
    this.done.schedules += share * sizeOf((run.stoppedBy ? request : run).options, 'schedules');
  }

  /** The time until this work has ended. Undefined until the load of a run has begun. */
  timeFor({ amount, unit }: Work, nowMs: number): number | undefined {
    this.advanceClock(nowMs);
    const begun = [...this.running].reduce((sum, [{ options }, share]) => sum + share * sizeOf(options, unit), 0);
    const done = this.done[unit] + begun;
    return done > 0 ? (Math.max(0, amount - begun) * this.busyMs) / done : undefined;
  }

  private advanceClock(nowMs: number): void {
    if (this.running.size > 0) this.busyMs += nowMs - this.sinceMs;
    this.sinceMs = nowMs;
  }
}

function sizeOf(options: RunOptions, unit: Unit): number {
  return unit === 'runs' ? 1 : Math.max(1, countScenarios(options));
}

/** How much of its load a run has played, from 0 to 1. A step in progress counts half. */
function shareDone({ phase, steps, elapsedUs, totalUs }: Progress): number {
  if (steps && steps.of > 0) return Math.max(0, steps.begun - (phase === 'load' ? 0.5 : 0)) / steps.of;
  return totalUs > 0 ? Math.min(1, elapsedUs / totalUs) : 0;
}
