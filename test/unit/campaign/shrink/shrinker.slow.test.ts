import { expect, it } from 'vitest';
import { shrink } from '../../../../src/campaign/shrink/shrinker.js';
import { halved } from '../../../../src/campaign/shrink/simpler-options.js';
import { run } from '../../../../src/library.js';
import { ResultsStore } from '../../../../src/results/store/results.js';
import { type FailureId, firstFailureOf } from '../../../../src/results/verdict/failure.js';
import { loadCatalogue } from '../../../../src/run/catalogue/catalogue.js';
import { temporaryFolder } from '../../../support/program.js';

it("a stage makes its least runs after its time is over, unless that time is the user's", async () => {
  const catalogue = await loadCatalogue(undefined);
  const stale = { system: 'raft', systemOptions: { reads: 'follower' }, nemeses: [], timeLimitMs: 4000, seed: 1 };
  const found = await run(stale, { catalogue });
  const limitAfter = async (leastRuns: number, budgetMs?: number) => {
    const smallest = await shrink(
      [found.options],
      firstFailureOf(found) as FailureId,
      { ways: [halved('timeLimitMs', 250)], tries: { given: 1, simpler: 1 }, idlePasses: 1, budgetMs: 0, leastRuns },
      {
        catalogue,
        store: new ResultsStore(temporaryFolder()),
        signal: new AbortController().signal,
        keptOptions: [],
        budgetMs,
      },
    );
    return smallest?.options.timeLimitMs;
  };
  expect([await limitAfter(1), await limitAfter(2), await limitAfter(2, 0)]).toEqual([4000, 2000, 4000]);
});
