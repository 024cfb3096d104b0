import type { Micros } from '../../core/kernel/units.js';
import type { Clock } from '../../core/ports/clock.js';
import type { AnchorEvent } from '../../results/store/schedule.js';

/** A fault follows an event that came at most this long before it. A few calls more do not close a wider gap. */
const NEAR_US = 5000;

/** How much earlier or later than recorded an event may come, and still count. */
const LEEWAY_US = 20_000;

/** How far a fault may move with its event. */
export const MAX_SHIFT_US = LEEWAY_US + NEAR_US;

/** Equal events that are closer than this belong to one burst, and are told apart by their number in it. */
const BURST_US = 2000;

/**
 * The small events of a run that its faults follow: an acknowledgement, a step of a disk, a message. A changed program
 * comes to them a little sooner or later, and the faults then move with them. Times count from the start of the load.
 */
export class AnchorEvents {
  private readonly latestOf = new Map<string, AnchorEvent>();
  /** The latest event, and the latest of an earlier microsecond. */
  private latest: (AnchorEvent | undefined)[] = [];
  private readonly waiters = new Set<(event: string, atUs: Micros) => void>();

  pass(event: string, atUs: Micros): void {
    const before = this.latestOf.get(event);
    const gapUs = atUs - (before?.atUs ?? Number.NEGATIVE_INFINITY);
    const landmark =
      before && gapUs < BURST_US
        ? { ...before, atUs, nth: (before.nth ?? 1) + 1 }
        : { event, atUs, sinceUs: Math.max(0, atUs - Math.min(LEEWAY_US, Math.floor(gapUs / 2))) };
    this.latestOf.set(event, landmark);
    this.latest = [landmark, this.latest.find((each) => each && each.atUs < atUs)];
    for (const waiter of this.waiters) waiter(event, atUs);
  }

  /** The event that a fault follows if it begins now. */
  before(nowUs: Micros): AnchorEvent | undefined {
    return this.latest.find((each) => each && each.atUs < nowUs && nowUs - each.atUs <= NEAR_US);
  }

  /**
   * Sleeps from the start of the load until `untilUs`, moved by as much as the landmark has moved. If that comes at its
   * time, this sets the same single timer as a plain sleep, so the run keeps its events.
   */
  sleep(clock: Clock, untilUs: Micros, { event, atUs, sinceUs, nth = 1 }: AnchorEvent): Promise<void> {
    return new Promise((resolve) => {
      let left = nth;
      const end = (): void => {
        this.waiters.delete(waiter);
        resolve();
      };
      let timer = clock.setTimer(untilUs, () => {
        if (left > 0) timer = clock.setTimer(LEEWAY_US, end);
        else end();
      });
      const waiter = (passed: string, nowUs: Micros): void => {
        if (passed !== event || nowUs < sinceUs || --left !== 0 || nowUs === atUs) return;
        clock.clearTimer(timer);
        clock.setTimer(untilUs - atUs, end);
      };
      this.waiters.add(waiter);
    });
  }
}
