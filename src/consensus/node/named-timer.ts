import type { Micros } from '../../core/kernel/units.js';
import type { Clock, TimerHandle } from '../../core/ports/clock.js';

/**
 * How often a timer may be set with no delay at one instant. An endless loop of such timers would stop virtual time,
 * and the run would never end.
 */
const MOST_IMMEDIATE = 100_000;

/**
 * A timer that is restarted far more often than it fires, such as an election timer. A restart only moves the deadline.
 * If the clock's timer then fires too early, it is set again for the remaining time.
 */
export class NamedTimer {
  private deadlineUs: Micros | undefined;
  private armed: { readonly handle: TimerHandle; readonly atUs: Micros } | undefined;
  /** How often the timer has been set with no delay at the instant `atUs`. */
  private immediate = { atUs: -1, times: 0 };

  constructor(
    private readonly clock: Clock,
    private readonly fire: () => void,
  ) {}

  /** @throws Error if the timer fires again and again while no time passes */
  set(afterUs: Micros): void {
    if (afterUs < 1) this.countImmediate();
    const deadlineUs = this.clock.nowUs() + afterUs;
    this.deadlineUs = deadlineUs;
    if (this.armed) {
      if (this.armed.atUs <= deadlineUs) return;
      this.clock.clearTimer(this.armed.handle);
    }
    this.arm(deadlineUs, afterUs);
  }

  clear(): void {
    this.deadlineUs = undefined;
    if (!this.armed) return;
    this.clock.clearTimer(this.armed.handle);
    this.armed = undefined;
  }

  private countImmediate(): void {
    const atUs = this.clock.nowUs();
    if (this.immediate.atUs !== atUs) this.immediate = { atUs, times: 0 };
    if (++this.immediate.times <= MOST_IMMEDIATE) return;
    throw new Error(`it set a timer without a delay ${MOST_IMMEDIATE} times at one moment, so no time could pass`);
  }

  private arm(atUs: Micros, afterUs: Micros): void {
    this.armed = { handle: this.clock.setTimer(afterUs, this.expired), atUs };
  }

  private readonly expired = (): void => {
    this.armed = undefined;
    if (this.deadlineUs === undefined) return;
    const remainingUs = this.deadlineUs - this.clock.nowUs();
    if (remainingUs > 0) {
      this.arm(this.deadlineUs, remainingUs);
      return;
    }
    this.deadlineUs = undefined;
    this.fire();
  };
}
