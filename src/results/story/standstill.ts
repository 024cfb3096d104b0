import type { RunEvent } from '../../core/history/events.js';
import { type Micros, usFromMs } from '../../core/kernel/units.js';

/** A cluster without faults that serves nobody for this long was stuck before its next fault. */
export const STANDSTILL_US = usFromMs(10_000);

/** Fewer operations do not show that it was asked. */
const LEAST_UNSERVED = 3;

export interface Standstill {
  /** Since when no fault was in force, and no operation succeeded. */
  readonly fromUs: Micros;
  /** When the next fault began. */
  readonly faultUs: Micros;
}

/** Finds the faults that hit a cluster which was stuck already. They do not explain why it is. */
export class StandstillFinder {
  private readonly all: (Standstill & { servedUs: Micros })[] = [];
  private readonly inForce = new Set<number>();
  private fromUs: Micros = 0;
  private unserved = 0;

  observe(event: RunEvent): void {
    const last = this.all.at(-1);
    const isOpen = last?.servedUs === Number.POSITIVE_INFINITY;
    if (event.kind === 'fail' || event.kind === 'info') this.unserved++;
    else if (event.kind === 'ok' || (event.kind === 'phase' && event.phase === 'load')) {
      if (isOpen) last.servedUs = event.timeUs;
      this.begin(event.timeUs);
    } else if (event.kind === 'fault' && event.phase === 'heal') {
      this.inForce.delete(event.id);
      this.begin(event.timeUs);
    } else if (event.kind === 'fault') {
      const { fromUs, unserved, inForce } = this;
      const faultUs = event.beganUs ?? event.timeUs;
      if (!isOpen && inForce.size === 0 && unserved >= LEAST_UNSERVED && faultUs - fromUs >= STANDSTILL_US)
        this.all.push({ fromUs, faultUs, servedUs: Number.POSITIVE_INFINITY });
      inForce.add(event.id);
    }
  }

  /** The standstill that still lasts at this time, if faults have begun during it. */
  at(timeUs: Micros): Standstill | undefined {
    return this.all.find(({ faultUs, servedUs }) => faultUs <= timeUs && timeUs <= servedUs);
  }

  private begin(timeUs: Micros): void {
    this.fromUs = timeUs;
    this.unserved = 0;
  }
}
