import { readFileSync, writeFileSync } from 'node:fs';
import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { TimeBudget } from '../../../../../src/campaign/runs/time-budget.js';
import { planTries } from '../../../../../src/campaign/strategies/prove-fix/plan-tries.js';
import { failureInRun } from '../../../../../src/campaign/strategies/prove-fix/tried-failures.js';
import { RUN_RECORD_FILE } from '../../../../../src/results/store/results.js';
import { loadCatalogue } from '../../../../../src/run/catalogue/catalogue.js';
import { executeRun } from '../../../../../src/run/execution/execute-run.js';
import { runOptions } from '../../../../../src/run/plan/defaults.js';
import { sized } from '../../../../support/nightly.js';
import { smallEnvironment } from '../../../../support/small-campaign.js';

const STALE = { rule: 'stale-read', checker: 'linearizability' };
const LOST = { rule: 'lost-write', checker: 'linearizability' };

/** Runs whose short forms all show one failure, and options of the system without that bug. */
const READS_AT_FOLLOWERS = {
  shows: STALE,
  run: { systemOptions: { reads: 'follower' }, nodes: 3, nemeses: [] },
  fixed: { reads: 'read-index' },
};
const FORGETS_ALL = {
  shows: LOST,
  run: {
    systemOptions: { mutant: 'persist-nothing' },
    nodes: 1,
    workload: 'append',
    rate: sized(30, 200),
    nemeses: [{ name: 'kill', options: { target: 'all', interval: '500ms', duration: '10ms' } }],
  },
  fixed: { mutant: 'persist-vote-not-durable' },
};

// Each stage of shrinking has 30 s of real time, which a busy machine uses up. Its count of runs still ends it.
beforeEach(() => void vi.useFakeTimers({ toFake: ['performance'] }));
afterEach(() => void vi.useRealTimers());

/** Plans a proof from a run that is said to have this failure. */
async function planned(
  failure: typeof STALE,
  bug: typeof READS_AT_FOLLOWERS | typeof FORGETS_ALL = READS_AT_FOLLOWERS,
) {
  const environment = await smallEnvironment({ catalogue: await loadCatalogue(undefined) });
  const options = runOptions({ system: 'raft', timeLimitMs: sized(800, 2000), rate: 200, seed: 1, ...bug.run });
  const folder = environment.store.open((await executeRun(options, { ...environment, onProgress: () => {} })).id);
  const file = folder.file(RUN_RECORD_FILE);
  writeFileSync(file, readFileSync(file, 'utf8').replaceAll(bug.shows.rule, failure.rule));
  const seen = { ...(await failureInRun(folder, failure)), unshrunk: folder };
  const told: string[] = [];
  const budget = new TimeBudget({});
  const onPlan = (text: string) => told.push(text);
  const tried = await planTries(seen, { systemOptions: bug.fixed }, { ...environment, budget, onPlan });
  return { shows: tried.options.schedule?.shows, told: told.at(-1) };
}

it('a proof plays the shrunk run', async () => {
  expect((await planned(STALE)).shows).toMatchObject(STALE);
});

it('a proof of a lost write plays no shrunk run that shows only a stale read, which it would not count', async () => {
  expect(await planned(LOST)).toEqual({
    shows: undefined,
    told: 'lost-write: its shrunk run shows stale-read. So the attempts repeat the longer run.',
  });
});

it('a proof of a stale read plays a shrunk run that shows a lost write, which it counts too', async () => {
  expect(await planned(STALE, FORGETS_ALL)).toMatchObject({
    shows: LOST,
    told: 'stale-read: its shrunk run shows lost-write. An attempt fails if it shows either.',
  });
});
