import type { MachineId } from '../ports/programs.js';

/** Where a system's test commands are: executable files in `FOLDER/TEMPLATE/`, whose names say when they run. */
export interface TestCommands {
  /** A folder of the machines. A relative path starts at the current folder. Default: `/opt/antithesis/test/v1`. */
  readonly folder?: string | URL;
  /** The nodes and companions that run them. Default: all that have them. */
  readonly machines?: readonly MachineId[];
  /** Whether some machine sends the set-up's event, for which commands and faults wait. Default: true. */
  readonly setUpEvent?: boolean;
  /** Whether the machines may have none. Their own commands are then the workload. Default: false. */
  readonly areOptional?: boolean;
}

/** The `f` of a command in a history. Its key is `TEMPLATE/FILE`, and its value the machine. */
export const TEST_COMMAND_F = 'test-command';

/** The name of the workload that runs the commands, and of the check of their exit codes. */
export const TEST_COMMANDS_NAME = 'test-commands';

/** The prefixes of commands, in the order in which they run. */
export const COMMAND_PREFIXES = [
  'first_',
  'singleton_driver_',
  'serial_driver_',
  'parallel_driver_',
  'anytime_',
  'eventually_',
  'finally_',
] as const;
export type CommandPrefix = (typeof COMMAND_PREFIXES)[number];

/** @param name `TEMPLATE/FILE` */
export function commandPrefixOf(name: string): CommandPrefix | undefined {
  return COMMAND_PREFIXES.find((role) => name.startsWith(role, name.indexOf('/') + 1));
}

/** Whether the command runs after all faults are healed, and ends the run. */
export function runsAfterFaults(name: string): boolean {
  return commandPrefixOf(name) === 'eventually_' || commandPrefixOf(name) === 'finally_';
}

/** Whether the command is a driver or runs beside them. */
export function runsDuringFaults(name: string): boolean {
  return commandPrefixOf(name) !== 'first_' && !runsAfterFaults(name);
}

/** Whether a run has test commands in place of clients. */
export function runsTestCommands(run: {
  readonly system: { readonly testCommands?: boolean | TestCommands };
  readonly workload: { readonly needs: readonly string[] };
}): boolean {
  return Boolean(run.system.testCommands) && run.workload.needs.includes(TEST_COMMAND_F);
}

/**
 * The `clientPort` of a node that only test commands talk to. It is up while it runs. Once it has listened on any TCP port,
 * it is up only while it listens.
 */
export const ANY_CLIENT_PORT = 0;
