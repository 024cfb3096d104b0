import type { RunEvent, StatusEvent } from '../../core/history/events.js';
import type { NodeId } from '../../core/kernel/ids.js';
import { type Micros, usFromMs } from '../../core/kernel/units.js';
import type { Health } from './health.js';

/** Bounds on a measured election. A first leader may be appointed, and a partition may prevent any. */
const MEASURED_US = { least: usFromMs(1000), most: usFromMs(10_000) } as const;

/** Follows who leads under load, by the nodes' status, and measures elections for a system that declares no time for them. */
export class Leaderships {
  private latest: { readonly node: NodeId; readonly term: number; readonly sinceUs: Micros } | undefined;
  private setUpUs: Micros = 0;
  private firstUs: Micros = 0;
  private readonly failoversUs: Micros[] = [];
  /** The longest time for which one node led in one term. */
  longestUs: Micros = 0;

  constructor(private readonly health: Health) {}

  observe(event: RunEvent): void {
    if (event.kind === 'phase' && event.phase === 'setup') this.setUpUs = event.timeUs;
    if (event.kind === 'status' && event.status.role === 'leader') this.observeLeader(event);
  }

  get hasSeenLeader(): boolean {
    return this.latest !== undefined;
  }

  /** Twice the first election or the median of the later ones, because timeouts are random. */
  get electionUs(): Micros {
    const medianUs = this.failoversUs.toSorted((left, right) => left - right)[this.failoversUs.length >> 1] ?? 0;
    return Math.min(MEASURED_US.most, Math.max(MEASURED_US.least, 2 * this.firstUs, 2 * medianUs));
  }

  private observeLeader({ node, timeUs, status: { term = 0 } }: StatusEvent): void {
    const { latest, health } = this;
    if (latest?.node === node && latest.term === term) {
      this.longestUs = Math.max(this.longestUs, timeUs - latest.sinceUs);
    } else if (latest === undefined || term >= latest.term) {
      if (latest === undefined) this.firstUs = timeUs - this.setUpUs;
      else if (health.changedUs > latest.sinceUs) this.failoversUs.push(timeUs - health.changedUs);
      this.latest = { node, term, sinceUs: timeUs };
    }
  }
}
