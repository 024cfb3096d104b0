import type { BugFolder } from '../../results/store/bug-folder.js';
import type { BugsState } from '../../results/store/bugs.js';
import type { ScheduledRun } from '../../results/store/schedule-file.js';
import { withMigratedSchedules } from './migrations.js';

/** The folder's schedules, and those that the campaign has shrunk or migrated. */
export function schedulesAfter(before: BugFolder, { replays, occurrences }: BugsState): BugFolder['schedules'] {
  const schedules = withMigratedSchedules(before, replays);
  for (const { examined } of occurrences)
    if (examined) schedules.set(examined.schedule.file, examined.options as ScheduledRun);
  return schedules;
}
