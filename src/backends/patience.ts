import { formatDuration, type Micros, usFromMs } from '../core/kernel/units.js';
import type { Clock } from '../core/ports/clock.js';

/**
 * How long the harness waits for a cluster while it injects or undoes a fault, in milliseconds. Hunts derive their longest
 * faults from these limits.
 */
export const PATIENCE_MS: Readonly<Record<'membership' | 'transfer' | 'restart' | 'probe', number>> = {
  /** For a leader that commits a change of the members. An added server may have to catch up first. */
  membership: 60_000,
  /** For a leader that takes the request to hand its leadership over. */
  transfer: 30_000,
  /** For the answer of a restarted server in a container, if other faults are in force. */
  restart: 60_000,
  /** For a server in a container to show the effect of a fault. */
  probe: 10_000,
};

export interface PatiencePorts {
  readonly clock: Clock;
  /**
   * From when on no fault is in the way. This is in the future while the runner keeps a fault in force. Faults that are never
   * healed do not count, so every wait ends.
   */
  readonly calmFromUs: () => Micros;
}

/**
 * A time limit that begins anew as long as other faults are in the way. A fault may last longer than any limit, and a correct
 * cluster need not react before it ends.
 */
export class Patience {
  private readonly beganUs: Micros;
  private fromUs: Micros;

  constructor(
    private readonly ports: PatiencePorts,
    private readonly limitMs: number,
  ) {
    this.beganUs = ports.clock.nowUs();
    this.fromUs = this.beganUs;
  }

  /** @param mayBeHindered false if the caller knows that no fault is in its way at the moment */
  isOver(mayBeHindered = true): boolean {
    const nowUs = this.ports.clock.nowUs();
    if (mayBeHindered) this.fromUs = Math.max(this.fromUs, Math.min(nowUs, this.ports.calmFromUs()));
    return nowUs >= this.fromUs + usFromMs(this.limitMs);
  }

  /** Adds to the detail of the last probe that the harness has given up. */
  gaveUp(detail: string): string {
    return `${detail} (the harness gave up after ${formatDuration(this.ports.clock.nowUs() - this.beganUs)})`;
  }
}
