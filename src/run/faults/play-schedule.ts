import type { WorkloadRun } from '../../core/contracts/workload.js';
import type { Operation } from '../../core/history/events.js';
import type { NodeId } from '../../core/kernel/ids.js';
import type { Micros } from '../../core/kernel/units.js';
import { type Clock, sleep } from '../../core/ports/clock.js';
import type { Schedule, ScheduledFault } from '../../results/store/schedule.js';
import type { FaultInjector } from './fault-injector.js';
import { Roles } from './roles.js';

/** How often a fault checks whether an earlier fault has released its nodes. */
const RETRY_US = 1000;

interface ScheduleContext {
  readonly clock: Clock;
  readonly injector: FaultInjector;
  readonly signal: AbortSignal;
  readonly leader: () => NodeId | undefined;
}

/** Injects and heals the faults at their times, relative to now. */
export async function playFaults(faults: readonly ScheduledFault[], context: ScheduleContext): Promise<void> {
  const { clock, injector, signal } = context;
  const startUs = clock.nowUs();
  const roles = new Roles();
  const leftUntil = (timeUs: Micros) => Math.max(0, startUs + timeUs - clock.nowUs());
  await Promise.all(
    faults.map(async ({ fromUs, untilUs, nemesis, fault: scheduled, leader }) => {
      await sleep(clock, leftUntil(fromUs));
      const fault = roles.cast(scheduled, leader, context.leader());
      // Wait until earlier faults have released this fault's nodes: healing them may take longer than when the schedule
      // was recorded.
      while (injector.isBlocked(fault) && !signal.aborted) await sleep(clock, RETRY_US);
      if (signal.aborted) return;
      if (untilUs === null) return await injector.injectLasting(nemesis, fault);
      const active = await injector.inject(nemesis, fault);
      await injector.hold(leftUntil(untilUs));
      if (!signal.aborted) await injector.heal(active);
    }),
  );
}

/**
 * Draws the workload's operations, and skips those that the schedule does not list. Once the list is exhausted, it
 * skips no more.
 *
 * @param onSkipped tells the workload that the operation had no effect
 */
export function listedOperations(
  workload: WorkloadRun,
  listed: Schedule['operations'],
  onSkipped: (operation: Operation) => void,
): () => Operation {
  let drawn = 0;
  let taken = 0;
  return () => {
    const wanted = listed?.[taken++]?.number ?? drawn;
    for (; drawn < wanted; drawn++) onSkipped(workload.next());
    drawn++;
    return workload.next();
  };
}
