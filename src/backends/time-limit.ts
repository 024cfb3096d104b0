import type { Micros } from '../core/kernel/units.js';
import type { Clock } from '../core/ports/clock.js';

/** The result of `work`, or of `late` if `limitUs` of the clock's time passes first. */
export async function withTimeLimit<T>(clock: Clock, limitUs: Micros, work: Promise<T>, late: () => T): Promise<T> {
  let timer: unknown;
  const limit = new Promise<void>((resolve) => {
    timer = clock.setTimer(limitUs, resolve);
  });
  try {
    return await Promise.race([work, limit.then(late)]);
  } finally {
    clock.clearTimer(timer);
  }
}
