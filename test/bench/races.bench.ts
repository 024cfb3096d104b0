import { existsSync, mkdirSync, readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { messageOf } from '../../src/core/kernel/errors.js';
import { getOrAdd } from '../../src/core/kernel/maps.js';
import { buildSupervisor } from '../../src/guests/linux/build.js';
import { ResultsStore, writeFileAtomically } from '../../src/results/store/results.js';
import type { RunRecord } from '../../src/results/store/run-record.js';
import { nameOf } from '../../src/results/verdict/failure.js';
import { findingsOf } from '../../src/results/verdict/findings.js';
import { huntUntilFound, type LimitedHunt } from './hunts/hunt-until-found.js';
import { hashOfBuild, measureProgram, WORKING_TREE } from './measure-program.js';
import { buildStore, type Variant } from './races/build.js';
import { type Choice, choose, USAGE } from './races/choice.js';
import { canBreak, type Race } from './races/race.js';

/** Measures how soon default hunts find [ten races in Java and async Rust](races/README.md). */
export default async function races(args: readonly string[]): Promise<void> {
  let choice: Choice;
  let results: string;
  try {
    choice = choose(args);
    results = choice.results ?? join(WORKING_TREE, 'results', 'races', hashOfBuild(WORKING_TREE));
  } catch (error) {
    console.error(`${messageOf(error)}\n${USAGE}`);
    process.exitCode = 254;
    return;
  }
  console.log(`Results: ${results}`);
  mkdirSync(results, { recursive: true });
  await (choice.shows ? show : measure)(choice, results);
}

async function measure({ races, seeds, limitS }: Choice, results: string): Promise<void> {
  // No hunt shall pay for compiling it.
  await buildSupervisor();
  let finds = 0;
  for (const race of races)
    for (const seed of seeds) {
      const { isFound, processorS, record } = await huntOnce(race, seed, limitS, results);
      const outcome = `${isFound ? 'found ' : 'missed'} ${processorS.toFixed(0).padStart(4)} s`;
      const failures = (record.failures ?? []).map(nameOf).join(', ');
      console.log(`${race.name}  seed ${seed}  ${outcome}  ${record.search?.episodes ?? 0} episodes  ${failures}`);
      if (isFound) finds++;
    }
  console.log(`${finds} of ${races.length * seeds.length} found within ${limitS} s.`);
}

/** A hunt that `results` has already is not repeated. */
async function huntOnce(race: Race, seed: string, limitS: number, results: string): Promise<LimitedHunt> {
  const folder = join(results, `${race.name}-seed-${seed}-${limitS}s`);
  const file = `${folder}.json`;
  if (!existsSync(file)) {
    rmSync(folder, { recursive: true, force: true });
    const args = [...(await buildStore(race, 'planted')), '--seed', seed];
    const hunt = await huntUntilFound(args, { cwd: results, results: folder, limitS }, (rule) => canBreak(race, rule));
    writeFileAtomically(file, JSON.stringify(hunt));
  }
  return JSON.parse(readFileSync(file, 'utf8'));
}

async function show({ races }: Choice, results: string): Promise<void> {
  const controls = new Map<string, Promise<RunRecord>>();
  for (const race of races) {
    const { checks } = await runTrial(race, 'widened', results);
    const isShown = findingsOf(checks).some(
      ({ anomaly: { kind, operations } }) =>
        canBreak(race, kind) && (race.harm === 'no answers' || operations.length > 0),
    );
    const { verdict } = await getOrAdd(controls, `${race.system} ${race.trial}`, () =>
      runTrial(race, 'unplanted', results),
    );
    console.log(`${race.name}  ${isShown ? 'reaches a client' : 'NOT SHOWN'}; the unplanted store is ${verdict}`);
    if (!isShown || verdict !== 'valid') process.exitCode = 1;
  }
}

async function runTrial(race: Race, variant: Variant, results: string): Promise<RunRecord> {
  const store = new ResultsStore(join(results, `${race.name}-${variant}`));
  rmSync(store.path, { recursive: true, force: true });
  const args = [...(await buildStore(race, variant)), ...race.trial.split(' '), '--results', store.path];
  const { output } = await measureProgram(['run', ...args], results);
  const [id] = store.named('');
  if (id === undefined) throw new Error(`The trial of ${race.name} left no run:\n${output}`);
  return store.open(id).readRecord();
}
