import { RunDrawer } from '../../src/campaign/drawing/draw-run.js';
import { attempt } from '../../src/campaign/shrink/attempt.js';
import { shrinkSchedule } from '../../src/campaign/shrink/shrink-run.js';
import { storyText } from '../../src/results/story/storyteller.js';
import { type Catalogue, find, loadCatalogue } from '../../src/run/catalogue/catalogue.js';
import { performTrial } from '../../src/run/trial.js';
import { performHunted } from '../support/campaign-runs.js';
import { cpuSeconds } from './cpu-seconds.js';

// Goal: the median story has 12 events and takes 30 s to shrink; 100 replays are equal; no false alarm.

/** A bug is skipped if this many random runs do not show it. */
const SEARCH_RUNS = 100;
const REPLAYS = 100;

/**
 * Shrinks the first failing run of known bugs and prints their stories. Each schedule must give the same events in
 * every replay, and must not make the correct system fail.
 *
 * `npm run bench -- stories [system] [take every nth bug]`
 */
export default async function stories([system = 'raft', nth = '1']: readonly string[]): Promise<void> {
  const catalogue = await loadCatalogue(process.cwd());
  const environment = { catalogue, signal: new AbortController().signal };
  const bugs = (find('system', system, catalogue.systems).mutants ?? []).filter((_, at) => at % Number(nth) === 0);
  const told: { events: number; seconds: number }[] = [];
  for (const { name } of bugs) {
    const found = await firstFailure(system, name, catalogue);
    const began = cpuSeconds();
    const failing = found && (await attempt(found.options, found.broken, environment));
    const limits = { keptOptions: Object.keys(failing?.options.systemOptions ?? {}), mostRuns: 1000 };
    const run = failing && (await shrinkSchedule(failing, { ...environment, ...limits }))?.record;
    const seconds = cpuSeconds() - began;
    if (run?.story === undefined) {
      console.log(`${name}: ${found ? 'its schedule does not repeat it' : `not found in ${SEARCH_RUNS} runs`}\n`);
      continue;
    }
    const replays = new Set<string>();
    for (let number = 0; number < REPLAYS; number++) {
      const { streamHash, story } = await performTrial(run.options, { ...environment, hashed: true });
      replays.add(JSON.stringify([streamHash, story]));
    }
    const { mutant: _, ...systemOptions } = run.options.systemOptions;
    const { verdict, narrative } = await performTrial({ ...run.options, systemOptions }, environment);
    if (replays.size > 1 || verdict === 'invalid') process.exitCode = 1;
    told.push({ events: run.story.length, seconds });
    const checked = `${REPLAYS} replays ${replays.size === 1 ? 'agree' : 'DIFFER'}; without the bug: ${verdict === 'valid' ? verdict : narrative[1]}`;
    console.log(`${name}: ${run.story.length} events, ${seconds.toFixed(1)} s; ${checked}\n${storyText(run.story)}`);
  }
  const median = (field: 'events' | 'seconds') =>
    told.map((each) => each[field]).sort((left, right) => left - right)[Math.floor(told.length / 2)];
  console.log(
    `${told.length} of ${bugs.length} bugs told. Median: ${median('events')} events, ${median('seconds')?.toFixed(1)} s of processor time.`,
  );
}

async function firstFailure(system: string, mutant: string, catalogue: Catalogue) {
  const drawer = new RunDrawer({ system, systemOptions: { mutant } }, catalogue);
  for (let seed = 1; seed <= SEARCH_RUNS; seed++) {
    const options = await drawer.draw(seed);
    const { failure: violation } = await performHunted(options, catalogue);
    if (violation) return { options, broken: { rule: violation.rule, checker: violation.checker } };
  }
  return undefined;
}
