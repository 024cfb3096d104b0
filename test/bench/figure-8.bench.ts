import { explore } from '../../src/campaign/strategies/exact/explore.js';
import { loadCatalogue } from '../../src/catalogue/catalogue.js';
import { storyText } from '../../src/report/story/storyteller.js';
import { shrinkSimulated } from '../../src/shrink/shrink-run.js';
import { cpuSeconds } from './cpu-seconds.js';

const GOAL_SECONDS = 300;

/**
 * Explores a Raft that commits entries of earlier terms by counting, with no other option, until a committed entry is lost.
 *
 * `npm run bench -- figure-8 [seeds]`
 */
export default async function figure8([seeds = '5']: readonly string[]): Promise<void> {
  const catalogue = await loadCatalogue(process.cwd());
  for (let seed = 1; seed <= Number(seeds); seed++) {
    const stop = new AbortController();
    const { signal } = stop;
    const began = cpuSeconds();
    let outcome = `not found within ${GOAL_SECONDS} s`;
    const { runs } = await explore(
      { system: 'raft', systemOptions: { mutant: 'commit-old-term-by-counting' }, seed },
      {
        catalogue,
        signal,
        onProgress() {
          if (cpuSeconds() - began > GOAL_SECONDS) stop.abort();
        },
        async onViolation(broken, run) {
          if (signal.aborted || !['StateMachineSafety', 'LeaderCompleteness'].includes(broken.rule)) return;
          outcome = `${broken.rule} after ${(cpuSeconds() - began).toFixed(0)} s of processor time`;
          const shrunk = await shrinkSimulated(run, broken, { catalogue, signal, mostRuns: 300 });
          outcome += `\n${storyText(shrunk?.story ?? [])}`;
          stop.abort();
        },
      },
    );
    console.log(`seed ${seed}, ${runs.valid + runs.invalid + runs.unknown} runs: ${outcome}`);
  }
}
