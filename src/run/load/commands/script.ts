import { type CommandPrefix, runsAfterFaults, runsDuringFaults } from '../../../core/contracts/test-commands.js';
import { AssayError } from '../../../core/kernel/errors.js';
import type { Random } from '../../../core/kernel/random.js';
import type { Micros } from '../../../core/kernel/units.js';
import type { ScheduledCommand } from '../../../results/store/schedule.js';
import { type FoundCommands, type TestCommand, templateNamed, templateOf } from './templates.js';

/** What one run does with a template. */
export interface CommandPlan {
  readonly first: TestCommand | undefined;
  /** One singleton, or else the serial and parallel drivers. */
  readonly drivers: readonly TestCommand[];
  readonly anytime: readonly TestCommand[];
  /** For a schedule: when each of those starts. Undefined: the run draws them. */
  readonly listed?: readonly { readonly command: TestCommand; readonly atUs: Micros | undefined }[];
  /** The first of these that the rules allow ends the run. */
  readonly closing: readonly TestCommand[];
}

/** @param template Default: a random one. */
export function drawCommandPlan(found: FoundCommands, template: string | undefined, random: Random): CommandPlan {
  const commands = templateNamed(template ?? random.fork('template').pick([...found.templates.keys()]), found);
  const having = (...roles: CommandPrefix[]) => commands.filter(({ role }) => roles.includes(role));
  const shuffled = (...roles: CommandPrefix[]) => random.fork(roles.join()).shuffle(having(...roles));
  const [driver] = shuffled('singleton_driver_', 'serial_driver_', 'parallel_driver_');
  return {
    first: shuffled('first_')[0],
    drivers: driver?.role === 'singleton_driver_' ? [driver] : having('serial_driver_', 'parallel_driver_'),
    anytime: having('anytime_'),
    closing: shuffled('eventually_', 'finally_'),
  };
}

/** @throws AssayError `bad-argument` if no machine has such a command, or the prefixes forbid the list */
export function listedCommandPlan(found: FoundCommands, scheduled: readonly ScheduledCommand[]): CommandPlan {
  const all = [...found.templates.values()].flat();
  const entries = scheduled.map(({ name, machine, atUs }, index) => {
    const command = all.find((each) => each.name === name && each.machine === (machine ?? each.machine));
    if (command) return { command, atUs };
    const known = all.map((each) => `${each.name} on ${each.machine}`).join(', ');
    const message = `command ${index + 1} of the schedule is ${name}, which ${machine ?? 'the cluster'} does not have`;
    throw new AssayError('bad-argument', message, `The commands are ${known}.`);
  });
  const commands = entries.map(({ command }) => command);
  const having = (role: CommandPrefix) => commands.filter((each) => each.role === role);
  const listed = entries.filter(({ command }) => runsDuringFaults(command.name));
  const drivers = listed.map(({ command }) => command).filter(({ role }) => role !== 'anytime_');
  const broken =
    (new Set(commands.map(templateOf)).size > 1 && 'commands of several templates') ||
    (having('first_').length > 1 && 'several first_ commands') ||
    (having('singleton_driver_').length > 0 && drivers.length > 1 && 'a singleton_driver_ and another driver');
  if (broken) throw new AssayError('bad-argument', `the schedule has ${broken}`, 'Keep only one of them.');
  const closing = commands.filter(({ name }) => runsAfterFaults(name));
  return { first: having('first_')[0], drivers, anytime: having('anytime_'), listed, closing };
}
