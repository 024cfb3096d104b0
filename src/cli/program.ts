import { Command, CommanderError } from 'commander';
import { ownerOfError } from '../backends/stray-errors.js';
import { AssayError } from '../core/kernel/errors.js';
import { assayVersion } from '../run/record/versions.js';
import { type ExitCode, exitCodesHelp } from './exit-codes.js';
import { noteRepeatedFlags } from './flags/repeated-flags.js';
import { nodeShortcoming } from './required-node.js';
import { Session } from './session.js';

type AddCommand = (program: Command, session: Session) => void;

/**
 * The commands, in the order of the help. Each is loaded only when it is needed: `assay check` does not wait for the
 * code that starts containers.
 */
const COMMANDS: ReadonlyMap<string, () => Promise<AddCommand>> = new Map([
  ['run', async () => (await import('./commands/run.js')).addRun],
  ['maelstrom', async () => (await import('./commands/maelstrom.js')).addMaelstrom],
  ['certify', async () => (await import('./commands/certify.js')).addCertify],
  ['merge', async () => (await import('./commands/merge.js')).addMerge],
  ['hunt', async () => (await import('./commands/hunt.js')).addHunt],
  ['explore', async () => (await import('./commands/explore.js')).addExplore],
  ['shrink', async () => (await import('./commands/shrink.js')).addShrink],
  ['verify', async () => (await import('./commands/verify.js')).addVerify],
  ['check', async () => (await import('./commands/check.js')).addCheck],
  ['prove-fix', async () => (await import('./commands/prove-fix.js')).addProveFix],
  ['replay', async () => (await import('./commands/replay.js')).addReplay],
  ['report', async () => (await import('./commands/report.js')).addReport],
  ['serve', async () => (await import('./commands/serve.js')).addServe],
  ['spec', async () => (await import('./commands/spec.js')).addSpec],
  ['list', async () => (await import('./commands/list.js')).addList],
  ['new', async () => (await import('./commands/new.js')).addNew],
  ['build', async () => (await import('./commands/build.js')).addBuild],
  ['doctor', async () => (await import('./commands/doctor.js')).addDoctor],
  ['clean', async () => (await import('./commands/clean.js')).addClean],
]);

/** Commands that take the options of the chosen system as flags. */
const TAKES_SYSTEM_FLAGS: ReadonlySet<string> = new Set(['run', 'certify', 'hunt', 'explore']);

/** Executes one command line and returns its exit code. Never throws. */
export async function runCommandLine(args: readonly string[]): Promise<ExitCode> {
  // What follows `--` is not for Assay.
  const session = new Session(args.slice(0, args.includes('--') ? args.indexOf('--') : undefined).includes('--json'));
  // Without this, Node would exit with 1, which means that a violation was found.
  process.on('uncaughtException', (error) => {
    if (ownerOfError()) return;
    session.fail(error);
    process.exit(session.exitCode);
  });
  const words = withHelpAsFlag(args);
  let program: Command | undefined;
  try {
    // Checked before a command is loaded: an old Node lacks functions that the commands import. `doctor` reports it itself.
    const shortcoming = nodeShortcoming(process.versions.node);
    if (shortcoming && words[0] !== 'doctor') throw shortcoming;
    program = await buildProgram(words[0], session);
    const parsed = await withSystemFlags(program, words, session);
    noteRepeatedFlags(program, session);
    await program.parseAsync(parsed, { from: 'user' });
  } catch (error) {
    if (!(error instanceof CommanderError)) session.fail(error);
    else if (error.exitCode !== 0) session.fail(asAssayError(error, commandOf(program, words)));
  }
  return session.exitCode;
}

/** Builds the program with the given command only. If there is no such command, the help needs all commands. */
async function buildProgram(name: string | undefined, session: Session): Promise<Command> {
  const program = new Command('assay')
    .description('Certifies consensus implementations: runs a cluster under faults and judges what happened.')
    .version(assayVersion(), '-v, --version', 'print the version')
    .helpOption('-h, --help', 'show this help')
    .helpCommand(false)
    .addHelpText('after', `\nOptions of a command: assay COMMAND --help\n\n${exitCodesHelp()}`)
    .exitOverride()
    .configureOutput({ outputError: () => {} });
  const command = COMMANDS.get(name ?? '');
  for (const load of command ? [command] : COMMANDS.values()) (await load())(program, session);
  return program;
}

/** Gives the command the flags of systems, if it takes them. Returns the words to parse. */
async function withSystemFlags(
  program: Command,
  words: readonly string[],
  session: Session,
): Promise<readonly string[]> {
  const [name = '', ...rest] = words;
  const command = program.commands.find((each) => each.name() === name);
  if (command === undefined || !TAKES_SYSTEM_FLAGS.has(name)) return words;
  const { loadCatalogue } = await import('../run/catalogue/catalogue.js');
  const { addSystemFlags } = await import('./flags/system-flags.js');
  const { systems, broken = [] } = await loadCatalogue(session.folder);
  // The flags of a broken system would be called unknown.
  const meant = broken.find(({ kind, names }) => kind === 'systems' && names.includes(rest[0] ?? ''));
  if (meant) throw meant.error;
  return [name, ...addSystemFlags(command, systems.values(), rest)];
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
    return new AssayError('bad-argument', 'a command is missing', `Choose from: ${names.join(', ')}.`);
  }
  const [message = '', ...hints] = error.message.replace(/^error: /, '').split('\n');
  const suggestion = hints.map((hint) => hint.replace(/^\(|\)$/g, '')).join(' ');
  const path = [
    ...(command?.parent?.parent ? [command.parent.name()] : []),
    ...(command?.parent ? [command.name()] : []),
  ];
  return new AssayError('bad-argument', message, suggestion || `See \`${['assay', ...path, '--help'].join(' ')}\`.`);
}
