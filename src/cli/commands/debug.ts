import type { Command } from 'commander';
import pc from 'picocolors';
import { showTime } from '../../core/kernel/units.js';
import { ResultsStore } from '../../results/store/results.js';
import type { Look } from '../../run/debug/look.js';
import { momentIn, parseMoment } from '../../run/debug/moment.js';
import { playedOutcome } from '../../run/debug/outcome.js';
import { replayTo } from '../../run/debug/watched-replay.js';
import { resultsFlag } from '../flags/results-flag.js';
import { integerFlag } from '../flags/typed-flags.js';
import { loadReplay } from '../load-replay.js';
import type { Session } from '../session.js';

interface DebugFlags {
  readonly results: string;
  readonly at?: string;
  readonly node?: string;
  readonly nth?: number;
}

/** `assay debug <run>`: stops a replay at a moment, and looks inside the nodes. */
export function addDebug(program: Command, session: Session): void {
  program
    .command('debug <run>')
    .option('--at <moment>', 'where to stop: 1.25s, step:3, function:NAME or log:TEXT (default: the violation)')
    .option('--node <node>', 'the node that enters the function or logs the line, and whose stacks are printed')
    .addOption(integerFlag('nth', 'stop at this entry or line (default: the first)', { min: 1, max: 1e9 }))
    .addOption(resultsFlag())
    .action((run: string, flags: DebugFlags) => debug(run, flags, session));
}

/** What the flags ask for, in the order in which it happens. */
async function looksOf(_flags: DebugFlags, _session: Session): Promise<Look[]> {
  const looks: Look[] = [];
  return looks;
}

async function debug(run: string, flags: DebugFlags, session: Session): Promise<void> {
  const asked = parseMoment(flags);
  const looks = await looksOf(flags, session);
  const loaded = await loadReplay(run, new ResultsStore(flags.results), session);
  const { options, catalogue } = loaded;
  const earlier = loaded.kind === 'run' ? loaded.earlier : undefined;
  const moment =
    asked.kind === 'failure' || asked.kind === 'step'
      ? momentIn(
          earlier
            ? { record: earlier, crashes: [] }
            : await playedOutcome(options, { catalogue, signal: session.signal }),
          asked,
        )
      : asked;
  const announce: Look = {
    atMoment: ({ timeUs, why }) => session.print(pc.bold(`Stopped at ${showTime(timeUs)}, ${why}.`)),
  };
  const limits = { repeats: earlier?.cutOff };
  await replayTo(moment, options, [announce, ...looks], { catalogue, limits, onProgress: () => {} });
}
