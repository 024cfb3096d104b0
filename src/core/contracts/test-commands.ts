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
export const TEST_COMMAND = 'test-command';

/** The name of the workload that runs the commands, and of the check of their exit codes. */
export const TEST_COMMANDS = 'test-commands';

/** The prefixes of commands, in the order in which they run. */
export const ROLES = [
  'first_',
  'singleton_driver_',
  'serial_driver_',
  'parallel_driver_',
  'anytime_',
  'eventually_',
  'finally_',
] as const;
export type Role = (typeof ROLES)[number];

/** @param name `TEMPLATE/FILE` */
export function roleOf(name: string): Role | undefined {
  return ROLES.find((role) => name.startsWith(role, name.indexOf('/') + 1));
}

/** Whether the command runs after all faults are healed, and ends the run. */
export function runsAfterFaults(name: string): boolean {
  return roleOf(name) === 'eventually_' || roleOf(name) === 'finally_';
}

/** Whether the command is a driver or runs beside them. */
export function runsDuringFaults(name: string): boolean {
  return roleOf(name) !== 'first_' && !runsAfterFaults(name);
}

/** Whether a run has test commands in place of clients. */
export function runsCommands(run: {
  readonly system: { readonly testCommands?: boolean | TestCommands };
  readonly workload: { readonly needs: readonly string[] };
}): boolean {
  return Boolean(run.system.testCommands) && run.workload.needs.includes(TEST_COMMAND);
}

/**
 * The `clientPort` of a node that only test commands talk to. It is up while it runs. Once it has listened on any TCP port,
 * it is up only while it listens.
 */
export const ANY_PORT = 0;
