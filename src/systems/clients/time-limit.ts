import type { Micros } from '../../core/kernel/units.js';
import type { Clock } from '../../core/ports/clock.js';

/** The work timed out. It may still be running. */
export class NoAnswer extends Error {
  override readonly name = 'NoAnswer';
}

/**
 * Waits for the work's result until `untilUs` of the clock.
 *
 * @param onLate gets a result that comes after the limit
 * @throws NoAnswer if there is no result by then
 */
export function withDeadline<Result>(
  clock: Clock,
  untilUs: Micros,
  work: () => Promise<Result>,
  onLate: (result: Result) => void = () => undefined,
): Promise<Result> {
  return new Promise((resolve, reject) => {
    let isLate = false;
    const limit = clock.setTimer(Math.max(0, untilUs - clock.nowUs()), () => {
      isLate = true;
      reject(new NoAnswer('no answer within the time limit'));
    });
    const settle = (then: () => void) => {
      clock.clearTimer(limit);
      then();
    };
    // Call the work inside the promise chain, so that a synchronous throw becomes a rejection too.
    Promise.resolve()
      .then(work)
      .then(
        (result) => settle(() => (isLate ? onLate(result) : resolve(result))),
        (error: unknown) => settle(() => reject(error)),
      );
  });
}
