import type { NodeId } from '../../core/kernel/ids.js';
import type { Micros } from '../../core/kernel/units.js';
import { type Clock, sleep } from '../../core/ports/clock.js';
import type { TargetLosses } from '../../core/ports/disk-loss.js';
import { type Fault, nodesOf, stallsThread } from '../../core/ports/faults.js';
import { parseFileOperation } from '../../core/ports/file-operations.js';
import type { FunctionTracer, PausedEntry } from '../../core/ports/functions.js';
import type { ScheduledFault } from '../../results/store/schedule.js';
import type { FaultInjector } from '../cluster/fault-injector.js';
import type { FileOperationWatch } from '../context/trackers/file-operations.js';
import { NodeMapping } from '../context/trackers/roles.js';
import { findFunctions, requireFunctions } from './aim.js';
import type { ScheduleWatch } from './schedule-watch.js';

/** How often a fault checks whether an earlier fault has released its nodes. */
const RETRY_US = 1000;

interface ScheduleContext {
  readonly clock: Clock;
  readonly injector: FaultInjector;
  readonly signal: AbortSignal;
  readonly functions: FunctionTracer | undefined;
  readonly files: FileOperationWatch;
  /** Whether the schedule is of another build. A function that this one lacks is then no error, and is never entered. */
  readonly isOtherProgram?: boolean;
  /** The time from which the schedule counts. Default: now. */
  readonly startUs?: Micros;
  /** After this time, no fault waits for a function any longer. */
  readonly endUs: Micros;
  readonly leader: () => NodeId | undefined;
  /** Without it, faults begin at their times. */
  readonly watch?: ScheduleWatch | undefined;
  /** The run's roles, if more than its faults follow them. */
  readonly roles?: NodeMapping | undefined;
}

/** Injects and heals the faults at their times. */
export async function playFaults(faults: readonly ScheduledFault[], context: ScheduleContext): Promise<void> {
  const { clock, injector, signal, watch, startUs = clock.nowUs() } = context;
  const roles = context.roles ?? new NodeMapping();
  const leftUntil = (timeUs: Micros) => Math.max(0, startUs + timeUs - clock.nowUs());
  await Promise.all(
    faults.map(async (entry) => {
      const { fromUs, untilUs, nemesis, fault: scheduled, leader, at, after } = entry;
      const follows = watch && after && after.atUs < fromUs;
      await (follows ? watch.landmarks.sleep(clock, fromUs, after) : sleep(clock, leftUntil(fromUs)));
      // The node that enters the function must be the one that the fault hits, so its role is settled first.
      const isCast = at !== undefined && context.roles !== undefined;
      if (isCast) roles.align(leader, context.leader());
      const entered = at && (await entryAt({ ...at, node: isCast ? roles.playerOf(at.node) : at.node }, context));
      if (at && !entered) return;
      const lateUs = entered ? clock.nowUs() - startUs - fromUs : 0;
      const fault = roles.cast(scheduled, isCast ? undefined : leader, context.leader());
      // Wait until earlier faults have released this fault's nodes: healing them may take longer than when the schedule
      // was recorded.
      const isHold = entered !== undefined && stallsThread(fault);
      while (!isHold && injector.isBlocked(fault, entered) && !signal.aborted) await sleep(clock, RETRY_US);
      if (signal.aborted) return entered?.release();
      watch?.strike(entry, fault, clock.nowUs());
      const losses = lossesOf(entry, fault);
      if (untilUs === null) return await injector.injectLasting(nemesis, fault, entered, losses);
      const active = await injector.inject(nemesis, fault, entered, losses);
      await injector.hold(leftUntil(untilUs + lateUs));
      if (!signal.aborted) await injector.heal(active);
    }),
  );
}

function entryAt(
  at: NonNullable<ScheduledFault['at']>,
  { clock, files, functions, endUs, isOtherProgram }: ScheduleContext,
): Promise<PausedEntry | undefined> | undefined {
  if (parseFileOperation(at.function)) {
    const end = sleep(clock, Math.max(0, endUs - clock.nowUs()));
    return files.named(at.function, at.entry ?? 1, { clock, end, mayHit: (node) => node === at.node });
  }
  return functions?.next({
    ...at,
    functions: isOtherProgram
      ? findFunctions(at.function, functions)
      : requireFunctions(at.function, functions, 'the schedule'),
    untilUs: endUs,
  });
}

/** @param cast the fault with the nodes that it hits in this run */
function lossesOf({ fault, lost }: ScheduledFault, cast: Fault): TargetLosses | undefined {
  const lostBy = (index: number) => lost?.filter(({ node }) => node === nodesOf(fault)[index]) ?? [];
  return lost && new Map(nodesOf(cast).map((node, index) => [node, lostBy(index)]));
}
