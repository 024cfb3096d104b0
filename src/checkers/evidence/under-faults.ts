import type { Tolerance } from '../../core/contracts/tolerance.js';
import { beganUsOf, type FaultEvent, type RunEvent } from '../../core/history/events.js';
import type { FaultSpan } from '../../core/history/timeline.js';
import { type Micros, usFromMs } from '../../core/kernel/units.js';
import { HealthTracker } from '../liveness/health.js';
import { faultsWithoutQuorum, type QuorumRule } from '../liveness/quorum.js';

/** If the cluster could have served under faults for less than this in total, an outage proves nothing. */
const LEAST_US = 3_000_000;

/** What a correct cluster needs in order to serve under faults. */
export interface ServiceNeeds extends Pick<QuorumRule, 'nodes' | 'quorum' | 'servingAmong'> {
  /** The declared time of one election. Default: 0. */
  readonly electionMs?: number | undefined;
  /** Default: the system tolerates only crashes. */
  readonly byzantine?: Required<Tolerance> | undefined;
  /** Whether a restarted node counts for no quorum until it has recovered. Default: false. */
  readonly recoversFromPeers?: boolean | undefined;
}

/**
 * Tracks whether any operation succeeded between the injection of a fault and the start of its heal. It uses the heal's
 * `beganUs`, not its event time: the event is recorded only after its probe, and by then the cluster may be serving
 * again.
 *
 * The cluster is not blamed for the time in which the faults leave no quorum, nor for the first election of each stretch
 * in which they leave one.
 */
export class SuccessUnderFaults {
  private readonly health: HealthTracker;
  /** For each confirmed fault in force: when the first operation succeeded under it. */
  private readonly servedUs = new Map<FaultSpan, Micros>();
  /** How long the cluster could have served under faults, before {@link dueFromUs}. */
  private dueUs: Micros = 0;
  /** From when it can serve under the faults in force. Undefined if there are none, or if they leave no quorum. */
  private dueFromUs: Micros | undefined = undefined;
  private hasServed = false;
  private hasQuorum = true;
  private readonly drops = { seen: 0, withoutQuorum: 0 };

  /**
   * @param needs default: no fault is known to stop the cluster
   * @param dropped how many operations were dropped so far, because every client was busy
   */
  constructor(
    private readonly needs?: ServiceNeeds,
    private readonly dropped: () => number = () => 0,
  ) {
    this.health = new HealthTracker(needs?.byzantine, needs?.recoversFromPeers);
  }

  observe(event: RunEvent): void {
    const { timeline } = this.health;
    if (event.kind === 'ok' && !this.hasServed)
      for (const span of timeline.inForce)
        if (span.inject.probe.confirmed && !this.servedUs.has(span)) this.servedUs.set(span, event.timeUs);
    this.health.observe(event);
    if (event.kind === 'fault') this.observeFault(event);
  }

  get servedNobody(): boolean {
    return !this.hasServed && this.servedUs.size === 0 && this.dueUs >= LEAST_US;
  }

  /** The operations that were dropped although the faults left a quorum. */
  get droppedWithQuorum(): number {
    const { seen, withoutQuorum } = this.drops;
    return (this.hasQuorum ? this.dropped() : seen) - withoutQuorum;
  }

  private observeFault(event: FaultEvent): void {
    const { health, needs, drops } = this;
    for (const [span, servedUs] of this.servedUs) {
      if (span.heal !== event) continue;
      this.hasServed ||= servedUs <= beganUsOf(event);
      this.servedUs.delete(span);
    }
    if (!this.hasQuorum) drops.withoutQuorum += this.dropped() - drops.seen;
    drops.seen = this.dropped();
    this.hasQuorum = !needs || faultsWithoutQuorum(health, needs) === undefined;

    const changedUs = beganUsOf(event);
    const { dueFromUs = event.timeUs + usFromMs(needs?.electionMs ?? 0) } = this;
    this.dueUs += Math.max(0, changedUs - dueFromUs);
    const isDue = this.hasQuorum && health.inForce().some(({ probe }) => probe.confirmed);
    this.dueFromUs = isDue ? Math.max(dueFromUs, changedUs) : undefined;
  }
}
