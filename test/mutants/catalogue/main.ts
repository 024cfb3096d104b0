import { mkdirSync, writeFileSync } from 'node:fs';
import { dirname } from 'node:path';
import { Command, InvalidArgumentError, Option } from 'commander';
import { didYouMean } from '../../../src/runner/did-you-mean.js';
import { loadCatalogue } from '../../../src/runner/plugins/catalogue.js';
import { Hunter, type Search } from './hunter.js';
import { type Entry, Journal } from './journal.js';
import { type Difficulty, ROWS, type Row } from './rows.js';
import { tablesOf } from './tables.js';

/** CPU seconds for one hunt. */
const BUDGETS_S: Readonly<Record<Difficulty, number>> = { easy: 20, hard: 120, 'very-hard': 600 };
const LONGEST_S = BUDGETS_S['very-hard'];

interface Flags {
  readonly rows?: string;
  readonly seeds: number;
  readonly budget?: number;
  readonly runs?: number;
  readonly traces: 'on' | 'off' | 'both';
  readonly journal?: string;
  readonly out: string;
}

const program = new Command('npm run mutants --')
  .description('Hunts each documented bug without a hint, and the correct systems. Exits with 1 after a false alarm.')
  .option('--rows <names>', 'beginnings of ids, difficulties, none or none-SYSTEM, with commas (default: all)')
  .option('--seeds <number>', 'hunts for each row', positive, 5)
  .option(
    '--budget <seconds>',
    `CPU time for each hunt (default: ${Object.values(BUDGETS_S).join(', ')} by difficulty; ${LONGEST_S} for none and without traces)`,
    positive,
  )
  .option('--runs <number>', 'the most runs of each hunt', positive)
  .addOption(
    new Option('--traces <which>', 'hunt with traces or without').choices(['on', 'off', 'both']).default('both'),
  )
  .option('--journal <file>', 'keep each result in this file, and skip the hunts that it has')
  .option('--out <file>', 'where to write the tables', 'results/mutants.md')
  .parse();
const flags = program.opts<Flags>();

function positive(text: string): number {
  if (!/^[1-9]\d*$/.test(text)) throw new InvalidArgumentError('Give a whole number from 1 on.');
  return Number(text);
}

/** A row that the simulator can run, or a correct system, which has no difficulty. */
type Target = Pick<Search, 'system' | 'options'> & Pick<Row, 'id'> & Partial<Pick<Row, 'difficulty'>>;

function chosenTargets(): Target[] {
  const bugs = ROWS.flatMap(({ expression, ...row }) =>
    expression.kind === 'simulated' ? [{ ...row, ...expression }] : [],
  );
  const systems = [...new Set(bugs.map(({ system }) => system))];
  const all: Target[] = [...bugs, ...systems.map((system) => ({ id: `none-${system}`, system, options: {} }))];
  return (flags.rows ?? '').split(',').flatMap((name) => {
    const found = all.filter(({ id, difficulty }) => id.startsWith(name) || difficulty === name);
    const ids = all.map(({ id }) => id);
    if (found.length === 0)
      program.error(`The simulator can run no row "${name}". ${didYouMean(name, ids)}`, { exitCode: 254 });
    return found;
  });
}

function* searches(targets: readonly Target[]): Generator<[id: string, search: Search]> {
  const modes = { on: [true], off: [false], both: [true, false] }[flags.traces];
  for (let seed = 1; seed <= flags.seeds; seed++) {
    for (const { id, system, options, difficulty } of targets) {
      // A correct system always meets all checkers.
      for (const traces of difficulty ? modes : [true]) {
        const budgetS = flags.budget ?? (traces && difficulty ? BUDGETS_S[difficulty] : LONGEST_S);
        yield [id, { system, options, seed, traces, budgetS, ...(flags.runs && { mostRuns: flags.runs }) }];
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

const targets = chosenTargets();
const journal = new Journal(flags.journal);
const hunter = new Hunter(await loadCatalogue(process.cwd()));
for (const file of [flags.out, flags.journal]) if (file) mkdirSync(dirname(file), { recursive: true });
try {
  for (const [id, search] of searches(targets)) {
    if (journal.settles(search)) continue;
    const entry = { ...search, ...(await hunter.search(search)) };
    journal.add(entry);
    print(id, entry);
  }
} finally {
  await hunter.close();
}
writeFileSync(flags.out, `${tablesOf(ROWS, journal)}\n`);
console.log(`Tables: ${flags.out}`);
if (journal.all().some(({ kill }) => kill?.isFalseAlarm)) process.exitCode = 1;
