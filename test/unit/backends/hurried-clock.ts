import type { Micros } from '../../../src/core/kernel/units.js';
import type { Clock } from '../../../src/core/ports/clock.js';

/**
 * A clock for code that sets one timer at a time. Each timer moves the time forward and fires in the next turn of the
 * event loop.
 */
export class HurriedClock implements Clock {
  private timeUs: Micros = 0;

  nowUs(): Micros {
    return this.timeUs;
  }

  wallMs(): number {
    return this.timeUs / 1000;
  }

  setTimer(afterUs: Micros, fire: () => void): NodeJS.Immediate {
    this.timeUs += afterUs;
    return setImmediate(fire);
  }

  clearTimer(handle: unknown): void {
    clearImmediate(handle as NodeJS.Immediate);
  }
}
