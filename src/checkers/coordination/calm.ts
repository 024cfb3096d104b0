import type { FaultEvent, Phase, RunEvent } from '../../core/history/events.js';
import { type Micros, showTime } from '../../core/kernel/units.js';
import { nodesOf } from '../../core/ports/faults.js';
import { asAt } from '../../core/ports/functions.js';
import { LeaderChanges } from '../evidence/leader-changes.js';

/**
 * Tracks how long the cluster has been undisturbed: no fault is in force, and no node has reported a new leader. A
 * server has a deadline for noticing an expired lease only while the cluster is undisturbed.
 */
export class Calm {
  private readonly inForce = new Map<number, FaultEvent>();
  private readonly leaders = new LeaderChanges();
  private phase: Phase | undefined;
  private fromUs: Micros = 0;

  observe(event: RunEvent): void {
    if (event.kind === 'phase') this.phase = event.phase;
    if (event.kind === 'fault') {
      this.fromUs = event.timeUs;
      if (event.phase === 'inject') this.inForce.set(event.id, event);
      else this.inForce.delete(event.id);
    }
    if (event.kind !== 'status') return;
    const { changes } = this.leaders;
    this.leaders.observe(event, this.phase);
    if (this.leaders.changes > changes) this.fromUs = event.timeUs;
  }

  /** The time since which the cluster has been undisturbed. Infinity while a fault is in force. */
  get sinceUs(): Micros {
    return this.inForce.size > 0 ? Number.POSITIVE_INFINITY : this.fromUs;
  }

  /** A sentence about the faults in force, for the story of a violation. None if there are none. */
  describeFaults(): string[] {
    const faults = [...this.inForce.values()].map(
      ({ fault, at, timeUs }) => `${fault.kind} of ${nodesOf(fault).join(', ')}${asAt(at)} since ${showTime(timeUs)}`,
    );
    return faults.length > 0 ? [`Faults in force or being healed at that time: ${faults.join('; ')}.`] : [];
  }
}
