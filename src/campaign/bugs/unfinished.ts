// When a night goes on shrinking a schedule that earlier nights have not finished.
import type { BugSchedule, NightlyResult } from '../../results/store/bugs.js';

/** The gap doubles with each try up to this many nights. A later build or a larger budget may still get further. */
const LONGEST_GAP = 16;

/** The number of the night that follows these. */
export function nightAfter(nights: readonly NightlyResult[]): number {
  return (nights.at(-1)?.number ?? 0) + 1;
}

/** How many nights after this one the schedule is shrunk further: 0 for this night itself. */
export function nightsUntilShrinking({ resumed }: Pick<BugSchedule, 'resumed'>, night: number): number {
  // The numbers begin again in a folder that has lost its list of nights.
  if (!resumed || night < resumed.night) return 0;
  return Math.max(0, resumed.night + Math.min(LONGEST_GAP, 2 ** resumed.times) - night);
}

export function isDueForShrinking(schedule: BugSchedule, night: number): boolean {
  return schedule.isUnshrunk === true && nightsUntilShrinking(schedule, night) === 0;
}

/** What to store of a schedule that this night has tried in vain to finish. */
export function resumedIn(night: number, { resumed }: BugSchedule): NonNullable<BugSchedule['resumed']> {
  return { times: (resumed?.times ?? 0) + 1, night };
}
