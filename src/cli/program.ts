import { setImmediate } from 'node:timers/promises';
import { Command, CommanderError } from 'commander';
import { NeedsContainerError } from '../backends/needs-container.js';
import { ownerOfError } from '../backends/stray-errors.js';
import { AssayError } from '../core/kernel/errors.js';
import { watchBuilds } from '../core/modules/builds.js';
import { assayBuild } from '../run/record/assay-build.js';
import { COMMANDS } from './command-list.js';
import { EXIT, exitCodesHelp } from './exit-codes.js';
import { handleRepeatedFlags } from './flags/repeated-flags.js';
import { followVerboseFlag } from './flags/verbose-flag.js';
import { layOutHelp } from './help-layout.js';
import { nodeVersionError } from './required-node.js';
import { Session } from './session.js';

/** Commands that take the options of the chosen system as flags. */
const TAKES_SYSTEM_FLAGS: ReadonlySet<string> = new Set(['run', 'certify', 'hunt', 'explore', 'doctor']);

/** Commands that repeat a stored run, and take the options of its system as flags. */
const REPEATS_RUN: ReadonlySet<string> = new Set(['replay', 'debug', 'prove-fix', 'shrink']);

const EXAMPLES = `Examples:
  assay run raft --reads follower      find a stale read in the reference Raft
  assay hunt maelstrom --bin ./node.py --backend sim
                                       search for bugs in your Maelstrom node
  assay check history.edn              check a history that Jepsen recorded`;

/** npx takes an option that directly follows `assay` for its own, unless `--` comes first. */
const WITH_NPX = `Options of a command: npx --no assay COMMAND --help
This help: npx --no assay help
The version: npx --no -- assay --version`;

/**
 * Executes one command line and returns its exit code. Never throws.
 *
 * @param startedMs when the command began, on the clock `performance.now`. Default: now.
 */
export async function runCommandLine(given: readonly string[], startedMs?: number): Promise<number> {
  const args = withCommandApart(given);
  // Look for `--json` only before `--`, because the words after it are not for Assay.
  const json = args.slice(0, args.includes('--') ? args.indexOf('--') : undefined).includes('--json');
  const session = new Session(json, startedMs);
  // Handle uncaught errors here. Otherwise Node would exit with 1, which is the code for a violation.
  process.on('uncaughtException', (error) => {
    if (ownerOfError()) return;
    session.fail(error);
    process.exit(session.exitCode);
  });
  const words = withHelpAsFlag(args);
  let program: Command | undefined;
  const stopWatching = watchBuilds(({ doing }) =>
    session.noteOnce(`${doing.replace(/^./, (first) => first.toUpperCase())}. Later commands reuse the result.`),
  );
  try {
    // Check Node's version before a command is loaded, because an old Node lacks functions that the commands import.
    // `doctor` is exempt: it reports the version itself.
    const shortcoming = nodeVersionError(process.versions.node);
    if (shortcoming && words[0] !== 'doctor') throw shortcoming;
    program = await buildProgram(words, session);
    const parsed = await withSystemFlags(program, words, session);
    handleRepeatedFlags(program, session);
    followVerboseFlag(program, session);
    await program.parseAsync(parsed, { from: 'user' });
  } catch (error) {
    if (error instanceof NeedsContainerError) {
      const { runInContainer } = await import('./container/in-container.js');
      await runInContainer(args, commandOf(program, words)?.opts() ?? {}, error, session);
    } else if (!(error instanceof CommanderError)) session.fail(error);
    else if (error.exitCode !== 0) session.fail(asAssayError(error, commandOf(program, words)));
  }
  // Let a failed write of the last output be reported.
  await setImmediate();
  stopWatching();
  return session.hasLostOutput && session.exitCode !== EXIT.invalid ? EXIT.harnessFailure : session.exitCode;
}

/**
 * Builds the program, and loads only the command that `words` names. The other commands get only their help entries.
 */
async function buildProgram(words: readonly string[], session: Session): Promise<Command> {
  const program = new Command('assay')
    .description('Certifies consensus implementations: runs a cluster under faults and checks the results.')
    .version(assayBuild().version, '-v, --version', 'print the version and the commit')
    .helpOption('-h, --help', 'show this help')
    .helpCommand(false)
    .addHelpText('after', `\n${EXAMPLES}\n\n${WITH_NPX}\n\n${exitCodesHelp()}`)
    .exitOverride()
    .configureOutput({ outputError: () => {} });
  const named = words.find((word) => COMMANDS.some(({ name }) => name === word));
  for (const { name, group, summary, description, load } of COMMANDS) {
    if (name === named) (await load())(program, session);
    else program.command(name);
    program.commands.at(-1)?.description(description).summary(summary).helpGroup(group);
  }
  for (const command of program.commands) layOutHelp(command);
  // Configure the help last, so that the commands do not inherit the setting.
  return program.configureHelp({ subcommandTerm: (command) => command.name() });
}

/** Gives the command the flags of systems, if it takes them. Returns the words to parse. */
async function withSystemFlags(
  program: Command,
  words: readonly string[],
  session: Session,
): Promise<readonly string[]> {
  const [name = '', ...rest] = words;
  const command = program.commands.find((each) => each.name() === name);
  if (command && REPEATS_RUN.has(name)) {
    const { addFlagsOfStoredSystem } = await import('./flags/system-flags.js');
    return [name, ...(await addFlagsOfStoredSystem(command, rest, session.folder))];
  }
  if (command === undefined || !TAKES_SYSTEM_FLAGS.has(name)) return words;
  // Without a system, `doctor` must work whatever this machine lacks.
  if (name === 'doctor' && rest.every((word) => word.startsWith('-') && !word.startsWith('--compose'))) return words;
  const { loadCatalogue } = await import('../run/catalogue/catalogue.js');
  const { addSystemFlags } = await import('./flags/system-flags.js');
  const { systems, broken = [] } = await loadCatalogue(session.folder);
  // Report a broken system now. Otherwise its flags would be reported as unknown.
  const meant = broken.find(({ kind, names }) => kind === 'systems' && names.includes(rest[0] ?? ''));
  if (meant) throw meant.error;
  const { withComposeFlag } = await import('./flags/compose-flag.js');
  return [name, ...addSystemFlags(command, systems.values(), withComposeFlag(command, systems, rest, session))];
}

/** Puts `--` after `debug … --exec NODE`, because the flags that follow are those of the user's command. */
function withCommandApart(args: readonly string[]): readonly string[] {
  const at = args.findIndex((word) => /^--(exec(=|$)|$)/.test(word));
  if (args[0] !== 'debug' || at < 0 || args[at] === '--') return args;
  const end = at + (args[at] === '--exec' ? 2 : 1);
  return end >= args.length || args[end] === '--' ? args : args.toSpliced(end, 0, '--');
}

/** Turns `assay help run` into `assay run --help`, and `assay` alone into `assay --help`. */
function withHelpAsFlag(args: readonly string[]): string[] {
  const [first, ...rest] = args;
  if (first === undefined) return ['--help'];
  return first === 'help' ? [...rest, '--help'] : [...args];
}

/** The command that the words name: `assay`, `assay run`, `assay spec check`. */
function commandOf(program: Command | undefined, words: readonly string[]): Command | undefined {
  let command = program;
  for (const word of words) {
    const subcommand = command?.commands.find((each) => each.name() === word);
    if (subcommand === undefined) break;
    command = subcommand;
  }
  return command;
}

/** Gives Commander's errors the form of all others: what is wrong, then a way out. */
function asAssayError(error: CommanderError, command: Command | undefined): AssayError {
  if (error.code === 'commander.help') {
    const names = command?.commands.map((each) => each.name()) ?? [];
    return new AssayError('bad-argument', 'you did not name a command', `Choose from: ${names.join(', ')}.`);
  }
  const [message = '', ...hints] = error.message.replace(/^error: /, '').split('\n');
  const suggestion = hints.map((hint) => hint.replace(/^\(|\)$/g, '')).join(' ');
  const path = [
    ...(command?.parent?.parent ? [command.parent.name()] : []),
    ...(command?.parent ? [command.name()] : []),
  ];
  // npx would take a `--help` that directly follows `assay` for its own.
  const help = ['npx --no assay', ...(path.length > 0 ? [...path, '--help'] : ['help'])].join(' ');
  return new AssayError('bad-argument', message, suggestion || `See \`${help}\`.`);
}
