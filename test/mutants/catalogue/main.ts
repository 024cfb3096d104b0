import { mkdirSync, writeFileSync } from 'node:fs';
import { dirname } from 'node:path';
import { Command, Option } from 'commander';
import { didYouMean } from '../../../src/core/kernel/did-you-mean.js';
import { loadCatalogue } from '../../../src/run/catalogue/catalogue.js';
import { BUILT_IN_SCENARIOS } from '../../../src/scenarios/index.js';
import { Hunter, type Search } from './hunter.js';
import { type Entry, Journal, type ServerEntry } from './journal.js';
import { positive } from './positive.js';
import { type Difficulty, ROWS, type Row, type Server, type Simulated } from './rows.js';
import { inDocker, SERVER_RUNS, searchServer } from './servers.js';
import { storyLength, tablesOf, typicalKill } from './tables.js';

/** CPU seconds for one hunt. */
const BUDGETS_S: Readonly<Record<Difficulty, number>> = { easy: 20, hard: 120, 'very-hard': 600 };
const LONGEST_S = BUDGETS_S['very-hard'];

const PARTS = ['on', 'off', 'only'] as const;
type Part = (typeof PARTS)[number];

interface Flags {
  readonly rows?: string;
  readonly seeds: number;
  readonly firstSeed: number;
  readonly servers: Part;
  readonly stories: Part;
  readonly budget?: number;
  readonly runs?: number;
  readonly traces: 'on' | 'off' | 'both';
  readonly withoutScenarios?: string[];
  readonly journal?: string;
  readonly out: string;
}

const program = new Command('npm run mutants --')
  .description('Hunts each documented bug without a hint, and the correct systems. Exits with 1 after a false alarm.')
  .option('--generated', 'hunt generated mutants instead; with --help, shows the options for that')
  .option('--profile <name>', 'certify each mutant of Raft instead; with --help, shows the options for that')
  .option('--twins', "hunt PBFT's bugs with and without twins instead; with --help, shows the options for that")
  .option('--rows <names>', 'beginnings of ids, difficulties, none or none-SYSTEM, with commas (default: all)')
  .option('--seeds <number>', 'hunts for each row', positive, 5)
  .option('--first-seed <number>', 'seed of the first hunt; the others count up from it', positive, 1)
  .option(
    '--budget <seconds>',
    `CPU time for each hunt (default: ${Object.values(BUDGETS_S).join(', ')} by difficulty; ${LONGEST_S} for none and without traces)`,
    positive,
  )
  .option('--runs <number>', `the most runs of each hunt (a server gets ${SERVER_RUNS} at most)`, positive)
  .addOption(
    new Option('--traces <which>', 'hunt with traces or without').choices(['on', 'off', 'both']).default('both'),
  )
  .addOption(new Option('--servers <which>', 'the rows that need Docker').choices(PARTS).default('on'))
  .addOption(
    new Option('--stories <which>', 'shrink one kill of each row; only: those of the journal, without hunts')
      .choices(PARTS)
      .default('on'),
  )
  .addOption(
    new Option('--without-scenarios <names...>', 'hunt without these scenarios').choices(
      BUILT_IN_SCENARIOS.map(({ name }) => name),
    ),
  )
  .option('--journal <file>', 'keep each result in this file, and skip the hunts that it has')
  .option('--out <file>', 'where to write the tables', 'results/mutants.md')
  .parse();
const flags = program.opts<Flags>();
const seeds = Array.from({ length: flags.seeds }, (_, index) => flags.firstSeed + index);
if (flags.stories === 'only' && !flags.journal) program.error('--stories only needs a --journal.', { exitCode: 254 });

/** A row that Assay can run, or a correct system, which has no difficulty. */
type Target = (Simulated | Server) & Pick<Row, 'id'> & Partial<Pick<Row, 'difficulty'>>;

function chosenTargets(): Target[] {
  const bugs = ROWS.flatMap(({ expression, ...row }) =>
    expression.kind !== 'impossible' ? [{ ...row, ...expression }] : [],
  );
  const systems = [...new Set(bugs.filter(({ kind }) => kind === 'simulated').map(({ system }) => system))];
  const all: Target[] = [
    ...bugs,
    ...systems.map((system): Target => ({ kind: 'simulated', id: `none-${system}`, system, options: {} })),
  ];
  const leftOut = { on: undefined, off: 'server', only: 'simulated' }[flags.servers];
  const named = (flags.rows ?? '').split(',').flatMap((name) => {
    const found = all.filter(({ id, difficulty }) => id.startsWith(name) || difficulty === name);
    const ids = all.map(({ id }) => id);
    if (found.length === 0)
      program.error(`Assay can run no row "${name}". ${didYouMean(name, ids)}`, { exitCode: 254 });
    return found;
  });
  const chosen = named.filter(({ kind }) => kind !== leftOut);
  if (chosen.length === 0) program.error(`--servers ${flags.servers} leaves none of these rows.`, { exitCode: 254 });
  return chosen;
}

function* searches(targets: readonly Target[]): Generator<[id: string, search: Search]> {
  const modes = { on: [true], off: [false], both: [true, false] }[flags.traces];
  const { runs, withoutScenarios } = flags;
  const limits = { ...(runs && { mostRuns: runs }), ...(withoutScenarios && { withoutScenarios }) };
  for (const seed of seeds) {
    for (const { id, system, options, difficulty } of targets) {
      // A correct system (no `difficulty`) always runs with traces, so that all checkers judge it.
      for (const traces of difficulty ? modes : [true]) {
        const budgetS = flags.budget ?? (traces && difficulty ? BUDGETS_S[difficulty] : LONGEST_S);
        yield [id, { system, options, seed, traces, budgetS, ...limits }];
      }
    }
  }
}

function print(id: string, { seed, traces, runs, cpuS, kill, error }: Entry): void {
  const outcome = kill ? `${kill.checker}: ${kill.rule}` : 'survives';
  console.log(`${id}, seed ${seed}${traces ? '' : ', no traces'}: ${outcome} (run ${runs}, ${cpuS.toFixed(1)} s)`);
  if (kill?.isFalseAlarm) console.log(`  FALSE ALARM, also without any bug: ${kill.replay}`);
  if (error) console.log(`  Not judged: ${error}`);
}

function printServer({ row, seed, runs, wallS, kill, control, error }: ServerEntry): void {
  const outcome = `${kill ? `${kill.checker}: ${kill.rule}` : 'survives'} (run ${runs}, ${wallS.toFixed(0)} s)`;
  console.log(
    `${row}, seed ${seed}: ${runs === 0 ? 'not run' : outcome}${control ? `; control ${control.verdict}` : ''}`,
  );
  if (kill?.isFalseAlarm) console.log(`  FALSE ALARM, or the control is not safe: ${control?.replay}`);
  if (error) console.log(`  ${error}`);
}

async function huntSimulated(): Promise<void> {
  for (const [id, search] of searches(simulated)) {
    if (journal.settles(search)) continue;
    const entry = { ...search, ...(await hunter.search(search)) };
    journal.add(entry);
    print(id, entry);
  }
}

async function runServers(): Promise<void> {
  for (const seed of seeds) {
    for (const target of targets) {
      // Skip the control run once one was valid, because it takes as long as the search.
      const withControl = !journal.ofServer(target.id).some(({ control }) => control?.verdict === 'valid');
      const search = { row: target.id, seed, withControl, mostRuns: Math.min(flags.runs ?? SERVER_RUNS, SERVER_RUNS) };
      if (target.kind !== 'server' || journal.settlesServer(search)) continue;
      const entry = { ...search, ...(await searchServer(target, search, inDocker(catalogue))) };
      journal.add(entry);
      printServer(entry);
    }
  }
}

async function tellStories(): Promise<void> {
  for (const target of simulated) {
    const entries = journal.of(target, true);
    const entry = typicalKill(entries);
    if (!entry?.kill?.run || entries.some(({ story }) => story)) continue;
    const story = await hunter.tell(entry, entry.kill, entry.kill.run);
    journal.add({ ...entry, story });
    console.log(`${target.id}, seed ${entry.seed}, shrunk: ${storyLength(story)}`);
  }
}

const targets = chosenTargets();
const simulated = targets.filter(({ kind }) => kind === 'simulated');
const journal = new Journal(flags.journal);
const catalogue = await loadCatalogue(process.cwd());
const hunter = new Hunter(catalogue);
for (const file of [flags.out, flags.journal]) if (file) mkdirSync(dirname(file), { recursive: true });
try {
  if (flags.stories !== 'only') {
    await huntSimulated();
    await runServers();
  }
  if (flags.stories !== 'off') await tellStories();
} finally {
  await hunter.close();
}
writeFileSync(flags.out, `${tablesOf(ROWS, journal)}\n`);
console.log(`Tables: ${flags.out}`);
if (journal.hasFalseAlarm()) process.exitCode = 1;
