import type { RunEvent } from '../../core/history/events.js';
import type { Micros } from '../../core/kernel/units.js';

/**
 * If the faults last less than this in total, an outage proves nothing: a cluster may need that long for one election.
 */
const LEAST_US = 3_000_000;

/**
 * Tracks whether any operation succeeded between the injection of a fault and the start of its heal. It uses the heal's
 * `beganUs`, not its event time: the event is recorded only after its probe, and by then the cluster may be serving
 * again.
 */
export class UnderFaults {
  /** For each confirmed fault in force: when it began, and when the first operation succeeded under it. */
  private readonly inForce = new Map<number, { readonly sinceUs: Micros; okUs?: Micros }>();
  private lastedUs: Micros = 0;
  /** The end of the time already counted in `lastedUs`, so that overlapping faults count only once. */
  private countedUntilUs: Micros = 0;
  private hasServed = false;

  observe(event: RunEvent): void {
    if (this.hasServed) return;
    if (event.kind === 'ok') for (const fault of this.inForce.values()) fault.okUs ??= event.timeUs;
    if (event.kind !== 'fault') return;
    const { id, phase, probe, timeUs, beganUs = timeUs } = event;
    const fault = this.inForce.get(id);
    if (phase === 'inject' && probe.confirmed) this.inForce.set(id, { sinceUs: timeUs });
    if (phase === 'inject' || !fault) return;
    this.inForce.delete(id);
    this.lastedUs += Math.max(0, beganUs - Math.max(fault.sinceUs, this.countedUntilUs));
    this.countedUntilUs = Math.max(this.countedUntilUs, beganUs);
    this.hasServed = fault.okUs !== undefined && fault.okUs <= beganUs;
  }

  get servedNobody(): boolean {
    const hasServed = this.hasServed || [...this.inForce.values()].some(({ okUs }) => okUs !== undefined);
    return !hasServed && this.lastedUs >= LEAST_US;
  }
}
