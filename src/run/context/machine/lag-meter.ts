const TICK_MS = 50;

/**
 * Measures how late this thread's timers fire. That is how long a waking process waits for a core, whether because of
 * other runs, other programs or a container's CPU quota.
 */
export class LagMeter {
  /** The most recent lags, oldest first. */
  private readonly lagsMs: number[] = [];
  private timer: NodeJS.Timeout;

  /** @param windowMs over how much time lags are kept */
  constructor(private readonly windowMs: number) {
    this.timer = this.tick();
  }

  /** The 75th percentile of the lag. A single long task on this thread does not change it. */
  usualMs(): number {
    return this.lagsMs.toSorted((left, right) => left - right)[Math.floor(0.75 * this.lagsMs.length)] ?? 0;
  }

  stop(): void {
    clearTimeout(this.timer);
  }

  private tick(): NodeJS.Timeout {
    const dueMs = performance.now() + TICK_MS;
    return setTimeout(() => {
      if (this.lagsMs.push(Math.max(0, performance.now() - dueMs)) > this.windowMs / TICK_MS) this.lagsMs.shift();
      this.timer = this.tick();
    }, TICK_MS).unref();
  }
}
