import { availableParallelism } from 'node:os';
import { type Command, Option } from 'commander';
import pc from 'picocolors';
import { count, grouped } from '../../kernel/count.js';
import { formatDuration, usFromMs } from '../../kernel/units.js';
import { renderStory } from '../../report/terminal.js';
import { earlierHunt } from '../../runner/hunt/earlier-hunt.js';
import { hunt } from '../../runner/hunt/hunt.js';
import type { HuntFailure, HuntRecord } from '../../runner/hunt/hunt-record.js';
import { find, loadCatalogue } from '../../runner/plugins/catalogue.js';
import { DURATION_HELP } from '../../runner/plugins/parse-options.js';
import { RunPool } from '../../runner/pool/run-pool.js';
import { ownFlagName } from '../../runner/replay-command.js';
import { ResultsStore } from '../../store/results.js';
import { exitCodeOfRun } from '../exit-codes.js';
import { randomSeed, seedFlag } from '../flags/load-flags.js';
import { resultsFlag } from '../flags/results-flag.js';
import { givenSystemOptions } from '../flags/system-flags.js';
import { durationFlag, integerFlag } from '../flags/typed-flags.js';
import { shortPath, verdictWord } from '../output/print-checks.js';
import { withProgress } from '../output/with-progress.js';
import type { Session } from '../session.js';

/** Duration of a hunt without `--budget` and `--runs`. */
const DEFAULT_BUDGET_MS = 5 * 60_000;

/** The most violations that the terminal shows: about one screen. */
const MOST_SHOWN = 6;

interface HuntFlags {
  readonly budget?: number;
  readonly runs?: number;
  readonly jobs?: number;
  readonly nodes?: number;
  readonly seed?: number;
  readonly withoutTraces?: boolean;
  readonly resume?: string;
  readonly results: string;
}

/** `assay hunt <system>`: many short and different runs in the simulator, to find bugs that long and regular runs miss. */
export function addHunt(program: Command, session: Session): void {
  const command = program
    .command('hunt <system>')
    .description('search for bugs: many short simulated runs, each with other options, clients and faults')
    .optionsGroup('Effort:')
    .addOption(durationFlag('budget', `time after which the hunt ends (default: ${DEFAULT_BUDGET_MS / 60_000}m)`))
    .addOption(integerFlag('runs', 'number of runs after which the hunt ends', { min: 1, max: 1_000_000_000 }))
    .addOption(integerFlag('jobs', 'number of runs at a time (default: the number of cores)', { min: 1, max: 256 }))
    .optionsGroup('Runs:')
    .addOption(integerFlag('nodes', 'number of nodes (default: different in each run)', { min: 1, max: 99 }))
    .addOption(seedFlag())
    .option('--without-traces', 'judge runs as if the nodes recorded no traces')
    .optionsGroup('Results:')
    .option('--resume <hunt>', 'continue an earlier hunt: its id, its folder or latest')
    .addOption(resultsFlag())
    .option('--json', "print the hunt's record as JSON")
    .addHelpOption(new Option('-h, --help', 'show this help'))
    .addHelpText(
      'after',
      `\n${DURATION_HELP}\nOptions of the system that you give are the same in every run; the others are drawn.\n\nExample: assay hunt raft --budget 10m --reads lease`,
    )
    .action(async (systemName: string, flags: HuntFlags) => {
      const catalogue = await loadCatalogue(session.folder);
      const system = find('system', systemName, catalogue.systems);
      const store = new ResultsStore(flags.results);
      const given = {
        systemOptions: givenSystemOptions(command, system),
        nodes: flags.nodes,
        seed: flags.seed,
        traces: !flags.withoutTraces,
      };
      const earlier = flags.resume === undefined ? undefined : earlierHunt(store, flags.resume, system.name, given);
      const { systemOptions, nodes, seed = randomSeed(), traces = true } = earlier ?? given;
      const budgetMs = flags.budget ?? (flags.runs === undefined ? DEFAULT_BUDGET_MS : undefined);
      const jobs = flags.jobs ?? availableParallelism();
      session.note(
        `Hunting bugs in ${system.name}, seed ${seed}, ${count(jobs, 'run')} at a time. Ctrl-C ends the hunt.`,
      );
      const pool = new RunPool(jobs, { folder: session.folder });
      try {
        const { record, folder } = await withProgress(session, (signal, view) =>
          hunt(
            {
              system: system.name,
              systemOptions,
              seed,
              traces,
              ...(nodes !== undefined && { nodes }),
              ...(flags.runs !== undefined && { runs: flags.runs }),
              ...(budgetMs !== undefined && { budgetMs }),
            },
            {
              catalogue,
              store,
              pool,
              tellsStories: true,
              signal,
              ...(earlier && { earlier }),
              onProgress: (current) => view.show(describeProgress(current)),
              onFailure: ({ rule, firstRun }) => {
                view.clear();
                session.print(`  ${verdictWord('invalid')} ${rule} ${pc.dim(`in run ${grouped(firstRun)}`)}`);
              },
            },
          ),
        );
        printHunt(record, folder, store, session, ownFlagName('resume', system));
        session.printJson(record);
        session.exitCode = exitCodeOfRun({ verdict: record.verdict, error: record.finished ? undefined : 'stopped' });
      } finally {
        await pool.close();
      }
    });
}

function describeProgress({ runs, failures, reached, wallMs }: HuntRecord): string {
  const done = runs.valid + runs.invalid + runs.unknown;
  const found = failures.length > 0 ? `${count(failures.length, 'violation')} found` : 'no violation';
  const time = formatDuration(usFromMs(Math.floor(wallMs / 1000) * 1000));
  return `${count(done, 'run')} in ${time} · ${found} · ${count(reached.length, 'situation')} reached`;
}

function printHunt(
  record: HuntRecord,
  folder: string,
  store: ResultsStore,
  session: Session,
  resumeFlag: string,
): void {
  const { runs, failures, error } = record;
  const done = runs.valid + runs.invalid + runs.unknown;
  const time = formatDuration(usFromMs(record.wallMs));
  const what =
    failures.length > 0
      ? `${count(failures.length, 'different violation')} in ${count(runs.invalid, 'run')} of ${grouped(done)}`
      : `no violation in ${count(done, 'run')}`;
  session.print();
  session.print(
    `${pc.bold(verdictWord(record.verdict))}: ${what} of ${record.system}, with ${count(record.operations, 'operation')} and ${count(record.faults, 'fault')} (seed ${record.seed}), in ${time}.`,
  );
  const byRuns = [...failures].sort((left, right) => right.runs - left.runs);
  for (const failure of byRuns.slice(0, MOST_SHOWN)) printFailure(failure, store, session);
  if (failures.length > MOST_SHOWN) {
    session.print(
      `\n${count(failures.length - MOST_SHOWN, 'more violation')}: ${byRuns
        .slice(MOST_SHOWN)
        .map(({ rule }) => rule)
        .join(', ')}`,
    );
  }
  if (error) {
    session.print(`\n${count(error.runs, 'run')} could not be judged: ${error.message}\n  Replay: ${error.replay}`);
  }
  session.print(
    pc.dim(
      `\nContinue: npx assay hunt ${record.system} --${resumeFlag} ${shortPath(folder)}\nRecord: ${shortPath(`${folder}/hunt.json`)}`,
    ),
  );
}

function printFailure(
  { rule, checker, headline, runs, firstRun, smallest, story }: HuntFailure,
  store: ResultsStore,
  session: Session,
): void {
  session.print(`\n${pc.bold(rule)} (${checker}) in ${count(runs, 'run')}, first in run ${grouped(firstRun)}`);
  session.print(story ? renderStory(story.events) : `  ${headline}`);
  const shown = story ?? smallest;
  if (shown?.runId !== undefined) session.print(`  Report: ${shortPath(`${store.path}/${shown.runId}/report.html`)}`);
  if (shown) session.print(`  Replay: ${shown.replay}`);
  if (story && smallest) session.print(`  Shrunk from: ${smallest.runId}`);
}
