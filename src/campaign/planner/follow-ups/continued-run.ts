import type { Quorums } from '../../../core/contracts/quorums.js';
import type { Bounds } from '../../../core/kernel/bounds.js';
import type { Random } from '../../../core/kernel/random.js';
import { type Micros, usFromMs } from '../../../core/kernel/units.js';
import type { Link } from '../../../core/ports/faults.js';
import type { ScheduledFault, ScheduledOperation } from '../../../results/store/schedule.js';
import type { ScheduledRun } from '../../../results/store/schedule-file.js';
import { drawLogUniform } from '../../drawing/option-space.js';
import type { RunWithWarning } from '../../runs/run-summary.js';

/** The quorums that a follow-up run's cuts aim at. */
export type CutSizes = Pick<Quorums, 'commit' | 'serving'>;

/** Makes the follow-up run of a warning. Its quorums are majorities by default. */
export type Continuation = (
  warned: RunWithWarning,
  electionMs: number,
  random: Random,
  quorums?: CutSizes,
) => ScheduledRun;

/**
 * The run with these faults, until `endMs`. The seed gives the operations of a run without episodes. Episodes add
 * operations around their faults, so those up to the step are listed. An even load follows them, or else `only`.
 */
export function continued(
  warned: RunWithWarning,
  unsorted: readonly ScheduledFault[],
  endMs: number,
  only?: readonly ScheduledOperation[],
): ScheduledRun {
  const { run, atUs } = warned;
  const faults = unsorted.toSorted((left, right) => left.fromUs - right.fromUs);
  const timeLimitMs = Math.ceil(endMs);
  if (!run.lean) return { ...run, timeLimitMs, schedule: { faults } };
  const earlier = run.schedule.operations?.filter((each) => each.atUs <= atUs) ?? [];
  const gapUs = Math.ceil(usFromMs(1000) / run.rate);
  const drawn = (earlier.findLast(({ number }) => number !== undefined)?.number ?? -1) + 1;
  const renewals = run.schedule.renewals?.filter((number) => number < drawn);
  const length = Math.floor((usFromMs(timeLimitMs) - 1 - atUs) / gapUs);
  const later =
    only ?? Array.from({ length }, (_, index) => ({ atUs: atUs + (index + 1) * gapUs, number: drawn + index }));
  return {
    ...run,
    timeLimitMs,
    schedule: { faults, operations: [...earlier, ...later], ...(renewals && { renewals }) },
  };
}

export function drawUs(elections: Bounds, electionMs: number, random: Random): Micros {
  return usFromMs(Math.round(electionMs * drawLogUniform(random, elections)));
}

export function cut(fromUs: Micros, untilUs: Micros, links: Link[]): ScheduledFault {
  return { fromUs: Math.max(0, fromUs), untilUs, nemesis: 'partition', fault: { kind: 'cut', links } };
}

/**
 * The faults that began by `atUs`. Those still in force end then, and those of `packet` at `packetsUntilUs`. A fault that
 * waits for a function or a file operation begins and ends later, by as much as it has waited.
 */
export function faultsUpTo({ schedule }: ScheduledRun, atUs: Micros, packetsUntilUs: Micros): ScheduledFault[] {
  return schedule.faults
    .filter((each) => each.fromUs <= atUs)
    .map((each) => {
      if (each.untilUs === null || each.untilUs <= atUs) return each;
      return { ...each, untilUs: each.nemesis === 'packet' ? packetsUntilUs : atUs + 1 };
    });
}
