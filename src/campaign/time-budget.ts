import type { RunOptions } from '../store/run-record.js';

/** Decides whether there is time for another run. A run that has begun is never stopped. */
export class TimeBudget {
  private readonly startMs: number;
  /** The longest run so far on each backend, in real time. */
  private readonly longestMs = new Map<string, number>();

  constructor(
    readonly limitMs: number,
    private readonly nowMs: () => number,
  ) {
    this.startMs = nowMs();
  }

  /** Before the first run on a backend in real time, the estimate is its time limit; in the simulator, nothing. */
  hasTimeFor({ backend, timeLimitMs }: Pick<RunOptions, 'backend' | 'timeLimitMs'>): boolean {
    const expectedMs = this.longestMs.get(backend) ?? (backend === 'sim' ? 0 : timeLimitMs);
    return this.nowMs() - this.startMs + expectedMs < this.limitMs;
  }

  took(backend: string, wallMs: number): void {
    this.longestMs.set(backend, Math.max(wallMs, this.longestMs.get(backend) ?? 0));
  }
}
