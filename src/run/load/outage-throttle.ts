import type { RunEvent } from '../../core/history/events.js';
import { type Micros, usFromMs } from '../../core/kernel/units.js';

/** An outage has begun once so many operations have had no success for so long. */
const OUTAGE = { operations: 3, us: usFromMs(100) } as const;

/** The least gap between two operations, as a share of the outage so far and of the clients' timeout. The smaller counts. */
const GAP = { ofOutage: 1 / 2, ofTimeout: 1 / 10 } as const;

/**
 * Thins out the load while the cluster serves nobody, as in an election. Such an operation costs most, because it tries every
 * node, and it shows no more than the one before.
 *
 * A fault or a heal brings the whole load back. So does an outage that outlasts the clients' timeout: every limit of a
 * liveness check is longer, and these checks count the operations that were not served.
 */
export class OutageThrottle {
  private readonly timeoutUs: Micros;
  /** The operations since the latest success or fault: their number, and when the first and the last were invoked. */
  private unserved = 0;
  private firstUs: Micros = 0;
  private lastUs: Micros = 0;
  private isLoading = false;
  /** The faults in force that began at a function. Any operation may race with a thread that is paused there. */
  private readonly holds = new Set<number>();

  constructor(operationTimeoutMs: number) {
    this.timeoutUs = usFromMs(operationTimeoutMs);
  }

  observe(event: RunEvent): void {
    if (event.kind === 'phase') this.isLoading = event.phase === 'load';
    else if (event.kind === 'ok') this.unserved = 0;
    else if (event.kind === 'fault') {
      this.unserved = 0;
      if (event.phase === 'inject' && event.at) this.holds.add(event.id);
      else this.holds.delete(event.id);
    } else if (event.kind === 'invoke') {
      if (this.unserved++ === 0) this.firstUs = event.timeUs;
      this.lastUs = event.timeUs;
    }
  }

  /** Whether to leave out an operation that is due now, unless it has a purpose of its own. */
  holdsBack(nowUs: Micros): boolean {
    const { timeoutUs } = this;
    const outageUs = nowUs - this.firstUs;
    if (!this.isLoading || this.holds.size > 0) return false;
    if (this.unserved < OUTAGE.operations || outageUs < OUTAGE.us) return false;
    return outageUs < timeoutUs && nowUs - this.lastUs < Math.min(GAP.ofOutage * outageUs, GAP.ofTimeout * timeoutUs);
  }
}
