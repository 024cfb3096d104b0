import { type Command, Option } from 'commander';
import pc from 'picocolors';
import { earlierSearch } from '../../campaign/earlier-search.js';
import { defaultJobs } from '../../campaign/pool/default-jobs.js';
import { RunPool } from '../../campaign/pool/run-pool.js';
import { defaultBackendOf } from '../../campaign/strategies/random/draw-run.js';
import { hunt } from '../../campaign/strategies/random/hunt.js';
import { HUNTS, type HuntFailure, type HuntRecord, performed } from '../../campaign/strategies/random/hunt-record.js';
import { find, requireAllWorkloadsAndNemeses } from '../../catalogue/catalogue.js';
import { usersSystem } from '../../catalogue/namesakes.js';
import { DURATION_HELP } from '../../catalogue/parse-options.js';
import { count, grouped } from '../../kernel/count.js';
import { AssayError } from '../../kernel/errors.js';
import { formatDuration, usFromMs } from '../../kernel/units.js';
import { renderStory } from '../../report/terminal.js';
import { ownFlagName } from '../../run/replay-command.js';
import { ResultsStore } from '../../store/results.js';
import { exitCodeOfRun } from '../exit-codes.js';
import { randomSeed } from '../flags/load-flags.js';
import { addSearchFlags, DEFAULT_BUDGET_MS, type SearchFlags } from '../flags/search-flags.js';
import { givenSystemOptions } from '../flags/system-flags.js';
import { choiceFlag } from '../flags/typed-flags.js';
import { loadPlugins } from '../load-plugins.js';
import { shortPath, verdictWord } from '../output/print-checks.js';
import { withProgress } from '../output/with-progress.js';
import type { Session } from '../session.js';

/** The most violations that the terminal shows: about one screen. */
const MOST_SHOWN = 6;

interface HuntFlags extends SearchFlags {
  readonly backend?: string;
  readonly withoutTraces?: boolean;
}

/** `assay hunt <system>`: many short and different runs, to find bugs that long and regular runs miss. */
export function addHunt(program: Command, session: Session): void {
  const command = program
    .command('hunt <system>')
    .description('search for bugs: many short runs, each with other options, clients and faults');
  addSearchFlags(command, {
    noun: 'hunt',
    defaultNodes: 'different in each run',
    own: [
      choiceFlag('backend', 'where the clusters run; by default in the simulator, if the system runs there', [
        'sim',
        'docker',
      ]),
      new Option('--without-traces', 'judge runs as if the nodes recorded no traces'),
    ],
  })
    .addHelpText(
      'after',
      `\n${DURATION_HELP}\nOptions of the system that you give are the same in every run; the others are drawn.\n\nExample: assay hunt raft --budget 10m --reads lease`,
    )
    .action(async (systemName: string, flags: HuntFlags) => {
      const catalogue = await loadPlugins(session);
      const system = find('system', systemName, catalogue.systems);
      requireAllWorkloadsAndNemeses(catalogue);
      const store = new ResultsStore(flags.results);
      const given = {
        system: system.name,
        systemOptions: givenSystemOptions(command, system),
        ...usersSystem(system.name, catalogue),
        nodes: flags.nodes,
        seed: flags.seed,
        backend: flags.backend,
        traces: !flags.withoutTraces,
      };
      const earlier = flags.resume === undefined ? undefined : earlierSearch(store, flags.resume, HUNTS, given);
      const {
        systemOptions,
        nodes,
        seed = randomSeed(),
        traces = true,
        backend = defaultBackendOf(system),
      } = earlier ?? given;
      const budgetMs = flags.budget ?? (flags.runs === undefined ? DEFAULT_BUDGET_MS : undefined);
      const jobs = jobsFor(backend, flags.jobs);
      session.note(
        `Hunting bugs in ${system.name}, seed ${seed}, ${count(jobs, 'run')} at a time. Ctrl-C ends the hunt.`,
      );
      let ended = earlier ? performed(earlier) : 0;
      const pool = new RunPool(jobs, { folder: session.folder });
      try {
        const { record, folder } = await withProgress(session, (signal, view) =>
          hunt(
            {
              system: system.name,
              systemOptions,
              seed,
              backend,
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
              onProgress: (current) => {
                ended = performed(current);
                view.show(describeProgress(current));
              },
              onRunProgress: (progress) => view.update(progress, `After ${count(ended, 'run')}: `),
              onFailure: (failure) => {
                view.clear();
                const when = pc.dim(`in run ${grouped(failure.firstRun)}`);
                session.print(`  ${verdictWord('invalid')} ${nameOf(failure)} ${when}`);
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

/** @throws AssayError `bad-argument` for several runs at a time in containers */
function jobsFor(backend: string, given: number | undefined): number {
  if (backend === 'sim') return given ?? defaultJobs();
  if (given === undefined || given === 1) return 1;
  throw new AssayError(
    'bad-argument',
    `--jobs must be 1 with backend ${backend}: runs side by side would delay each other's nodes`,
    'Leave --jobs out. On several machines, start a hunt on each with another --seed.',
  );
}

/** "LogMatching at Append" */
function nameOf({ rule, place }: HuntFailure): string {
  return place === undefined ? rule : `${rule} at ${place}`;
}

function describeProgress(record: HuntRecord): string {
  const { failures, reached, wallMs } = record;
  const done = performed(record);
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
  const { runs, failures, error, doubts = [] } = record;
  const done = performed(record);
  const time = formatDuration(usFromMs(record.wallMs));
  const what =
    failures.length > 0
      ? `${count(failures.length, 'different violation')} in ${count(runs.invalid, 'run')} of ${grouped(done)}`
      : `no violation in ${count(done, 'run')}`;
  session.print();
  session.print(
    `${pc.bold(verdictWord(record.verdict))}: ${what} of ${record.system}, with ${count(record.operations, 'operation')} and ${count(record.faults, 'fault')} (seed ${record.seed}), in ${time}.`,
  );
  if (failures.length === 0 && runs.unknown > 0) {
    session.print(
      `Valid by themselves: ${grouped(runs.valid)}. Inconclusive: ${grouped(runs.unknown)}. A short run often has too few operations or leader changes to be valid.`,
    );
  }
  const byRuns = [...failures].sort((left, right) => right.runs - left.runs);
  for (const failure of byRuns.slice(0, MOST_SHOWN)) printFailure(failure, store, session);
  if (failures.length > MOST_SHOWN) {
    session.print(
      `\n${count(failures.length - MOST_SHOWN, 'more violation')}: ${byRuns.slice(MOST_SHOWN).map(nameOf).join(', ')}`,
    );
  }
  for (const { checker, runs: undecided, summary, replay } of doubts) {
    session.print(`\n${checker} could not decide in ${count(undecided, 'run')}. The first: ${summary}`);
    session.print(`  Replay: ${replay}`);
  }
  if (error) {
    session.print(`\n${count(error.runs, 'run')} could not be judged: ${error.message}`);
    for (const runId of error.runIds?.slice(0, MOST_SHOWN) ?? []) printReport(runId, store, session);
    session.print(`  Replay: ${error.replay}`);
  }
  session.print(
    pc.dim(
      `\nContinue: npx assay hunt ${record.system} --${resumeFlag} ${shortPath(folder)}\nRecord: ${shortPath(`${folder}/hunt.json`)}`,
    ),
  );
}

function printFailure(failure: HuntFailure, store: ResultsStore, session: Session): void {
  const { checker, headline, runs, firstRun, smallest, story } = failure;
  session.print(
    `\n${pc.bold(nameOf(failure))} (${checker}) in ${count(runs, 'run')}, first in run ${grouped(firstRun)}`,
  );
  session.print(story ? renderStory(story.events) : `  ${headline}`);
  const shown = story ?? smallest;
  if (shown?.runId !== undefined) printReport(shown.runId, store, session);
  if (shown) session.print(`  Replay: ${shown.replay}`);
  if (smallest?.runId === undefined) return;
  const isShrunk = shown?.runId !== smallest.runId;
  session.print(isShrunk ? `  Shrunk from: ${smallest.runId}` : `  Shrink: npx assay shrink ${smallest.runId}`);
}

function printReport(runId: string, store: ResultsStore, session: Session): void {
  session.print(`  Report: ${shortPath(`${store.path}/${runId}/report.html`)}`);
}
