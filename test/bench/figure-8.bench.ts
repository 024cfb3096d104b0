import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { shrinkFailure } from '../../src/campaign/shrink/shrink-failure.js';
import { explore } from '../../src/campaign/strategies/explore/explore.js';
import type { FoundFailure } from '../../src/results/store/campaign-record.js';
import { ResultsStore } from '../../src/results/store/results.js';
import { storyText } from '../../src/results/story/storyteller.js';
import { loadCatalogue } from '../../src/run/catalogue/catalogue.js';
import { cpuSeconds } from './cpu-seconds.js';

const GOAL_SECONDS = 300;

/**
 * Explores a Raft that commits entries of earlier terms by counting, with no other option, until a committed entry is lost.
 *
 * `npm run bench -- figure-8 [seeds]`
 */
export default async function figure8([seeds = '5']: readonly string[]): Promise<void> {
  const catalogue = await loadCatalogue(process.cwd());
  const store = new ResultsStore(mkdtempSync(join(tmpdir(), 'assay-bench-')));
  for (let seed = 1; seed <= Number(seeds); seed++) {
    const stop = new AbortController();
    const began = cpuSeconds();
    const { record } = await explore(
      { system: 'raft', systemOptions: { mutant: 'commit-old-term-by-counting' }, seed },
      {
        catalogue,
        store,
        signal: stop.signal,
        onCounted: ({ failures }) => (failures?.some(isLoss) || cpuSeconds() - began > GOAL_SECONDS) && stop.abort(),
      },
    );
    const loss = record.failures?.find(isLoss);
    if (loss?.smallest?.runId === undefined) {
      console.log(`seed ${seed}: not found within ${GOAL_SECONDS} s`);
      continue;
    }
    console.log(
      `seed ${seed}, ${loss.firstRun} runs: ${loss.rule} after ${(cpuSeconds() - began).toFixed(0)} s of processor time`,
    );
    const found = await store.open(loss.smallest.runId).readRecord();
    const settings = {
      catalogue,
      store,
      signal: new AbortController().signal,
      keptOptions: ['mutant'],
      tellsStory: true,
    };
    console.log(storyText((await shrinkFailure(found, loss, settings)).story?.events ?? []));
  }
  rmSync(store.path, { recursive: true });
}

function isLoss({ rule }: FoundFailure): boolean {
  return ['StateMachineSafety', 'LeaderCompleteness'].includes(rule);
}
