import type { Phase, RunEvent } from '../../../core/history/events.js';
import { Timeline } from '../../../core/history/timeline.js';
import type { Micros } from '../../../core/kernel/units.js';
import { LeaderChangeCounter } from '../../common/leader-changes.js';

/**
 * Tracks how long the cluster has been undisturbed: no fault is in force, and no node has reported a new leader. A
 * server has a deadline for noticing an expired lease only while the cluster is undisturbed.
 */
export class QuietTimeTracker {
  private readonly timeline = new Timeline();
  private readonly leaders = new LeaderChangeCounter();
  private phase: Phase | undefined;
  private fromUs: Micros = 0;

  observe(event: RunEvent): void {
    if (event.kind === 'phase') this.phase = event.phase;
    if (this.timeline.observe(event)) this.fromUs = event.timeUs;
    if (event.kind !== 'status') return;
    const { changes } = this.leaders;
    this.leaders.observe(event, this.phase);
    if (this.leaders.changes > changes) this.fromUs = event.timeUs;
  }

  /** The time since which the cluster has been undisturbed. Infinity while a fault is in force. */
  get sinceUs(): Micros {
    return this.timeline.inForce.length > 0 ? Number.POSITIVE_INFINITY : this.fromUs;
  }
}
