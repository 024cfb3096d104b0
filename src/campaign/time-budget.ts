import type { RunOptions } from '../results/store/run-record.js';

/** Decides whether there is time for another run. A run that has begun is never stopped. */
export class TimeBudget {
  private readonly startMs: number;
  /** The longest run so far on each backend, in real time. */
  private readonly longestMs = new Map<string, number>();

  constructor(
    private readonly limitMs: number,
    private readonly nowMs: () => number,
  ) {
    this.startMs = nowMs();
  }

  hasTime(forMs = 0): boolean {
    return this.nowMs() - this.startMs + forMs < this.limitMs;
  }

  /** Whether the run would end in time. Before the first run on a backend, the estimate is its time limit; in virtual time, nothing. */
  hasTimeFor({ backend, timeLimitMs }: RunOptions, isVirtual: boolean): boolean {
    return this.hasTime(this.longestMs.get(backend) ?? (isVirtual ? 0 : timeLimitMs));
  }

  took(backend: string, wallMs: number): void {
    this.longestMs.set(backend, Math.max(wallMs, this.longestMs.get(backend) ?? 0));
  }
}
