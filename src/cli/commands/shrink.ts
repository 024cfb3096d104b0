import { join } from 'node:path';
import type { Command } from 'commander';
import { defaultJobs } from '../../campaign/pool/default-jobs.js';
import { readFailingRun } from '../../campaign/shrink/attempt.js';
import {
  keepUnstored,
  LEAST_SIMULATED_RUNS,
  SHRINK_BUDGET_MS,
  shrinkSchedule,
  stored,
  whyNotShrinkable,
} from '../../campaign/shrink/shrink-run.js';
import { ShrinkThreads } from '../../campaign/shrink/shrink-threads.js';
import type { ShrinkEnvironment } from '../../campaign/shrink/shrinker.js';
import { attemptAll, MOST_AT_ONCE } from '../../campaign/shrink/side-by-side.js';
import { hasLess } from '../../campaign/shrink/size.js';
import { TimeBudget } from '../../campaign/time-budget.js';
import { explainShrunk } from '../../campaign/unusual/explain.js';
import { mostlyWaits } from '../../core/contracts/traits.js';
import { count } from '../../core/kernel/count.js';
import { AssayError, messageOf } from '../../core/kernel/errors.js';
import { formatDuration, usFromMs } from '../../core/kernel/units.js';
import { deleteResult } from '../../results/store/clean-results.js';
import { ResultsStore } from '../../results/store/results.js';
import type { RunOptions, RunRecord } from '../../results/store/run-record.js';
import {
  type Failure,
  failureIn,
  findingOf,
  firstFailureOf,
  nameOf,
  sameFailure,
  sameName,
} from '../../results/verdict/failure.js';
import { describeComeback, findingsOf } from '../../results/verdict/findings.js';
import { traitsOf } from '../../run/catalogue/catalogue.js';
import { catalogueForRun } from '../../run/catalogue/namesakes.js';
import { Headroom, mostWaitingRuns } from '../../run/machine/headroom.js';
import { planRun } from '../../run/plan/plan-run.js';
import { exitCodeOfRun } from '../exit-codes.js';
import { resultsFlag } from '../flags/results-flag.js';
import { durationFlag, integerFlag } from '../flags/typed-flags.js';
import { loadPlugins } from '../load-plugins.js';
import { withGivenOptions } from '../load-replay.js';
import { printRun } from '../output/print-run.js';
import { runWord } from '../output/run-word.js';
import { withProgress } from '../output/with-progress.js';
import type { Session } from '../session.js';

interface ShrinkFlags {
  readonly rule?: string;
  readonly budget?: number;
  readonly jobs?: number;
  readonly results: string;
}

/** `assay shrink <run>`: reduces a failed run to a small schedule, and tells its story. */
export function addShrink(program: Command, session: Session): void {
  const { simulated, real, waiting } = SHRINK_BUDGET_MS;
  const budgets = `${simulated / 1000}s or ${LEAST_SIMULATED_RUNS} runs in the simulator, ${real / 60_000}m in Docker, ${waiting / 60_000}m for processes`;
  program
    .command('shrink <run>')
    .option(
      '--rule <name>',
      'the violation to keep, such as stale-read or "panic at apply" (default: the first of the run)',
    )
    .addOption(
      durationFlag(
        'budget',
        `time limit for the command, which applies once the failure has been reproduced (default: ${budgets})`,
      ),
    )
    .addOption(
      integerFlag('jobs', 'simulated runs of your program at a time (default: one for each core)', {
        min: 1,
        max: 1024,
      }),
    )
    .addOption(resultsFlag())
    .option('--json', "print the smallest run's record and the steps to it as JSON")
    .action(async (name: string, flags: ShrinkFlags, command: Command) => {
      const store = new ResultsStore(flags.results);
      const folder = store.open(name);
      const record = await folder.readRecord();
      const read = await readFailingRun(folder, chosenFailure(record, flags.rule));
      const catalogue = await loadPlugins(session, async (all) => catalogueForRun(record, all));
      const { options, flags: given } = withGivenOptions(read.options, catalogue, command);
      const found = { ...read, options, scheduled: withGivenOptions(read.scheduled, catalogue, command).options };
      const { rule } = found.failure;
      session.note(
        `Shrinking ${[folder.id, ...(given.length > 0 ? ['with', ...given] : [])].join(' ')} while it shows ${rule}: ${sizeOf(found.scheduled)}. Ctrl-C keeps the smallest so far.`,
      );
      const steps: { name: string; runs: number; left: string }[] = [];
      const waits = mostlyWaits(traitsOf(record.options.backend, catalogue));
      // Plan the run only to fail early, with the reason, if the nodes' program is missing.
      if (waits || given.length > 0) await planRun(found.scheduled, catalogue);
      const trials: RunRecord[] = [];
      const cameBack = { failed: 0, runs: 0 };
      const budget = new TimeBudget({ budgetMs: flags.budget, startedMs: session.startedMs });
      const threads = ShrinkThreads.of(found.options, flags.jobs ?? defaultJobs(), catalogue);
      let divergence: string | undefined;
      const end = { isUnfinished: false, isWhole: false };
      const smallest = await withProgress(session, async (signal, view) => {
        const environment: ShrinkEnvironment = {
          catalogue,
          store,
          signal,
          threads,
          budgetMs: flags.budget,
          hasTime: () => steps.length + cameBack.runs === 0 || budget.hasTime(budget.slackMs),
          limits: { leftMs: () => (steps.length === 0 ? Number.POSITIVE_INFINITY : budget.leftMs()) },
          onProgress: (progress) => view.update(progress, `${steps.at(-1)?.left ?? 'repeating the failure'} · `),
          headroom: new Headroom(mostWaitingRuns()),
          onStored(trial) {
            if (waits) view.show(`${count(trials.push(trial), 'run')} tried`);
          },
          onRepeated({ failed, runs }) {
            cameBack.failed += failed;
            cameBack.runs += runs;
          },
          onUnfinished() {
            end.isUnfinished = true;
          },
          // Keep the system options of the failed run, because the user chose them.
          keptOptions: Object.keys(options.systemOptions),
          onStep({ name: step, runs, options }) {
            const left = sizeOf(options);
            steps.push({ name: step, runs, left });
            const line = `${step} after ${count(runs, 'run')}: ${left}`;
            // In the simulator, shrinking takes dozens of steps, so show them on the progress line.
            if (traitsOf(options.backend, catalogue).virtualTime && steps.length > 1) view.show(line);
            else {
              view.clear();
              session.note(line);
            }
          },
        };
        divergence = await whyNotShrinkable(found, environment);
        if (divergence) return undefined;
        const best = await shrinkSchedule(found, environment);
        const told = await stored(best, { ...environment, limits: {} });
        end.isWhole = best !== undefined && !hasLess(best, found);
        if (best && !told && signal.aborted)
          return {
            ...best.record,
            replay: keepUnstored(best, join(store.path, `${folder.id}.smallest.schedule.json`)),
          };
        if (told && waits && steps.length > 1) {
          // Measure the failure rate with fresh runs. The smallest run was chosen because it failed, so counting it
          // would bias the rate.
          const { failing, runs } = await attemptAll(
            Array<RunOptions>(MOST_AT_ONCE).fill(told.options),
            told.failure,
            environment,
          );
          Object.assign(cameBack, { failed: failing.length, runs });
        }
        if (told) return told.record;
        // Nothing was shrunk. Plan the run only to throw the reason if it is not possible at all.
        await planRun(found.scheduled, catalogue);
        if (signal.aborted) throw new AssayError('harness', 'interrupted before anything was shrunk');
        return undefined;
      }).finally(() => threads?.close());
      // Delete the trials, except those with a different violation, which may never recur.
      for (const trial of trials) {
        if (trial !== smallest && sameFailure(found.failure, firstFailureOf(trial) ?? found.failure))
          deleteResult(store, trial.id);
      }
      const shrunk = smallest && store.names().includes(smallest.id) ? store.open(smallest.id) : undefined;
      if (shrunk) {
        await explainShrunk(shrunk, folder, found.failure, store).catch((error: unknown) =>
          session.note(`The shrunk run was not compared with valid runs: ${messageOf(error)}.`),
        );
      }
      if (smallest) printRun(smallest, shrunk, session);
      else
        session.print(
          `${divergence ?? `The faults of ${folder.id} did not lead to ${rule} again, so nothing was shrunk.`} Its verdict stands.`,
        );
      if (smallest && end.isWhole) session.print('Nothing before the violation was removed.');
      if (smallest && end.isUnfinished && store.names().includes(smallest.id))
        session.print(`Shrink further: npx assay shrink ${runWord(store.path, smallest.id)}`);
      const isCounted = waits && cameBack.runs > 0;
      if (isCounted) session.print(describeComeback(cameBack));
      session.printJson({
        smallest: smallest ?? null,
        steps,
        ...(isCounted && { cameBack }),
        ...(divergence && { divergence }),
      });
      session.exitCode = exitCodeOfRun(smallest ?? { verdict: 'unknown' });
    });
}

/** The violation that `--rule` names. Default: that of the run's schedule, or the first. */
function chosenFailure({ id, checks, options }: RunRecord, wanted: string | undefined): Failure {
  const broken = findingsOf(checks).map(({ checker, anomaly }) => ({ rule: anomaly.kind, checker }));
  const [first] = broken;
  if (first === undefined) {
    throw new AssayError('bad-argument', `${id} has no anomaly`, 'Name a run whose verdict is invalid.');
  }
  const placed = findingsOf(checks)
    .flatMap(({ checker, anomaly, others }) =>
      [anomaly, ...others].map((each) => failureIn({ checker, anomaly: each })),
    )
    .find((each) => each.place !== undefined && nameOf(each) === wanted);
  if (placed) return placed;
  const shown = options.schedule?.shows && findingOf(checks, options.schedule.shows)?.anomaly.kind;
  const chosen = broken.find(({ rule }) => sameName(rule, wanted ?? shown ?? ''));
  if (chosen || wanted === undefined) return chosen ?? first;
  const rules = [...new Set(broken.map(({ rule }) => rule))];
  throw new AssayError('bad-argument', `${id} did not break ${wanted}`, `Give --rule one of: ${rules.join(', ')}.`);
}

function sizeOf({ nodes, timeLimitMs, schedule, concurrency, rate }: RunOptions): string {
  const { faults = [], operations } = schedule ?? {};
  const load = operations ? count(operations.length, 'operation') : `${count(concurrency, 'client')} at ${rate}/s`;
  return [count(nodes, 'node'), count(faults.length, 'fault'), load, formatDuration(usFromMs(timeLimitMs))].join(', ');
}
