import { beganUsOf, type RunEvent } from '../../core/history/events.js';
import { type FaultSpan, Timeline } from '../../core/history/timeline.js';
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
export class SuccessUnderFaults {
  private readonly timeline = new Timeline();
  /** For each confirmed fault in force: when the first operation succeeded under it. */
  private readonly servedUs = new Map<FaultSpan, Micros>();
  private lastedUs: Micros = 0;
  /** The end of the time already counted in `lastedUs`, so that overlapping faults count only once. */
  private countedUntilUs: Micros = 0;
  private hasServed = false;

  observe(event: RunEvent): void {
    if (this.hasServed) return;
    if (event.kind === 'ok')
      for (const span of this.timeline.inForce)
        if (span.inject.probe.confirmed && !this.servedUs.has(span)) this.servedUs.set(span, event.timeUs);
    const span = this.timeline.observe(event);
    if (!span?.heal || !span.inject.probe.confirmed) return;
    const healsUs = beganUsOf(span.heal);
    this.lastedUs += Math.max(0, healsUs - Math.max(span.inject.timeUs, this.countedUntilUs));
    this.countedUntilUs = Math.max(this.countedUntilUs, healsUs);
    this.hasServed = (this.servedUs.get(span) ?? Infinity) <= healsUs;
    this.servedUs.delete(span);
  }

  get servedNobody(): boolean {
    return !this.hasServed && this.servedUs.size === 0 && this.lastedUs >= LEAST_US;
  }
}
