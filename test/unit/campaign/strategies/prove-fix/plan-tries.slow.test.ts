import { readFileSync, writeFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { TimeBudget } from '../../../../../src/campaign/runs/time-budget.js';
import { planTries } from '../../../../../src/campaign/strategies/prove-fix/plan-tries.js';
import { failureInRun } from '../../../../../src/campaign/strategies/prove-fix/tried-failures.js';
import { RUN_RECORD_FILE } from '../../../../../src/results/store/results.js';
import { executeRun } from '../../../../../src/run/execute-run.js';
import { runOptions } from '../../../../../src/run/plan/defaults.js';
import { smallEnvironment } from '../../../../support/small-campaign.js';

const STALE = { rule: 'stale-read', checker: 'linearizability' };
const LOST = { rule: 'lost-write', checker: 'linearizability' };

/** Plans a proof from a run that is said to have this failure, and whose short runs all show stale reads. */
async function planned(failure: typeof STALE) {
  const environment = await smallEnvironment();
  const options = runOptions({
    system: 'raft',
    systemOptions: { reads: 'follower' },
    nodes: 3,
    timeLimitMs: 2000,
    rate: 200,
    nemeses: [],
    seed: 1,
  });
  const folder = environment.store.open((await executeRun(options, { ...environment, onProgress: () => {} })).id);
  const file = folder.file(RUN_RECORD_FILE);
  writeFileSync(file, readFileSync(file, 'utf8').replaceAll(STALE.rule, failure.rule));
  const seen = { ...(await failureInRun(folder, failure)), unshrunk: folder };
  const told: string[] = [];
  const budget = new TimeBudget({ nowMs: () => 0 });
  const onPlan = (text: string) => told.push(text);
  const tried = await planTries(seen, { systemOptions: { reads: 'read-index' } }, { ...environment, budget, onPlan });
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
