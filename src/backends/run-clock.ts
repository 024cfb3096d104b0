import { RealClock } from '../consensus/node/ports/clock.js';
import type { Micros } from '../core/kernel/units.js';
import type { Clock, TimerHandle } from '../core/ports/clock.js';

/** The harness's clock: real time since the clock was created. Its timers never fire early. */
export class RunClock implements Clock {
  private readonly real = new RealClock();
  private readonly originUs = this.real.nowUs();

  nowUs(): Micros {
    return this.real.nowUs() - this.originUs;
  }

  wallMs(): number {
    return this.real.wallMs();
  }

  setTimer(afterUs: Micros, fire: () => void): TimerHandle {
    return this.real.setTimer(afterUs, fire);
  }

  clearTimer(handle: TimerHandle): void {
    this.real.clearTimer(handle);
  }
}
