import type { ScheduledRun } from '../../results/store/schedule-file.js';

/** Later starts of the load: by a few calls, by a message, by a sync, and by a part of a heartbeat. */
const DELAYS_US = [30, 700, 4000, 25_000] as const;

/**
 * The same faults and operations with slightly other timing, the closest first. A delay keeps the first leader. After
 * each round of delays comes a try with other timeouts altogether.
 *
 * @param number from 1
 */
export function nearby(run: ScheduledRun, number: number): ScheduledRun {
  const { schedule } = run;
  const delayUs = DELAYS_US[(number - 1) % (DELAYS_US.length + 1)];
  if (delayUs !== undefined)
    return { ...run, schedule: { ...schedule, delayUs: (schedule.delayUs ?? 0) + delayUs + number } };
  const faults = schedule.faults.map(({ after: _, met, ...each }) => {
    const leader = each.leader ?? met?.leader;
    return { ...each, ...(leader !== undefined && { leader }) };
  });
  return { ...run, schedule: { ...schedule, faults, timing: (schedule.timing ?? 0) + number } };
}
