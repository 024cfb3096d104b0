import { Command, Option } from 'commander';
import { PROFILES, type ProfileName } from '../../src/campaign/strategies/certify/profiles.js';
import { PBFT_MUTANTS } from '../../src/consensus/mutants/pbft.js';
import { RAFT_MUTANTS } from '../../src/consensus/mutants/raft.js';
import { loadCatalogue } from '../../src/run/catalogue/catalogue.js';
import { Hunter } from './catalogue/hunter.js';
import { positive } from './catalogue/positive.js';

const MUTANTS = { raft: RAFT_MUTANTS.map(({ name }) => name), pbft: PBFT_MUTANTS.map(({ name }) => name) };

const program = new Command('npm run mutants --')
  .description(
    'Certifies each mutant of a reference in the simulator, up to its first violation. Exits with 1 after a false alarm.',
  )
  .addOption(new Option('--profile <name>', 'the profile to measure').choices(PROFILES).makeOptionMandatory())
  .addOption(new Option('--system <name>', 'the reference').choices(Object.keys(MUTANTS)).default('raft'))
  .option('--seed <number>', 'the seed of each certification', positive, 1)
  .addOption(new Option('--mutants <names...>', 'only these (default: all)').choices(Object.values(MUTANTS).flat()))
  .parse();
const {
  profile,
  system,
  seed,
  mutants = MUTANTS[system],
} = program.opts<{ profile: ProfileName; system: keyof typeof MUTANTS; seed: number; mutants?: string[] }>();

const hunter = new Hunter(await loadCatalogue(process.cwd()));
let found = 0;
try {
  for (const mutant of mutants) {
    const search = {
      system,
      options: { mutant },
      seed,
      profile,
      traces: true,
      budgetS: Number.POSITIVE_INFINITY,
    };
    let title = '';
    const { kill, runs, cpuS, error } = await hunter.search(search, (run) => {
      title = run.title;
    });
    console.log(`${mutant}: ${kill ? `${kill.rule} in ${title}` : 'survives'} (run ${runs}, ${cpuS.toFixed(1)} s)`);
    if (error) console.log(`  Not judged: ${error}`);
    if (kill?.isFalseAlarm) {
      console.log(`  FALSE ALARM, also without any bug: ${kill.replay}`);
      process.exitCode = 1;
    } else if (kill) found++;
  }
} finally {
  await hunter.close();
}
console.log(`Profile ${profile} with seed ${seed} finds ${found} of ${mutants.length} mutants.`);
