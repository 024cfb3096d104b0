import type { Micros } from '../../core/kernel/units.js';
import type { Clock, TimerHandle } from '../../core/ports/clock.js';

/** A clock whose timers can all be ended, so that what waits for them neither goes on nor keeps the process alive. */
export class CancellableClock implements Clock {
  private readonly timers = new Set<TimerHandle>();
  private isStopped = false;

  constructor(private readonly clock: Clock) {}

  nowUs(): Micros {
    return this.clock.nowUs();
  }

  wallMs(): number {
    return this.clock.wallMs();
  }

  setTimer(afterUs: Micros, fire: () => void): TimerHandle {
    if (this.isStopped) return undefined;
    const timer = this.clock.setTimer(afterUs, () => {
      this.timers.delete(timer);
      fire();
    });
    this.timers.add(timer);
    return timer;
  }

  clearTimer(timer: TimerHandle): void {
    if (this.timers.delete(timer)) this.clock.clearTimer(timer);
  }

  /** No timer fires after this, not even a later one. */
  stop(): void {
    this.isStopped = true;
    for (const timer of this.timers) this.clearTimer(timer);
  }
}
