import { type ReadOrUpdate, readOrUpdateOf } from '../../../checkers/liveness/availability.js';
import { isOperation, type ProcessId, type RunEvent } from '../../../core/history/events.js';
import type { Micros } from '../../../core/kernel/units.js';

/** A workload counts as not served if so many of its last operations had no answer. */
export const MOST_UNANSWERED = 8;

interface Invoked {
  readonly service: ReadOrUpdate;
  readonly timeUs: Micros;
  /** How many faults had begun. Undefined if one was in force. */
  readonly faults: number | undefined;
  /** Whether the cluster, still without a fault, has served a later operation of another workload. */
  isOvertaken: boolean;
}

/**
 * Finds that a healthy cluster serves the other workloads, but no longer the reads or the updates of this one. The checks of
 * liveness judge the cluster as a whole, and miss that.
 */
export class StarvationWatch {
  private faults = 0;
  private readonly inForce = new Set<number>();
  private readonly own = new Map<ProcessId, Invoked>();
  private readonly othersUs = new Map<ProcessId, Micros>();
  /** When the latest operation that got an answer was invoked. */
  private readonly answeredUs = { read: -1, update: -1 };
  /** The overtaken operations without an answer since then, in the order of their ends. */
  private readonly passedOver: Record<ReadOrUpdate, { invokeUs: Micros; endUs: Micros }[]> = { read: [], update: [] };

  /** One slow node can time out many operations at once, so the clients must have tried again after a timeout. */
  get starved(): ReadOrUpdate | undefined {
    return (['update', 'read'] as const).find((service) => {
      const [first, ...later] = this.passedOver[service];
      return first && later.filter(({ invokeUs }) => invokeUs >= first.endUs).length >= MOST_UNANSWERED;
    });
  }

  observe(event: RunEvent, isOwn: boolean): void {
    if (event.kind === 'fault') {
      if (event.phase === 'heal') return void this.inForce.delete(event.id);
      this.inForce.add(event.id);
      this.faults++;
    }
    if (!isOperation(event)) return;
    const { kind, process, timeUs } = event;
    if (kind === 'invoke') {
      const faults = this.inForce.size === 0 ? this.faults : undefined;
      if (isOwn) this.own.set(process, { service: readOrUpdateOf(event), timeUs, faults, isOvertaken: false });
      else this.othersUs.set(process, timeUs);
    } else if (isOwn) this.ended(process, kind !== 'info', timeUs);
    else this.otherEnded(process, kind === 'ok');
  }

  private otherEnded(process: ProcessId, isServed: boolean): void {
    const invokeUs = this.othersUs.get(process) ?? -1;
    this.othersUs.delete(process);
    if (!isServed) return;
    for (const each of this.own.values()) each.isOvertaken ||= each.faults === this.faults && each.timeUs <= invokeUs;
  }

  private ended(process: ProcessId, isAnswered: boolean, endUs: Micros): void {
    const invoked = this.own.get(process);
    if (!invoked) return;
    this.own.delete(process);
    const { answeredUs, passedOver } = this;
    const { service, timeUs: invokeUs } = invoked;
    if (invokeUs < answeredUs[service]) return;
    if (isAnswered) {
      answeredUs[service] = invokeUs;
      passedOver[service] = passedOver[service].filter((each) => each.invokeUs > invokeUs);
    } else if (invoked.isOvertaken) passedOver[service].push({ invokeUs, endUs });
  }
}
