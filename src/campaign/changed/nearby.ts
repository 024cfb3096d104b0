import type { RunOptions } from '../../results/store/run-record.js';
import type { Schedule } from '../../results/store/schedule.js';

/** Gives the run for the try with this number, from 0. */
export type Timings = <Options extends RunOptions>(run: Options, number: number) => Options;

/** Later starts of the load: by a few calls, by a message, by a sync, and by a part of a heartbeat. */
const DELAYS_US = [30, 700, 4000, 25_000] as const;

/** For real time, where no two runs have the same timing. */
export const unchanged: Timings = (run) => run;

/**
 * The run itself, and then the same faults and operations with slightly other timing, the closest first. A delay keeps
 * the first leader. After each round of delays comes a try with other timeouts altogether. These tries find a failure
 * soonest, but they resemble each other too much to tell that it is gone.
 */
export const closest: Timings = (run, number) => {
  const { schedule } = run;
  const delayUs = DELAYS_US[(number - 1) % (DELAYS_US.length + 1)];
  if (!schedule || delayUs === undefined) return independent(run, number);
  return { ...run, schedule: { ...schedule, delayUs: (schedule.delayUs ?? 0) + delayUs + number } };
};

/**
 * The run itself, and then each try with timeouts and delays of its own. Faults hit the nodes that have the same roles.
 * A run without a schedule gets another seed.
 */
export const independent: Timings = (run, number) => {
  const { schedule, seed } = run;
  if (number === 0) return run;
  if (!schedule) return { ...run, seed: (seed + number) % 2 ** 32 };
  return { ...run, schedule: { ...byRole(schedule), timing: (schedule.timing ?? 0) + number } };
};

function byRole(schedule: Schedule): Schedule {
  const faults = schedule.faults.map(({ after: _, met, ...each }) => {
    const leader = each.leader ?? met?.leader;
    return { ...each, ...(leader !== undefined && { leader }) };
  });
  return { ...schedule, faults };
}
