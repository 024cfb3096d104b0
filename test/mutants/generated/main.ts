import { mkdirSync, writeFileSync } from 'node:fs';
import { dirname } from 'node:path';
import { Command } from 'commander';
import { didYouMean } from '../../../src/core/kernel/did-you-mean.js';
import { hash32 } from '../../../src/core/kernel/hash.js';
import { Journal } from '../catalogue/journal.js';
import { positive } from '../catalogue/positive.js';
import { LABELS } from './labels.js';
import { CORES, type Core, type Generated, mutantsOf, sample } from './mutants.js';
import { SupervisedHunter } from './supervised-hunter.js';
import { type Hunted, outcomeOf, tablesOf, totalsOf } from './tables.js';

interface Flags extends Readonly<Record<Core, number>> {
  readonly seed: number;
  readonly rows?: string;
  readonly budget: number;
  readonly harmless?: boolean;
  readonly list?: boolean;
  readonly journal?: string;
  readonly out: string;
}

const size = (text: string): number => (text === '0' ? 0 : positive(text));

const program = new Command('npm run mutants --')
  .description(
    'Changes the correct cores in one place each, and hunts these mutants. Exits with 1 after a false alarm.',
  )
  .requiredOption('--generated', 'hunt generated mutants, not the documented bugs')
  .option('--seed <number>', 'chooses the mutants, and the seeds of their hunts', positive, 3)
  .option('--raft <number>', 'mutants of Raft', size, 100)
  .option('--pbft <number>', 'mutants of PBFT', size, 50)
  .option('--rows <names>', 'in place of a sample: beginnings of ids, with commas, such as raft/election.isUpToDate')
  .option('--budget <seconds>', 'CPU time for each hunt', positive, 15)
  .option('--harmless', 'also hunt the mutants of a sample that are labelled harmless; each takes the whole budget')
  .option('--list', 'print the patches, and hunt nothing')
  .option('--journal <file>', 'keep each result in this file, and skip the hunts that it has')
  .option('--out <file>', 'where to write the tables', 'results/generated-mutants.md')
  .parse();
const flags = program.opts<Flags>();

function chosenMutants(): Generated[] {
  if (flags.rows === undefined) return CORES.flatMap((core) => sample(mutantsOf(core), flags.seed, flags[core]));
  const all = CORES.flatMap(mutantsOf);
  const named = flags.rows.split(',').flatMap((name) => {
    const found = all.filter(({ id }) => name !== '' && id.startsWith(name));
    const places = [...new Set(all.map(({ id }) => id.replace(/-\w+$/, '')))];
    if (found.length === 0)
      program.error(`There is no mutant "${name}". ${didYouMean(name, places)}`, { exitCode: 254 });
    return found;
  });
  return [...new Set(named)];
}

async function huntAll(mutants: readonly Generated[]): Promise<void> {
  for (const file of [flags.out, flags.journal]) if (file) mkdirSync(dirname(file), { recursive: true });
  const journal = new Journal(flags.journal);
  const hunter = new SupervisedHunter(mutants);
  const hunted: Hunted[] = [];
  try {
    for (const mutant of mutants) {
      const { id, system } = mutant;
      // Give each mutant its own seed. With a shared seed, one costly early run would use up the budget of every hunt.
      const seed = hash32(id, flags.seed);
      const search = { system, options: { mutant: id }, seed, traces: true, budgetS: flags.budget };
      const label = LABELS[id];
      const isSkipped = label !== undefined && 'harmless' in label && !flags.harmless && flags.rows === undefined;
      if (!isSkipped && !journal.settles(search)) {
        const entry = { ...search, ...(await hunter.search(search)) };
        journal.add(entry);
        console.log(`${id}: ${outcomeOf(entry)}`);
      }
      const entry = journal.of(search, true).find((each) => each.seed === seed);
      hunted.push({ mutant, entry, label });
    }
  } finally {
    hunter.close();
  }
  writeFileSync(flags.out, `${tablesOf(hunted)}\n`);
  console.log(`\n${totalsOf(hunted)}\n\nTables: ${flags.out}`);
  if (journal.hasFalseAlarm()) process.exitCode = 1;
}

const mutants = chosenMutants();
if (mutants.length === 0) program.error('--raft and --pbft are both 0. Give one of them a size.', { exitCode: 254 });
if (flags.list)
  for (const { id, line, kind, patch } of mutants) console.log(`${id}: ${kind} in line ${line}\n${patch}\n`);
else await huntAll(mutants);
