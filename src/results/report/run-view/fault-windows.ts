import type { RunEvent } from '../../../core/history/events.js';
import { type FaultSpan, Timeline } from '../../../core/history/timeline.js';
import { firstIndexWhere } from '../../../core/kernel/binary-search.js';
import { nodesOf } from '../../../core/ports/faults.js';
import { entryPhrase } from '../../../core/ports/functions.js';
import { describeFault } from '../../words/describe-fault.js';
import type { FaultWindow } from './run-view.js';

/** Faults beyond this number are only counted. */
const MAX_FAULTS = 3000;
/**
 * The times of at least this many recent acknowledgements are kept, to count those that happened during a fault's
 * probe.
 */
const RECENT = 100_000;

/**
 * Collects the faults of a run: from the start of each injection to the end of its heal, and how many operations were acknowledged meanwhile.
 */
export class FaultWindows {
  private readonly timeline = new Timeline();
  private readonly acknowledged = new Map<FaultSpan, number>();
  private readonly recentUs: number[] = [];

  /** Whether a fault is in force now. */
  get isUnderFault(): boolean {
    return this.timeline.inForce.length > 0;
  }

  observe(event: RunEvent): void {
    const span = this.timeline.observe(event);
    if (!span || span.heal) return;
    this.acknowledged.set(span, this.recentUs.length - firstIndexWhere(this.recentUs, (atUs) => atUs > span.fromUs));
  }

  /** Counts an acknowledged operation for every fault in force. */
  acknowledge(timeUs: number): void {
    if (this.recentUs.push(timeUs) > 2 * RECENT) this.recentUs.splice(0, RECENT);
    for (const span of this.timeline.inForce) this.acknowledged.set(span, (this.acknowledged.get(span) ?? 0) + 1);
  }

  /**
   * All faults, in the order in which they began. One that was never healed lasts until `endUs`.
   *
   * @param idleUs the times of the Byzantine faults that had no effect
   */
  list(endUs: number, idleUs: ReadonlySet<number>): FaultWindow[] {
    const all = [...this.acknowledged].slice(0, MAX_FAULTS).sort(([left], [right]) => left.fromUs - right.fromUs);
    return all.map(([{ fault, fromUs, inject, heal }, acknowledged]) => ({
      id: inject.id,
      nemesis: inject.nemesis,
      kind: fault.kind,
      description: describeFault(fault, this.timeline.copied) + entryPhrase(inject.at),
      nodes: nodesOf(fault),
      fromUs,
      inject: inject.probe,
      ...(fault.kind === 'byzantine' && idleUs.has(inject.timeUs) && { idle: 'reported no misdeed' }),
      ...(inject.probe.confirmed && heal?.probe.hits?.length === 0 && { idle: 'hit nothing' }),
      acknowledged,
      toUs: heal?.timeUs ?? endUs,
      healed: heal !== undefined,
      ...(heal && { heal: heal.probe }),
    }));
  }

  omissions(): string[] {
    const dropped = this.acknowledged.size - MAX_FAULTS;
    return dropped > 0 ? [`${dropped} faults after the first ${MAX_FAULTS}`] : [];
  }
}
