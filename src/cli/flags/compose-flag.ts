import type { Command } from 'commander';
import type { System } from '../../core/contracts/system.js';
import { describeMachines } from '../../run/catalogue/compose/cluster.js';
import { namedFiles } from '../../run/catalogue/compose/named-files.js';
import { type ComposeSetup, readSetup, runnableSetup } from '../../run/catalogue/compose/setup.js';
import { fileOf, isBuiltInFile } from '../../run/catalogue/plugin-files.js';
import type { Session } from '../session.js';

const SYSTEM = 'compose';
const FLAG = '--compose';

/**
 * Lets `--compose FILE` stand for the built-in system that has this option, if the words name no other. The command then
 * says what it has made of the files.
 *
 * @param words what follows the command's name on the command line
 * @returns the words to parse instead of `words`
 */
export function withComposeFlag(
  command: Command,
  systems: ReadonlyMap<string, System>,
  words: readonly string[],
  session: Session,
): readonly string[] {
  if (!words.some((word) => word === FLAG || word.startsWith(`${FLAG}=`))) return words;
  const takingValues = [
    FLAG,
    '--services',
    ...command.options.flatMap(({ long, required }) => (required && long) || []),
  ];
  const named = words.find((word, at) => systems.has(word) && !takingValues.includes(words[at - 1] ?? ''));
  if ((named ?? SYSTEM) !== SYSTEM) return words;
  const system = systems.get(SYSTEM);
  if (system && isBuiltInFile(fileOf(system) ?? '')) command.hook('preAction', () => introduce(command, session));
  return named ? words : [SYSTEM, ...words];
}

interface Flags {
  readonly compose: string;
  readonly services?: string;
  readonly nodes?: unknown;
  readonly resume?: string;
}

function introduce(command: Command, session: Session): void {
  const { compose, services: given, nodes, resume } = command.opts<Flags>();
  // The paths are absolute in the results, so that those replay and resume from any folder.
  const paths = namedFiles(compose, session.folder).join();
  command.setOptionValueWithSource('compose', paths, 'cli');
  // A campaign that goes on keeps its stored choice of nodes.
  if (resume !== undefined && given === undefined) return;
  const services = given ?? allServers(readSetup({ compose: paths }, session.folder), nodes);
  if (services !== given) command.setOptionValueWithSource('services', services, 'cli');
  const setup = runnableSetup({ compose: paths, services });
  const { ofShell } = setup.project.variables;
  session.note(describeMachines(setup));
  if (setup.leftOut.length > 0) session.note(['Not carried over:', ...setup.leftOut].join('\n  '));
  if (ofShell.size === 0) return;
  session.note(
    `The services get your shell's ${[...ofShell].join(', ')}. A replay needs the same values. Assay does not store them, but they may appear in logs and errors.`,
  );
  if (process.platform !== 'linux')
    session.note(
      'For the simulator, put these variables into .env next to the compose file, because Assay runs in a container without them.',
    );
}

/**
 * The default of `--services`. Older results and command lines lack that option, and mean only the cluster's services.
 * Such a command line has their number in `--nodes`.
 */
function allServers({ members, servers }: ComposeSetup, nodes: unknown): string | undefined {
  const cluster = new Set(members.map(({ service }) => service));
  const isSame = servers.length === cluster.size && servers.every((name) => cluster.has(name));
  return isSame || servers.length === 0 || String(nodes) === String(members.length) ? undefined : servers.join();
}
