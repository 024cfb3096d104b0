import { type Command, Option } from 'commander';
import pc from 'picocolors';
import { count } from '../../kernel/count.js';
import { renderStory } from '../../report/terminal.js';
import { type Exploration, explore } from '../../runner/explore/explore.js';
import { find, loadCatalogue } from '../../runner/plugins/catalogue.js';
import { DURATION_HELP } from '../../runner/plugins/parse-options.js';
import { shrinkSimulated } from '../../runner/schedules/shrink-run.js';
import { performTrial } from '../../runner/schedules/trial.js';
import { REPORT_FILE, ResultsStore } from '../../store/results.js';
import type { RunRecord } from '../../store/run-record.js';
import { exitCodeOfRun } from '../exit-codes.js';
import { randomSeed, seedFlag } from '../flags/load-flags.js';
import { resultsFlag } from '../flags/results-flag.js';
import { givenSystemOptions } from '../flags/system-flags.js';
import { durationFlag, integerFlag } from '../flags/typed-flags.js';
import { shortPath, verdictWord } from '../output/print-checks.js';
import { withProgress } from '../output/with-progress.js';
import type { Session } from '../session.js';

/** Duration of a search without `--budget`, `--runs` and `--faults`. */
const DEFAULT_BUDGET_MS = 5 * 60_000;

/** The most runs with which one violation is shrunk. Its schedule is small from the start. */
const SHRINKING_RUNS = 1000;

interface ExploreFlags {
  readonly budget?: number;
  readonly runs?: number;
  readonly faults?: number;
  readonly nodes?: number;
  readonly seed?: number;
  readonly results: string;
}

/** `assay explore <system>`: faults at exact steps and messages of a small simulated cluster. */
export function addExplore(program: Command, session: Session): void {
  const command = program
    .command('explore <system>')
    .description('search for bugs that need exact timing: faults at single steps and messages of a small cluster')
    .optionsGroup('Effort:')
    .addOption(durationFlag('budget', `time after which the search ends (default: ${DEFAULT_BUDGET_MS / 60_000}m)`))
    .addOption(integerFlag('runs', 'number of runs after which the search ends', { min: 1, max: 1_000_000_000 }))
    .addOption(
      integerFlag('faults', 'try all schedules with up to this many faults, and no others', { min: 1, max: 9 }),
    )
    .optionsGroup('Runs:')
    .addOption(
      integerFlag('nodes', 'number of nodes (default: 3, or as many as the system needs)', { min: 1, max: 99 }),
    )
    .addOption(seedFlag())
    .optionsGroup('Results:')
    .addOption(resultsFlag())
    .option('--json', 'print the result as JSON')
    .addHelpOption(new Option('-h, --help', 'show this help'))
    .addHelpText('after', `\n${DURATION_HELP}\n\nExample: assay explore raft --faults 1`)
    .action(async (systemName: string, flags: ExploreFlags) => {
      const catalogue = await loadCatalogue(session.folder);
      const system = find('system', systemName, catalogue.systems);
      const store = new ResultsStore(flags.results);
      const systemOptions = givenSystemOptions(command, system);
      const { runs, faults, nodes, seed = randomSeed() } = flags;
      const budgetMs = flags.budget ?? ((runs ?? faults) === undefined ? DEFAULT_BUDGET_MS : undefined);
      session.note(`Exploring ${system.name}, seed ${seed}. Ctrl-C ends the search.`);
      const stored: RunRecord[] = [];
      await withProgress(session, async (signal, view) => {
        const result = await explore(
          { system: system.name, systemOptions, nodes, seed, faults, runs, budgetMs },
          {
            catalogue,
            signal,
            onProgress: (current) => view.show(describeFound(current)),
            async onViolation(broken, run) {
              const drawnOptions = Object.keys(run.systemOptions).filter((name) => !(name in systemOptions));
              const limits = { drawnOptions, leastNodes: nodes, mostRuns: SHRINKING_RUNS };
              const record =
                (await shrinkSimulated(run, broken, { catalogue, store, signal, ...limits })) ??
                (await performTrial(run, { catalogue, store, signal: new AbortController().signal }));
              stored.push(record);
              view.clear();
              session.print(`${pc.bold(broken.rule)} (${broken.checker})`);
              session.print(renderStory(record.story ?? record.narrative.slice(0, 1)));
              session.print(`  Report: ${shortPath(store.open(record.id).file(REPORT_FILE))}`);
              session.print(`  Replay: ${record.replay}\n`);
            },
          },
        );
        view.clear();
        session.print(
          `${pc.bold(verdictWord(result.verdict))}: ${describeFound(result)} of ${system.name} (seed ${seed}).`,
        );
        for (const sentence of describeReach(result, faults ?? 1)) session.print(sentence);
        const violations = result.violations.map((each, index) => ({
          ...each,
          runId: stored[index]?.id,
          story: stored[index]?.story,
        }));
        session.printJson({ system: system.name, seed, ...result, violations });
        session.exitCode = exitCodeOfRun({ verdict: result.verdict, error: signal.aborted ? 'stopped' : result.error });
      });
    });
}

function describeFound({ runs, violations }: Exploration): string {
  const found = violations.length > 0 ? count(violations.length, 'violation') : 'no violation';
  return `${found} in ${count(runs.valid + runs.invalid + runs.unknown, 'run')}`;
}

function describeReach({ complete, nodes, runs, error }: Exploration, wanted: number): string[] {
  const { faults = 0, schedules = 0 } = complete ?? {};
  return [
    faults > 0 &&
      `On ${count(nodes, 'node')}, all ${count(schedules, 'schedule')} with up to ${count(faults, 'fault')} were tried.`,
    faults < wanted && `The search ended before it had tried all schedules with ${count(faults + 1, 'fault')}.`,
    runs.unknown > 0 && `${count(runs.unknown, 'run')} gave too little evidence.`,
    error !== undefined && `A run could not be judged: ${error}`,
  ].filter((sentence) => sentence !== false);
}
