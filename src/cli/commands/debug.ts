import { resolve } from 'node:path';
import type { Command } from 'commander';
import { AssayError } from '../../core/kernel/errors.js';
import { twinOf } from '../../core/ports/traitors.js';
import { ResultsStore } from '../../results/store/results.js';
import type { DebugTool } from '../../run/diagnosis/debug/debug-tool.js';
import type { NonLinuxHint } from '../../run/diagnosis/debug/non-linux-nodes.js';
import { type OutcomeMoment, parseStopPoint, type StopPoint } from '../../run/diagnosis/debug/stop-point.js';
import { flagName } from '../../run/record/replay-command.js';
import { resultsFlag } from '../flags/results-flag.js';
import { secretsFlag } from '../flags/secrets-flags.js';
import { trustFlag } from '../flags/trust-flag.js';
import { integerFlag } from '../flags/typed-flags.js';
import { loadDebugTarget } from '../load-replay.js';
import { debugFlagHints } from '../output/print-stop.js';
import { performDebug, requireReplayable } from '../perform-debug.js';
import type { Session } from '../session.js';

interface DebugFlags {
  readonly results: string;
  readonly at?: readonly string[];
  readonly node?: string;
  readonly nth?: number;
  readonly stacks?: boolean;
  readonly allStacks?: boolean;
  readonly core?: string | true;
  readonly files?: string;
  readonly pcap?: string;
  readonly exec?: string;
  readonly gdb?: string;
  readonly inspect?: boolean;
  readonly port?: number;
}

const VIOLATION = 'violation:';

/** How long `--inspect` waits for a client if there is no terminal, at which somebody could end it. */
const UNATTENDED_MS = 60_000;

/** `assay debug <run>`: stops a replay at a moment, and looks inside the nodes. */
export function addDebugCommand(program: Command, session: Session): void {
  program
    .command('debug <run> [command...]')
    .usage('<run> [options] [--gdb <node> [-- arguments of gdb] | --exec <node> [command...]]')
    .option(
      '--at <moment>',
      'where to stop: 1.25s, step:3, function:NAME, log:TEXT or violation:NAME (default: the first violation)',
      (moment: string, earlier: readonly string[] | undefined) => [...(earlier ?? []), moment],
    )
    .option('--node <node>', 'the node to inspect; --at function: and --at log: then watch only this node', machineName)
    .addOption(
      integerFlag('nth', 'with --at function: or --at log:, stop at the nth match (default: 1)', { min: 1, max: 1e9 }),
    )
    .option('--pcap <file>', 'write the network traffic up to the stop into this file, for Wireshark')
    .option('--stacks', "print the stacks of the program's threads, goroutines and tasks (the default)")
    .option('--all-stacks', 'print all stacks in full, including the frames of the runtime')
    .option('--core [folder]', "write a core dump of each node's program, for gdb or Delve (default folder: .)")
    .option(
      '--files <folder>',
      "write each node's files into this new folder, including their state before and after a power failure",
    )
    .option(
      '--gdb <node>',
      'attach gdb to this node, or to one program on the node with NODE:NAME; put arguments for gdb after --',
      machineName,
    )
    .option('--inspect', "wait for Chrome or an editor to attach to Node's inspector, for nodes in TypeScript")
    .addOption(
      integerFlag('port', 'with --gdb or --inspect, wait for an editor at this port of 127.0.0.1', {
        min: 0,
        max: 65_535,
      }),
    )
    .option(
      '--exec <node>',
      'run a command on this node (default: a shell); everything after the node is the command',
      machineName,
    )
    .addOption(trustFlag())
    .addOption(secretsFlag())
    .addOption(resultsFlag())
    .action(async (run: string, command: string[], flags: DebugFlags, own: Command) => {
      refuseConflicts(flags, command);
      const asked = askedMoment(flags, session);
      const { folder } = session;
      const loaded = await loadDebugTarget(run, new ResultsStore(flags.results), session, own);
      requireReplayable(loaded);
      const { nonLinuxNodesOf } = await import('../../run/diagnosis/debug/non-linux-nodes.js');
      const others = nonLinuxNodesOf({ ...loaded, run });
      if (others) refuseLinuxFlags(flags, asked.kind === 'function', others);
      const looks = await looksOf(folder === session.folder ? flags : writingFrom(folder, flags), command, session);
      if (looks.length === 0 && flags.gdb === undefined && !flags.inspect)
        looks.push(await stacksOf(flags, (line) => session.print(line), others), debugFlagHints(session));
      const streamHash = loaded.kind === 'run' ? loaded.earlier.streamHash : undefined;
      if (flags.inspect) {
        const { InspectorTool } = await import('../../run/diagnosis/debug/inspector/inspector-tool.js');
        const patienceMs = process.stdin.isTTY ? Number.POSITIVE_INFINITY : UNATTENDED_MS;
        const { node, port } = flags;
        looks.push(new InspectorTool({ node, port, patienceMs, streamHash }, (line) => session.print(line)));
      }
      if (flags.gdb !== undefined) {
        const { GdbTool } = await import('../../run/diagnosis/debug/gdb.js');
        looks.push(new GdbTool({ target: flags.gdb, port: flags.port, args: command, streamHash }, session));
      }
      // With --exec, stdout belongs to the user's command.
      await performDebug(loaded, { asked, node: flags.node, looks, isQuiet: flags.exec !== undefined }, session);
    });
}

/** An archive changes the working folder, but the outputs belong into the user's. */
function writingFrom(folder: string, flags: DebugFlags): DebugFlags {
  const { pcap, files, core } = flags;
  return {
    ...flags,
    ...(pcap && { pcap: resolve(folder, pcap) }),
    ...(files && { files: resolve(folder, files) }),
    ...(core && { core: resolve(folder, core === true ? '.' : core) }),
  };
}

/** The last `--at` counts. But a step that is added to a printed `--at violation:NAME` is of that violation's story. */
function askedMoment({ at = [], ...flags }: DebugFlags, session: Session): StopPoint | OutcomeMoment {
  const [last, ...earlier] = at.toReversed();
  const asked = parseStopPoint({ ...flags, at: last });
  const violation = asked.kind === 'step' ? earlier.find((each) => each.startsWith(VIOLATION)) : undefined;
  for (const each of earlier)
    if (each !== violation && each !== last) session.noteUnused(`--at ${each}`, `--at ${last} follows it`);
  return asked.kind === 'step' ? { ...asked, name: violation?.slice(VIOLATION.length) } : asked;
}

/** Keyboards lack the prime of a twin's name, so an apostrophe stands for it. */
function machineName(text: string): string {
  return text.replace(/^(n\d+)'/, (_, node: string) => twinOf(node));
}

function refuseConflicts({ exec, gdb, inspect, port }: DebugFlags, [word]: readonly string[]): void {
  const refuse = (message: string, wayOut: string): never => {
    throw new AssayError('bad-argument', message, wayOut);
  };
  if (gdb !== undefined && exec !== undefined)
    refuse('--exec cannot be combined with --gdb, because --exec ends the replay', 'Pass only one of these flags.');
  if (inspect && (gdb ?? exec) !== undefined)
    refuse(
      '--inspect is for nodes in TypeScript, and --gdb and --exec are for Linux programs',
      'Pass only one of these flags.',
    );
  if (port !== undefined && gdb === undefined && !inspect)
    refuse('--port needs --gdb or --inspect', 'Add --gdb NODE or --inspect.');
  if (word === undefined) return;
  if (port !== undefined && !inspect)
    refuse(
      `with --port, Assay does not start gdb, so it cannot pass "${word}" to gdb`,
      'Remove --port or the gdb arguments.',
    );
  if (exec === undefined && gdb === undefined) {
    const wayOut = 'Quote a value that contains spaces. To run a command, put it after --exec NODE.';
    refuse(`debug takes one run, but "${word}" follows it`, wayOut);
  }
}

function refuseLinuxFlags(flags: DebugFlags, isAtFunction: boolean, { kind, wayOut }: NonLinuxHint): void {
  const linuxFlag = (['gdb', 'exec', 'core', 'stacks', 'allStacks'] as const).find((name) => flags[name] !== undefined);
  const wanted = linuxFlag ? `--${flagName(linuxFlag)}` : isAtFunction && '--at function:';
  if (wanted)
    throw new AssayError('unsupported', `${wanted} needs a Linux program, and these nodes are ${kind}`, wayOut);
}

/** What the flags ask for, in the order in which it happens. */
async function looksOf(flags: DebugFlags, command: readonly string[], session: Session): Promise<DebugTool[]> {
  const looks: DebugTool[] = [];
  const print = (line: string): void => (flags.exec === undefined ? session.print(line) : session.note(line));
  if (flags.pcap !== undefined)
    looks.push(
      (await import('../../run/diagnosis/debug/packets/capture-tool.js')).packetCaptureTool(flags.pcap, print),
    );
  if (flags.files !== undefined)
    looks.push((await import('../../run/diagnosis/debug/files/files-tool.js')).filesTool(flags.files, print));
  if (flags.core !== undefined) {
    const { coreDumpTool } = await import('../../run/diagnosis/debug/core-dump-tool.js');
    looks.push(coreDumpTool(flags.core === true ? '.' : flags.core, flags.node, print));
  }
  if (flags.stacks || flags.allStacks) looks.push(await stacksOf(flags, print));
  if (flags.exec !== undefined) {
    const [{ execTool }, { execTerminal }] = await Promise.all([
      import('../../run/diagnosis/debug/exec.js'),
      import('../exec-terminal.js'),
    ]);
    looks.push(execTool(flags.exec, command, execTerminal(command, session)));
  }
  return looks;
}

async function stacksOf(flags: DebugFlags, print: (line: string) => void, others?: NonLinuxHint): Promise<DebugTool> {
  const { stacksTool } = await import('../../run/diagnosis/debug/stacks-tool.js');
  const { node, allStacks: all = false } = flags;
  const mayDump = flags.gdb === undefined && flags.exec === undefined;
  return stacksTool({ node, all, others, mayDump }, print);
}
