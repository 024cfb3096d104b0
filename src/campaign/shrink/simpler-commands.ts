import { commandPrefixOf, runsDuringFaults } from '../../core/contracts/test-commands.js';
import { msFromUs } from '../../core/kernel/units.js';
import type { ScheduledRun } from '../../results/store/schedule-file.js';
import type { Simplification } from './shrinker.js';
import { shorterLists, withSchedule } from './simpler-schedules.js';

// No fault is moved to an earlier time: a driver that meets one as it starts may fail in the same way for another reason.

/** Keeps `first_`, on which the others rely, and the closing command. */
export const fewerCommands: Simplification<ScheduledRun> = {
  name: 'fewer commands',
  candidates({ options }) {
    const { commands: all = [] } = options.schedule;
    const drivers = all.filter(({ name }) => runsDuringFaults(name));
    const names = [...new Set(drivers.map(({ name }) => name))];
    const lists = [...names.map((name) => drivers.filter((each) => each.name !== name)), ...shorterLists(drivers)];
    return lists
      .filter((kept) => kept.length > 0)
      .map((kept) =>
        withSchedule(options, { commands: all.filter((each) => !runsDuringFaults(each.name) || kept.includes(each)) }),
      );
  },
};

/** Ends the load once the last command has started and the last fault is healed. */
export const trimIdleEnd: Simplification<ScheduledRun> = {
  name: 'an earlier end',
  candidates({ options }) {
    const { commands = [], faults } = options.schedule;
    const timesUs = [...commands.map(({ atUs = 0 }) => atUs), ...faults.map(({ untilUs }) => untilUs ?? Infinity)];
    const timeLimitMs = Math.ceil(msFromUs(Math.max(0, ...timesUs))) + 1;
    // A singleton ends the load by itself.
    const isWorthIt =
      timeLimitMs < options.timeLimitMs / 2 &&
      !commands.some(({ name }) => commandPrefixOf(name) === 'singleton_driver_');
    return isWorthIt ? [{ ...options, timeLimitMs }] : [];
  },
};
