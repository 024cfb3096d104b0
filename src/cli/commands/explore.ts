import type { Command } from 'commander';
import pc from 'picocolors';
import { earlierSearch } from '../../campaign/earlier-search.js';
import { defaultJobs } from '../../campaign/pool/default-jobs.js';
import { RunPool } from '../../campaign/pool/run-pool.js';
import {
  EXPLORATIONS,
  type ExplorationFailure,
  type ExplorationRecord,
} from '../../campaign/strategies/exact/exploration-record.js';
import { exploreAndStore } from '../../campaign/strategies/exact/stored-exploration.js';
import { find } from '../../catalogue/catalogue.js';
import { usersSystem } from '../../catalogue/namesakes.js';
import { DURATION_HELP } from '../../catalogue/parse-options.js';
import { count } from '../../kernel/count.js';
import { renderStory } from '../../report/terminal.js';
import { ownFlagName } from '../../run/replay-command.js';
import { REPORT_FILE, ResultsStore } from '../../store/results.js';
import { exitCodeOfRun } from '../exit-codes.js';
import { randomSeed } from '../flags/load-flags.js';
import { addSearchFlags, DEFAULT_BUDGET_MS, type SearchFlags } from '../flags/search-flags.js';
import { givenSystemOptions } from '../flags/system-flags.js';
import { integerFlag } from '../flags/typed-flags.js';
import { loadPlugins } from '../load-plugins.js';
import { shortPath, verdictWord } from '../output/print-checks.js';
import { withProgress } from '../output/with-progress.js';
import type { Session } from '../session.js';

interface ExploreFlags extends SearchFlags {
  readonly faults?: number;
}

/** `assay explore <system>`: faults at exact steps and messages of a small simulated cluster. */
export function addExplore(program: Command, session: Session): void {
  const command = program
    .command('explore <system>')
    .description('search for bugs that need exact timing: faults at single steps and messages of a small cluster');
  addSearchFlags(command, {
    noun: 'exploration',
    defaultNodes: '3, or as many as the system needs',
    own: [integerFlag('faults', 'try all schedules with up to this many faults, and no others', { min: 1, max: 9 })],
  })
    .addHelpText('after', `\n${DURATION_HELP}\n\nExample: assay explore raft --faults 1`)
    .action(async (systemName: string, flags: ExploreFlags) => {
      const catalogue = await loadPlugins(session);
      const system = find('system', systemName, catalogue.systems);
      const store = new ResultsStore(flags.results);
      const given = {
        system: system.name,
        systemOptions: givenSystemOptions(command, system),
        ...usersSystem(system.name, catalogue),
        nodes: flags.nodes,
        seed: flags.seed,
      };
      const earlier = flags.resume === undefined ? undefined : earlierSearch(store, flags.resume, EXPLORATIONS, given);
      const { systemOptions, nodes, seed = randomSeed() } = earlier ?? given;
      const { runs, faults = earlier?.faults, jobs = defaultJobs() } = flags;
      const budgetMs = flags.budget ?? ((runs ?? faults) === undefined ? DEFAULT_BUDGET_MS : undefined);
      session.note(`Exploring ${system.name}, seed ${seed}, ${count(jobs, 'run')} at a time. Ctrl-C ends the search.`);
      for (const failure of earlier?.failures ?? []) printFailure(failure, store, session);
      const pool = new RunPool(jobs, { folder: session.folder });
      const { record, folder } = await withProgress(session, (signal, view) =>
        exploreAndStore(
          { system: system.name, systemOptions, nodes, seed, faults, runs, budgetMs },
          {
            catalogue,
            store,
            pool,
            signal,
            earlier,
            onProgress: (current) => view.show(describeFound(current.runs, current.violations)),
            onFailure(failure) {
              view.clear();
              printFailure(failure, store, session);
            },
          },
        ),
      ).finally(() => pool.close());
      printExploration(record, `--${ownFlagName('resume', system)} ${shortPath(folder)}`, session);
      session.exitCode = exitCodeOfRun({ verdict: record.verdict, error: record.finished ? record.error : 'stopped' });
    });
}

function printFailure(
  { rule, checker, story }: Omit<ExplorationFailure, 'firstRun'>,
  store: ResultsStore,
  session: Session,
): void {
  session.print(`${pc.bold(rule)} (${checker})`);
  if (story === undefined) return;
  session.print(renderStory(story.events));
  session.print(`  Report: ${shortPath(`${store.path}/${story.runId}/${REPORT_FILE}`)}`);
  session.print(`  Replay: ${story.replay}\n`);
}

function printExploration(record: ExplorationRecord, resumeFlag: string, session: Session): void {
  const { failures, ...rest } = record;
  const { system, seed, verdict, runs, faults, position } = record;
  session.print(`${pc.bold(verdictWord(verdict))}: ${describeFound(runs, failures)} of ${system} (seed ${seed}).`);
  for (const sentence of describeReach(record)) session.print(sentence);
  const hasMore = faults === undefined || position.systematic.faults <= faults;
  if (hasMore) session.print(pc.dim(`Continue: npx assay explore ${system} ${resumeFlag}`));
  const violations = failures.map(({ story, ...each }) => ({ ...each, runId: story?.runId, story: story?.events }));
  session.printJson({ ...rest, violations });
}

function describeFound(runs: ExplorationRecord['runs'], violations: readonly unknown[]): string {
  const found = violations.length > 0 ? count(violations.length, 'violation') : 'no violation';
  return `${found} in ${count(runs.valid + runs.invalid + runs.unknown, 'run')}`;
}

function describeReach({ complete, nodes, runs, error, faults: wanted = 1 }: ExplorationRecord): string[] {
  const { faults = 0, schedules = 0 } = complete ?? {};
  return [
    faults > 0 &&
      `On ${count(nodes, 'node')}, all ${count(schedules, 'schedule')} with up to ${count(faults, 'fault')} were tried.`,
    faults < wanted && `The search ended before it had tried all schedules with ${count(faults + 1, 'fault')}.`,
    runs.unknown > 0 && `${count(runs.unknown, 'run')} gave too little evidence.`,
    error !== undefined && `A run could not be judged: ${error}`,
  ].filter((sentence) => sentence !== false);
}
