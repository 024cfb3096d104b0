import { isDeepStrictEqual } from 'node:util';
import type { ClusterOptions } from '../../backends/cluster.js';
import type { CheckResult } from '../../core/contracts/checker.js';
import { kindOfDiskStep } from '../../core/history/signs.js';
import type { NodeId } from '../../core/kernel/ids.js';
import type { Micros } from '../../core/kernel/units.js';
import { lossToRepeat } from '../../core/ports/disk-loss.js';
import { type Fault, nodesOf, stallsThread } from '../../core/ports/faults.js';
import type { AnchorEvent, Schedule, ScheduledFault } from '../../results/store/schedule.js';
import { findingOf } from '../../results/verdict/failure.js';
import type { NodeMapping } from '../context/trackers/roles.js';
import { RunEvents } from '../record/run-events.js';
import { AnchorEvents } from './anchor-events.js';

interface Strike {
  readonly timeUs: Micros;
  /** With the nodes that it hit in this run. */
  readonly fault: Fault;
  readonly after: AnchorEvent | undefined;
}

/** Follows a simulated run of a schedule, to aim its faults and to store what they followed, met and lost. */
export class ScheduleWatch {
  readonly landmarks = new AnchorEvents();
  readonly listeners: Pick<RunEvents, 'onEvent'> & Pick<ClusterOptions, 'onSend' | 'onDiskStep' | 'onDiskLoss'>;
  private readonly runEvents = new RunEvents();
  private readonly strikes = new Map<ScheduledFault, Strike>();

  /**
   * @param hasGuests only their calls take time, and only their disks tell what they lose
   * @param roles with them, events name their nodes as the schedule does
   */
  constructor(
    private readonly schedule: Schedule,
    private readonly hasGuests: boolean,
    roles?: NodeMapping,
  ) {
    const { runEvents } = this;
    const part = (node: NodeId) => roles?.partOf(node) ?? node;
    let isUnderLoad = false;
    const pass = (timeUs: Micros, event: string) =>
      isUnderLoad && this.landmarks.pass(event, timeUs - runEvents.startUs);
    this.listeners = {
      onEvent: (event) => {
        runEvents.onEvent(event);
        if (event.kind === 'phase') isUnderLoad = hasGuests && event.phase === 'load';
        if (event.kind === 'ok') pass(event.timeUs, `ok: ${event.f} ${event.key ?? ''}`.trim());
      },
      ...(hasGuests && {
        onSend: (timeUs, { from, to }) => pass(timeUs, `${part(from)}: send to ${part(to)}`),
        onDiskStep: (timeUs, node, step, path) => pass(timeUs, `${part(node)}: ${kindOfDiskStep(step, path)}`),
        onDiskLoss: runEvents.onDiskLoss,
      }),
    };
  }

  /** Call as a fault begins. */
  strike(scheduled: ScheduledFault, fault: Fault, timeUs: Micros): void {
    const atUs = timeUs - this.runEvents.startUs;
    // A stall draws its point from its time, so it must not move.
    const isTimed = atUs === scheduled.fromUs && !scheduled.at && !stallsThread(fault);
    this.strikes.set(scheduled, { timeUs, fault, after: isTimed ? this.landmarks.before(atUs) : undefined });
  }

  /**
   * The schedule with what its faults did in this run, which gives the same events. Undefined unless the run shows its
   * violation, or if it has followed the notes of an earlier run.
   */
  annotated(checks: CheckResult[]): Schedule | undefined {
    const { schedule, strikes, runEvents } = this;
    const finding = schedule.shows && findingOf(checks, schedule.shows);
    if (!finding || schedule.faults.some(({ met, after }) => met ?? after)) return undefined;
    const timesUs = schedule.faults.map((each) => strikes.get(each)?.timeUs ?? Number.POSITIVE_INFINITY);
    const mets = runEvents.metAt(timesUs, finding.anomaly);
    const faults = schedule.faults.map((scheduled, index): ScheduledFault => {
      const [strike, met] = [strikes.get(scheduled), mets[index]];
      if (!strike) return scheduled;
      const { timeUs, fault, after } = strike;
      const lost = nodesOf(scheduled.fault).flatMap((node, at) =>
        runEvents.lostAt(timeUs, nodesOf(fault)[at] ?? node).map((loss) => ({ node, ...lossToRepeat(loss) })),
      );
      const hasLoss = this.hasGuests && fault.kind === 'power' && !scheduled.lost;
      // The aim stays as it is, because another one may give other events.
      const hasMissed = this.hasGuests && scheduled.lost !== undefined && !isDeepStrictEqual(lost, scheduled.lost);
      return {
        ...scheduled,
        ...(after && { after }),
        ...(hasLoss && { lost }),
        ...(met && { met: { ...met, ...(hasMissed && { lost }) } }),
      };
    });
    return { ...schedule, faults };
  }
}
