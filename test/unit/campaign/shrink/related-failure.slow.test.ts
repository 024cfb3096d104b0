import { expect, it } from 'vitest';
import { shrink } from '../../../../src/campaign/shrink/shrinker.js';
import { loadCatalogue } from '../../../../src/run/catalogue/catalogue.js';
import { runOptions } from '../../../../src/run/plan/defaults.js';

const catalogue = await loadCatalogue(undefined);
const STALE = { rule: 'stale-read', checker: 'linearizability' };
const LOST = { rule: 'lost-write', checker: 'linearizability' };
const stage = { ways: [], tries: { given: 2, simpler: 1 }, idlePasses: 1, budgetMs: Number.POSITIVE_INFINITY };

/** Repeats a schedule that is said to show a lost write, and whose final reads find every write. */
function repeated(reads: string) {
  const options = runOptions({ system: 'raft', systemOptions: { reads }, nodes: 3, timeLimitMs: 2000, rate: 200 });
  const environment = { catalogue, signal: new AbortController().signal, keptOptions: ['reads'] };
  return shrink([{ ...options, schedule: { shows: LOST, faults: [] } }], LOST, stage, environment);
}

it('keeps a schedule in which the missed write gets the related name', async () => {
  expect(await repeated('follower')).toMatchObject({ failure: STALE, options: { schedule: { shows: STALE } } });
});

it('keeps no schedule that shows neither', async () => {
  expect(await repeated('read-index')).toBeUndefined();
});
