import { invariant } from '../../../core/kernel/errors.js';
import type { Micros } from '../../../core/kernel/units.js';
import type { Clock } from '../../../core/ports/clock.js';

/** The machine's monotonic clock (CLOCK_MONOTONIC), which all processes and containers of a machine share. */
export function monotonicUs(): Micros {
  const [seconds, nanoseconds] = process.hrtime();
  return seconds * 1_000_000 + Math.floor(nanoseconds / 1000);
}

/** Node's timers overflow beyond this delay and fire at once, so longer timers are set in steps. */
const LONGEST_TIMEOUT_MS = 0x7fff_ffff;

interface Timer {
  dueUs: Micros;
  fire: () => void;
  timeout: NodeJS.Timeout | undefined;
}

/**
 * The machine's clock, with a rate that a fault can change. Local time never jumps; it only runs faster or slower from
 * then on. Pending timers keep their local due time.
 */
export class RealClock implements Clock {
  private readonly pending = new Set<Timer>();
  private rate = 1;
  /** Local time was `localOriginUs` when the machine's clock showed `originUs`. Since then it has run at `rate`. */
  private originUs = monotonicUs();
  private localOriginUs = this.originUs;

  nowUs(): Micros {
    // Exactly the machine's time unless the rate was ever changed.
    return Math.floor(this.localOriginUs + (monotonicUs() - this.originUs) * this.rate);
  }

  wallMs(): number {
    return Date.now();
  }

  setTimer(afterUs: Micros, fire: () => void): Timer {
    const timer: Timer = { dueUs: this.nowUs() + afterUs, fire, timeout: undefined };
    this.pending.add(timer);
    this.arm(timer);
    return timer;
  }

  clearTimer(handle: unknown): void {
    const timer = handle as Timer;
    clearTimeout(timer.timeout);
    this.pending.delete(timer);
  }

  getRate(): number {
    return this.rate;
  }

  /** @param rate local microseconds per real microsecond; must be positive */
  setRate(rate: number): void {
    invariant(Number.isFinite(rate) && rate > 0, () => `a clock cannot run at rate ${rate}`);
    this.localOriginUs = this.nowUs();
    this.originUs = monotonicUs();
    this.rate = rate;
    for (const timer of this.pending) {
      clearTimeout(timer.timeout);
      this.arm(timer);
    }
  }

  private arm(timer: Timer): void {
    const realMs = (timer.dueUs - this.nowUs()) / this.rate / 1000;
    timer.timeout = setTimeout(() => this.expire(timer), Math.min(Math.max(0, Math.ceil(realMs)), LONGEST_TIMEOUT_MS));
  }

  private expire(timer: Timer): void {
    // Set the timer again if it is not due yet: Node's timers follow another clock and may fire a little early.
    if (this.nowUs() < timer.dueUs) {
      this.arm(timer);
      return;
    }
    this.pending.delete(timer);
    timer.fire();
  }
}
