import type { Command } from 'commander';
import { catalogueForRun } from '../../catalogue/namesakes.js';
import { count } from '../../kernel/count.js';
import { AssayError } from '../../kernel/errors.js';
import { formatDuration, usFromMs } from '../../kernel/units.js';
import { SHRINK_BUDGET_MS, scheduleOfStored, shrinkRun } from '../../shrink/shrink-run.js';
import { ResultsStore } from '../../store/results.js';
import type { ScheduledRun } from '../../store/schedule-file.js';
import { exitCodeOfRun } from '../exit-codes.js';
import { resultsFlag } from '../flags/results-flag.js';
import { durationFlag } from '../flags/typed-flags.js';
import { loadPlugins } from '../load-plugins.js';
import { printRun } from '../output/print-run.js';
import { withProgress } from '../output/with-progress.js';
import type { Session } from '../session.js';

interface ShrinkFlags {
  readonly rule?: string;
  readonly budget?: number;
  readonly results: string;
}

/** `assay shrink <run>`: reduces a failed run to a small schedule, and tells its story. */
export function addShrink(program: Command, session: Session): void {
  const { simulated, real } = SHRINK_BUDGET_MS;
  const budgets = `${simulated / 1000}s in the simulator, ${real / 60_000}m in Docker`;
  program
    .command('shrink <run>')
    .description(
      'reduce a failed run (its id, its folder or latest) to a few faults and operations, and tell its story',
    )
    .option('--rule <name>', 'the violation to keep, such as stale-read (default: the first of the run)')
    .addOption(durationFlag('budget', `time after which no further run begins (default: ${budgets})`))
    .addOption(resultsFlag())
    .option('--json', "print the smallest run's record and the steps to it as JSON")
    .action(async (name: string, flags: ShrinkFlags) => {
      const store = new ResultsStore(flags.results);
      const folder = store.open(name);
      const found = await scheduleOfStored(folder, flags.rule);
      const rule = found.schedule.shows?.rule;
      const catalogue = await loadPlugins(session, async (all) => catalogueForRun(await folder.readRecord(), all));
      session.note(
        `Shrinking ${folder.id} while it shows ${rule}: ${sizeOf(found)}. Ctrl-C keeps the smallest so far.`,
      );
      const steps: { name: string; runs: number; left: string }[] = [];
      const smallest = await withProgress(session, (signal, view) =>
        shrinkRun(found, {
          ...{ catalogue, store, signal, budgetMs: flags.budget },
          onStep({ name: step, runs, failing: { options } }) {
            steps.push({ name: step, runs, left: sizeOf(options) });
            const line = `${step} after ${count(runs, 'run')}: ${sizeOf(options)}`;
            // The simulator takes dozens of steps.
            if (options.backend === 'sim' && steps.length > 1) view.show(line);
            else session.note(line);
          },
        }).then((record) => {
          if (record === undefined && signal.aborted)
            throw new AssayError('harness', 'interrupted before anything was shrunk');
          return record;
        }),
      );
      if (smallest) printRun(smallest, store.open(smallest.id), session);
      else
        session.print(
          `The faults of ${folder.id} did not lead to ${rule} again, so nothing was shrunk. Its verdict stands.`,
        );
      session.printJson({ smallest: smallest ?? null, steps });
      session.exitCode = exitCodeOfRun(smallest ?? { verdict: 'unknown' });
    });
}

function sizeOf({ nodes, timeLimitMs, schedule: { faults, operations } }: ScheduledRun): string {
  const listed = operations ? [count(operations.length, 'operation')] : [];
  return [count(nodes, 'node'), count(faults.length, 'fault'), ...listed, formatDuration(usFromMs(timeLimitMs))].join(
    ', ',
  );
}
