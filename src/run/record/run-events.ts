import type { FaultEvent, InvokeEvent, RunEvent, StatusEvent } from '../../core/history/events.js';
import { reportsLeading } from '../../core/history/leaders.js';
import { onlyReads } from '../../core/history/only-reads.js';
import { isNonFatalReport } from '../../core/history/sanitizer-reports.js';
import { Timeline } from '../../core/history/timeline.js';
import type { NodeId } from '../../core/kernel/ids.js';
import type { Micros } from '../../core/kernel/units.js';
import type { DiskLoss } from '../../core/ports/disk-loss.js';
import type { StateAtFault } from '../../results/store/schedule.js';
import { type Finding, provenAtUs } from '../../results/verdict/findings.js';

/** Who led when, as the nodes' statuses tell it. */
export class LeaderHistory {
  /** Each node that began to lead, oldest first. */
  readonly all: { readonly fromUs: Micros; readonly node: NodeId }[] = [];
  /** When a node began to lead, also if it had led before. */
  readonly electedUs: Micros[] = [];
  /** The nodes that currently report themselves as leader, each with its term. */
  private readonly leading = new Map<NodeId, number>();

  observe({ timeUs, node, status }: StatusEvent): void {
    const { up, term = 0 } = status;
    if (!up || !reportsLeading(node, status)) return void this.leading.delete(node);
    if (this.leading.get(node) !== term) this.electedUs.push(timeUs);
    this.leading.set(node, term);
    const isHighest = [...this.leading.values()].every((other) => other <= term);
    if (isHighest && this.all.at(-1)?.node !== node) this.all.push({ fromUs: timeUs, node });
  }

  at(timeUs: Micros): NodeId | undefined {
    return this.all.findLast(({ fromUs }) => fromUs <= timeUs)?.node;
  }
}

/** An operation of the load. */
export interface TimedOperation {
  readonly invoked: InvokeEvent;
  /** When it was due, from the start of the load. That names it in a schedule. */
  readonly atUs: Micros;
  endUs: Micros;
  isOk: boolean;
}

/** The events of a run: its faults, and what each of them meets. */
export class RunEvents {
  /** The start of the load. */
  startUs: Micros = 0;
  /** Whether a node, or a thread of one, has ended by itself. */
  hasCrashed = false;
  readonly leaders = new LeaderHistory();
  readonly timeline = new Timeline();
  readonly operations: TimedOperation[] = [];
  private readonly losses: { readonly timeUs: Micros; readonly node: NodeId; readonly each: readonly DiskLoss[] }[] =
    [];
  private readonly open = new Map<number, TimedOperation>();
  private isUnderLoad = false;

  get injections(): FaultEvent[] {
    return this.timeline.spans.map(({ inject }) => inject);
  }

  readonly onEvent = (event: RunEvent): void => {
    this.timeline.observe(event);
    switch (event.kind) {
      case 'phase':
        this.isUnderLoad = event.phase === 'load';
        if (this.isUnderLoad) this.startUs = event.timeUs;
        return;
      case 'crash':
        this.hasCrashed ||= !isNonFatalReport(event);
        return;
      case 'status':
        return void this.leaders.observe(event);
      case 'invoke': {
        if (!this.isUnderLoad) return;
        const atUs = (event.dueUs ?? event.timeUs) - this.startUs;
        const invocation = { invoked: event, atUs, endUs: Number.POSITIVE_INFINITY, isOk: false };
        this.operations.push(invocation);
        return void this.open.set(event.process, invocation);
      }
      case 'ok':
      case 'fail':
      case 'info':
        Object.assign(this.open.get(event.process) ?? {}, { endUs: event.timeUs, isOk: event.kind === 'ok' });
        return void this.open.delete(event.process);
    }
  };

  readonly onDiskLoss = (timeUs: Micros, node: NodeId, each: readonly DiskLoss[]): void => {
    this.losses.push({ timeUs, node, each });
  };

  /** What the node's power failure at this time lost. */
  lostAt(timeUs: Micros, node: NodeId): readonly DiskLoss[] {
    return this.losses.find((each) => each.timeUs === timeUs && each.node === node)?.each ?? [];
  }

  /**
   * For each of these times at which faults began, how far the run had got with what the violation needs. Undefined for
   * a time after the violation.
   */
  metAt(timesUs: readonly Micros[], violation: Finding['anomaly']): (StateAtFault | undefined)[] {
    const involved = this.operations.filter(({ invoked }) =>
      violation.operations.some(({ process, invokeUs }) => process === invoked.process && invokeUs === invoked.timeUs),
    );
    // The last one has the wrong result, so a fix may well make it fail.
    const lastInvokedUs = Math.max(...violation.operations.map(({ invokeUs }) => invokeUs));
    const lastUs = Math.max(...timesUs.filter((timeUs) => timeUs <= provenAtUs(violation)));
    return timesUs.map((timeUs) => {
      if (timeUs > lastUs) return undefined;
      const isLast = timeUs === lastUs;
      const updates = isLast ? this.operations.filter(({ invoked }) => !onlyReads(invoked)) : [];
      const leader = this.leaders.at(timeUs);
      const lists = {
        done: involved.filter((each) => isDone(each, timeUs)),
        underWay: (violation.operations.length > 0 ? involved : updates).filter((each) => isUnderWay(each, timeUs)),
        later: involved.filter(
          (each) => isLast && each.isOk && !isDone(each, timeUs) && each.invoked.timeUs < lastInvokedUs,
        ),
      };
      const named = Object.entries(lists).flatMap(([name, list]) =>
        list.length > 0 ? [[name, list.map(({ atUs }) => atUs)]] : [],
      );
      return { ...(leader !== undefined && { leader }), ...Object.fromEntries(named) };
    });
  }
}

export function isDone({ isOk, endUs }: TimedOperation, timeUs: Micros): boolean {
  return isOk && endUs < timeUs;
}

export function isUnderWay({ invoked, endUs }: TimedOperation, timeUs: Micros): boolean {
  return invoked.timeUs < timeUs && timeUs <= endUs;
}
