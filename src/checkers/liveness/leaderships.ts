import type { RunEvent, StatusEvent } from '../../core/history/events.js';
import { isAside } from '../../core/history/events.js';
import { reportsLeading } from '../../core/history/leaders.js';
import type { NodeId } from '../../core/kernel/ids.js';
import { type Micros, usFromMs } from '../../core/kernel/units.js';
import { readOrUpdateOf } from './availability.js';
import type { HealthTracker } from './health.js';

/**
 * Bounds for the measured election time. A measurement can be too short, because the first leader may be appointed
 * without an election, or too long, because a partition may prevent any election.
 */
const MEASURED_US = { least: usFromMs(1000), most: usFromMs(10_000) } as const;

/** If two successful updates are further apart than this, the time between them counts as an outage. */
const LONGEST_PAUSE_US = usFromMs(1000);

/**
 * Tracks the leader under load, from the nodes' status reports. It also measures the election time for systems that
 * declare none.
 */
export class LeaderTracker {
  private latest: { readonly node: NodeId; readonly term: number; readonly sinceUs: Micros } | undefined;
  private setUpUs: Micros = 0;
  private firstUs: Micros = 0;
  private readonly failoversUs: Micros[] = [];
  private updatedUs = Number.NEGATIVE_INFINITY;
  /** While no fault was in force: for how long updates succeeded, and how often the leader changed meanwhile. */
  private readonly calm = { servedUs: 0, changes: 0 };

  constructor(private readonly health: HealthTracker) {}

  observe(event: RunEvent): void {
    if (isAside(event)) return;
    if (event.kind === 'phase' && event.phase === 'setup') this.setUpUs = event.timeUs;
    if (event.kind === 'status' && reportsLeading(event.node, event.status)) this.observeLeader(event);
    if (event.kind === 'ok' && readOrUpdateOf(event) === 'update') {
      if (this.isServing(event.timeUs)) this.calm.servedUs += event.timeUs - this.updatedUs;
      this.updatedUs = event.timeUs;
    }
  }

  /**
   * The mean tenure of a leader under load. Time under faults or in outages is excluded, because it would lengthen the
   * tenures even of a protocol that rotates its leaders on purpose.
   */
  get meanLeadUs(): Micros {
    return this.calm.servedUs / (this.calm.changes + 1);
  }

  get hasSeenLeader(): boolean {
    return this.latest !== undefined;
  }

  /**
   * The estimated election time. It is the longer of the first election and the median of the later ones, doubled
   * because election timeouts are random.
   */
  get electionUs(): Micros {
    const medianUs = this.failoversUs.toSorted((left, right) => left - right)[this.failoversUs.length >> 1] ?? 0;
    return Math.min(MEASURED_US.most, Math.max(MEASURED_US.least, 2 * this.firstUs, 2 * medianUs));
  }

  private observeLeader({ node, timeUs, status: { term = 0 } }: StatusEvent): void {
    const { latest, health } = this;
    if (latest && (term < latest.term || (term === latest.term && node === latest.node))) return;
    if (latest === undefined) this.firstUs = timeUs - this.setUpUs;
    else if (health.changedUs > latest.sinceUs && health.tcp.untilUs <= health.changedUs)
      this.failoversUs.push(timeUs - health.changedUs);
    if (latest && this.isServing(timeUs)) this.calm.changes++;
    this.latest = { node, term, sinceUs: timeUs };
  }

  private isServing(nowUs: Micros): boolean {
    return this.health.isCalm && nowUs - this.updatedUs <= LONGEST_PAUSE_US;
  }
}
