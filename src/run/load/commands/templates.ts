import { posix, resolve } from 'node:path';
import { fileURLToPath } from 'node:url';
import type { Cluster } from '../../../backends/cluster.js';
import type { System } from '../../../core/contracts/system.js';
import {
  COMMAND_PREFIXES,
  type CommandPrefix,
  commandPrefixOf,
  runsDuringFaults,
  type TestCommands,
} from '../../../core/contracts/test-commands.js';
import { didYouMean } from '../../../core/kernel/did-you-mean.js';
import { AssayError } from '../../../core/kernel/errors.js';
import { groupBy } from '../../../core/kernel/maps.js';
import type { ListedFile, MachineId, ProgramRunner } from '../../../core/ports/programs.js';

const FOLDER = '/opt/antithesis/test/v1';
const HELPER = 'helper_';

/** The words by which a note tells of a file or a template that is left out. */
export const NOT_RUN_NOTE = 'is never run:';

/** It continues "let a machine". */
export const SET_UP_ADVICE = 'append {"antithesis_setup":{"status":"complete"}} to $ANTITHESIS_OUTPUT_DIR/sdk.jsonl';

/** A command on one machine. Several machines may have one of the same name. */
export interface TestCommand {
  /** `TEMPLATE/FILE` */
  readonly name: string;
  readonly role: CommandPrefix;
  readonly machine: MachineId;
  readonly path: string;
}

export interface FoundCommands {
  /** The commands of each template that has something to run under faults. */
  readonly templates: ReadonlyMap<string, readonly TestCommand[]>;
  /** A sentence for each file and template that is left out, except for helpers. */
  readonly leftOut: readonly string[];
}

export function settingsOf({ testCommands }: System): TestCommands {
  return typeof testCommands === 'object' ? testCommands : {};
}

/** @throws AssayError `unsupported` unless the cluster's machines can run programs */
export function programRunnerOf({ programs }: Cluster, { name }: System): ProgramRunner {
  if (programs) return programs;
  const wayOut = "Set an image or a Linux program in the adapter's `node`.";
  throw new AssayError('unsupported', `the machines of ${name} cannot run test commands`, wayOut);
}

/**
 * @param mayLack whether the machines may have no commands at all
 * @throws AssayError `not-found` if no template has a driver
 */
export async function findCommands(cluster: Cluster, system: System, mayLack = false): Promise<FoundCommands> {
  const programs = programRunnerOf(cluster, system);
  const all = [...programs.companions, ...cluster.nodes];
  const { folder: given = FOLDER, machines = all } = settingsOf(system);
  const stranger = machines.find((machine) => !all.includes(machine));
  if (stranger !== undefined) {
    const message = `\`testCommands.machines\` of ${system.name} names ${stranger}, which is not a machine in this run`;
    throw new AssayError('bad-option', message, `Its machines are ${all.join(', ')}.`);
  }
  const path = typeof given === 'string' ? given : fileURLToPath(given);
  const folder = posix.isAbsolute(path) ? posix.resolve(path) : resolve(path);
  const lists = await Promise.all(machines.map((machine) => programs.filesIn(machine, folder)));
  const found = templatesAmong(
    machines.flatMap((machine, index) => (lists[index] ?? []).map((file) => ({ machine, ...file }))),
    folder,
  );
  if (found.templates.size > 0 || (mayLack && found.leftOut.length === 0)) return found;
  throw new AssayError(
    'not-found',
    [`no machine of ${system.name} has a driver command in ${folder}`, ...found.leftOut].join('\n'),
    `Add an executable file such as ${folder}/main/parallel_driver_load, or write an adapter with a client: \`assay new system NAME --compose FILE\`. If a slow set-up writes the commands, raise --start-timeout.${settingsOf(system).areOptional ? ` If a container's own command is the workload, let it ${SET_UP_ADVICE}.` : ''}`,
  );
}

/**
 * Sorts the files below a folder into templates.
 *
 * @throws AssayError `bad-file` if a command cannot be executed: it may be the one check that fails
 */
export function templatesAmong(
  files: readonly (ListedFile & Pick<TestCommand, 'machine'>)[],
  folder: string,
): FoundCommands {
  const leftOut = new Set<string>();
  const commands = files.flatMap(({ machine, path, isExecutable }): TestCommand[] => {
    const name = posix.relative(folder, path);
    const parts = name.split('/');
    if (parts.some((part) => part.startsWith(HELPER))) return [];
    const role = commandPrefixOf(name);
    if (!isExecutable) {
      // A command's source or backup may lie beside it, and only one machine of an image may need it.
      const isSource = files.some((other) => other.isExecutable && stemOf(other.path) === stemOf(path));
      if (parts.length !== 2 || role === undefined) return [];
      const wayOut = `Make the file executable with \`chmod +x\`. If it is not a test command, begin its name with ${HELPER}.`;
      if (!isSource)
        throw new AssayError('bad-file', `the test command ${path} on ${machine} is not executable`, wayOut);
      leftOut.add(`${name} on ${machine} ${NOT_RUN_NOTE} it is not executable.`);
    } else if (parts.length !== 2) leftOut.add(`${name} ${NOT_RUN_NOTE} it is not directly in a template's folder.`);
    else if (role === undefined)
      leftOut.add(`${name} ${NOT_RUN_NOTE} it begins with none of ${COMMAND_PREFIXES.join(', ')}.`);
    else return [{ name, role, machine, path }];
    return [];
  });
  commands.sort((left, right) => Number(left.name > right.name) - Number(left.name < right.name));
  const templates = new Map(groupBy(commands, templateOf));
  for (const [template, own] of templates) {
    if (own.some(({ name }) => runsDuringFaults(name))) continue;
    templates.delete(template);
    leftOut.add(`The template ${template} ${NOT_RUN_NOTE} it has no driver and no anytime_ command.`);
  }
  return { templates, leftOut: [...leftOut] };
}

function stemOf(path: string): string {
  return path.replace(/[.~][^/]*$/, '');
}

export function templateOf({ name }: Pick<TestCommand, 'name'>): string {
  return name.slice(0, name.indexOf('/'));
}

/** @throws AssayError `unknown-name` */
export function templateNamed(name: string, { templates }: FoundCommands): readonly TestCommand[] {
  const commands = templates.get(name);
  if (commands) return commands;
  throw new AssayError('unknown-name', `there is no template "${name}"`, didYouMean(name, templates.keys()));
}
