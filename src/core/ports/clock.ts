import type { Micros } from '../kernel/units.js';

export type TimerHandle = unknown;

/** Time as one process sees it. Faults may skew a node's clock, never the harness's. */
export interface Clock {
  /** Monotonic time in whole microseconds from a fixed origin. */
  nowUs(): Micros;
  /** Wall-clock time in milliseconds since 1970. It may jump; protocols must not rely on it. */
  wallMs(): number;
  /** Calls `fire` once, after `afterUs` of this clock's time. */
  setTimer(afterUs: Micros, fire: () => void): TimerHandle;
  clearTimer(handle: TimerHandle): void;
}

export function sleep(clock: Clock, durationUs: Micros): Promise<void> {
  return new Promise((resolve) => {
    clock.setTimer(durationUs, resolve);
  });
}
