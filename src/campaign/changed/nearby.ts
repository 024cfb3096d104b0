import type { Micros } from '../../core/kernel/units.js';
import type { RunOptions } from '../../results/store/run-record.js';
import type { Schedule, ScheduledFault } from '../../results/store/schedule.js';
import { NodeMapping } from '../../run/context/trackers/roles.js';

/** Gives the run for the try with this number, from 0. */
export type RunForTry = <Options extends RunOptions>(run: Options, number: number) => Options;

/** Later starts of the load: by a few calls, by a message, by a sync, and by a part of a heartbeat. */
const DELAYS_US = [30, 700, 4000, 25_000] as const;

/** How many times as long a wide try takes for everything. */
const PACES = [1.5, 1, 2.5, 0.7] as const;

/** For real time, where no two runs have the same timing. */
export const sameTiming: RunForTry = (run) => run;

/**
 * The run itself, and then the same faults and operations with slightly other timing, the closest first. A delay keeps
 * the first leader. After each round of delays comes a try with other timeouts altogether. These tries find a failure
 * soonest, but they resemble each other too much to tell that it is gone.
 */
export const closestTimings: RunForTry = (run, number) => {
  const { schedule } = run;
  const delayUs = DELAYS_US[(number - 1) % (DELAYS_US.length + 1)];
  if (!schedule || delayUs === undefined) return independentTimings(run, number);
  return { ...run, schedule: { ...schedule, delayUs: (schedule.delayUs ?? 0) + delayUs + number } };
};

/**
 * The run itself, and then each try with timeouts and delays of its own. Faults hit the nodes that have the same roles.
 * A run without a schedule gets another seed.
 */
export const independentTimings: RunForTry = (run, number) => {
  const { schedule, seed } = run;
  if (number === 0) return run;
  if (!schedule) return { ...run, seed: (seed + number) % 2 ** 32 };
  return { ...run, schedule: { ...byRole(schedule), timing: (schedule.timing ?? 0) + number } };
};

/** Like `independentTimings`, but at another pace, and with the losses that the seed draws. So a slower or faster build gets its moment. */
export const wideTimings: RunForTry = (run, number) => {
  const own = independentTimings(run, number);
  if (!own.schedule) return own;
  const pace = PACES[number % PACES.length] as number;
  const paced = (timeUs: Micros) => Math.round(pace * timeUs);
  const { faults, operations, commands } = own.schedule;
  const schedule: Schedule = {
    ...own.schedule,
    faults: faults.map(({ after: _, lost: __, met, fromUs, untilUs, ...each }) => ({
      ...each,
      fromUs: paced(fromUs),
      untilUs: untilUs && paced(untilUs),
      ...(met && { met: {} }),
    })),
    ...(operations && { operations: operations.map((each) => ({ ...each, atUs: paced(each.atUs) })) }),
    ...(commands && { commands: commands.map((each) => (each.atUs ? { ...each, atUs: paced(each.atUs) } : each)) }),
  };
  // A system may refuse a shorter run.
  return { ...own, timeLimitMs: Math.ceil(Math.max(1, pace) * own.timeLimitMs), schedule };
};

/** The schedule with names that stand for roles. With traitors they cannot, because a swap would make further nodes traitors. */
function byRole(schedule: Schedule): Schedule {
  if (schedule.firstLeader !== undefined || schedule.faults.some(({ fault }) => fault.kind === 'byzantine'))
    return schedule;
  // Operations and events name the nodes of the failed run, so its faults must do so too.
  const roles = new NodeMapping();
  const faults = schedule.faults
    .toSorted((left, right) => left.fromUs - right.fromUs)
    .map(({ leader: named, lost, ...each }): ScheduledFault => {
      const fault = roles.cast(each.fault, named, each.met?.leader);
      const leader = each.met?.leader ?? (named && roles.playerOf(named));
      const cast = lost?.map((loss) => ({ ...loss, node: roles.playerOf(loss.node) }));
      return { ...each, fault, ...(leader !== undefined && { leader }), ...(cast && { lost: cast }) };
    });
  const firstLeader = faults[0]?.leader;
  return { ...schedule, faults, ...(firstLeader !== undefined && { firstLeader }) };
}
