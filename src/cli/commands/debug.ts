import type { Command } from 'commander';
import { AssayError } from '../../core/kernel/errors.js';
import { ResultsStore } from '../../results/store/results.js';
import type { Look } from '../../run/debug/look.js';
import { parseMoment } from '../../run/debug/moment.js';
import { resultsFlag } from '../flags/results-flag.js';
import { integerFlag } from '../flags/typed-flags.js';
import { loadReplay } from '../load-replay.js';
import { nextSteps } from '../output/print-stop.js';
import { performDebug } from '../perform-debug.js';
import type { Session } from '../session.js';

interface DebugFlags {
  readonly results: string;
  readonly at?: string;
  readonly node?: string;
  readonly nth?: number;
  readonly files?: string;
  readonly exec?: string;
}

/** `assay debug <run>`: stops a replay at a moment, and looks inside the nodes. */
export function addDebug(program: Command, session: Session): void {
  program
    .command('debug <run> [command...]')
    .usage('<run> [options] [--exec <node> [command...]]')
    .option(
      '--at <moment>',
      'where to stop: 1.25s, step:3, function:NAME, log:TEXT or violation:NAME (default: the first violation)',
    )
    .option('--node <node>', 'the node that enters the function or logs the line, and whose stacks are printed')
    .addOption(integerFlag('nth', 'stop at this entry or line (default: the first)', { min: 1, max: 1e9 }))
    .option('--files <folder>', "write each node's files into this new folder, also from both sides of a power failure")
    .option('--exec <node>', 'run the rest of the command line on this node, or else a shell; it must come last')
    .addOption(resultsFlag())
    .action(async (run: string, command: string[], flags: DebugFlags) => {
      if (flags.exec === undefined && command.length > 0) {
        const wayOut = 'Put a text with spaces in quotes, and a command after --exec NODE.';
        throw new AssayError('bad-argument', `debug takes one run, but "${command[0]}" follows it`, wayOut);
      }
      const asked = parseMoment(flags);
      const looks = await looksOf(flags, command, session);
      if (looks.length === 0) looks.push(nextSteps(session));
      const loaded = await loadReplay(run, new ResultsStore(flags.results), session);
      // With --exec, stdout belongs to the user's command.
      await performDebug(loaded, { asked, node: flags.node, looks, isQuiet: flags.exec !== undefined }, session);
    });
}

/** What the flags ask for, in the order in which it happens. */
async function looksOf(flags: DebugFlags, command: readonly string[], session: Session): Promise<Look[]> {
  const looks: Look[] = [];
  const print = (line: string): void => (flags.exec === undefined ? session.print(line) : session.note(line));
  if (flags.files !== undefined)
    looks.push((await import('../../run/debug/files/files-look.js')).filesLook(flags.files, print));
  if (flags.exec !== undefined) {
    const [{ execLook }, { execTerminal }] = await Promise.all([
      import('../../run/debug/exec.js'),
      import('../exec-terminal.js'),
    ]);
    looks.push(execLook(flags.exec, command, execTerminal(command, session)));
  }
  return looks;
}
