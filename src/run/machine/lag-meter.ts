const TICK_MS = 50;

/**
 * Measures how late this thread's timers fire. That is how long a process that wakes up waits for a core, whether other runs,
 * other programs or the quota of a container are in its way.
 */
export class LagMeter {
  /** The latest, oldest first. */
  private readonly lagsMs: number[] = [];
  private timer: NodeJS.Timeout;

  /** @param windowMs over how much time the lag is averaged */
  constructor(private readonly windowMs: number) {
    this.timer = this.tick();
  }

  /** The mean lag. Time before the meter began counts as none. */
  meanMs(): number {
    return this.lagsMs.reduce((sum, lagMs) => sum + lagMs, 0) / (this.windowMs / TICK_MS);
  }

  /** The lag that three of four timers stay below. A single long task of this thread does not change it. */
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
