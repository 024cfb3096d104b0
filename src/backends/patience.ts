import { formatDuration, type Micros, usFromMs } from '../core/kernel/units.js';
import type { Clock } from '../core/ports/clock.js';

/** How long the harness waits for a cluster while it injects or undoes a fault, in milliseconds. */
export const FAULT_TIMEOUTS_MS: Readonly<
  Record<'membership' | 'transfer' | 'maintenance' | 'restart' | 'probe', number>
> = {
  /** For a leader to commit a membership change. An added server may have to catch up first. */
  membership: 60_000,
  /** For a leader to accept a leadership transfer. */
  transfer: 30_000,
  /** For an adapter to report on a maintenance action. */
  maintenance: 30_000,
  /** For a restarted server in a container to answer while other faults are in force. */
  restart: 60_000,
  /** For a server in a container to show the effect of a fault. */
  probe: 10_000,
};

/** Longest wait for a real node's status during the run. A client library may wait forever for a paused server. */
export const STATUS_TIMEOUT_MS = 3000;

export interface TimeoutContext {
  readonly clock: Clock;
  /**
   * When the latest fault ended or will end: a future time while the runner keeps a fault in force. Faults that are
   * never healed do not count, so every wait ends.
   */
  readonly calmFromUs: () => Micros;
}

export type TimeoutClock = Omit<TimeoutContext, 'clock'> & { readonly clock: Pick<Clock, 'nowUs'> };

/**
 * A timeout that keeps restarting while other faults are in force. A fault may outlast any fixed timeout, and a correct
 * cluster need not react before the fault ends.
 */
export class FaultAwareTimeout {
  private readonly beganUs: Micros;
  private fromUs: Micros;

  constructor(
    private readonly ports: TimeoutClock,
    private readonly limitMs: number,
  ) {
    this.beganUs = ports.clock.nowUs();
    this.fromUs = this.beganUs;
  }

  /**
   * Whether the timeout has expired.
   *
   * @param mayBeHindered false if the caller knows that no fault is blocking it now; the timeout then does not restart
   */
  isOver(mayBeHindered = true): boolean {
    const nowUs = this.ports.clock.nowUs();
    if (mayBeHindered) this.fromUs = Math.max(this.fromUs, Math.min(nowUs, this.ports.calmFromUs()));
    return nowUs >= this.fromUs + usFromMs(this.limitMs);
  }

  /** Appends "Assay gave up" to the detail of the last probe. */
  gaveUp(detail: string): string {
    return `${detail} (Assay gave up after ${formatDuration(this.ports.clock.nowUs() - this.beganUs)})`;
  }
}
