import { expect, it } from 'vitest';
import { RunPool } from '../../../src/campaign/pool/run-pool.js';
import type { RunSummary } from '../../../src/campaign/run-summary.js';
import { hunt } from '../../../src/campaign/strategies/hunt/hunt.js';
import { loadCatalogue } from '../../../src/run/catalogue/catalogue.js';
import { runOptions } from '../../../src/run/plan/defaults.js';
import { lacksSupervisor } from '../../support/native.js';
import { PYTHON_RAFT } from '../../support/python-raft.js';
import { smallEnvironment } from '../../support/small-campaign.js';

const catalogue = await loadCatalogue('.');
const systemOptions = { bin: PYTHON_RAFT, args: '--election-ms 300 --bug majority-of-three' };
const QUARRY = { system: 'maelstrom', backend: 'sim', systemOptions, nodes: 5, seed: 1 };

/** A run without faults. A leader that commits with two of five nodes then breaks a rule, but loses no data. */
const CALM = runOptions({ ...QUARRY, workload: 'lin-kv', nemeses: [], timeLimitMs: 2000, rate: 15, concurrency: 10 });

it.skipIf(await lacksSupervisor())('a hunt goes on from the step at which a checker warned', async () => {
  const here = new RunPool(0, catalogue);
  const runs: RunSummary[] = [];
  const environment = await smallEnvironment({
    ...{ catalogue, runs: 2, onCounted: (_, run) => runs.push(run) },
    pool: {
      width: () => 1,
      close: () => here.close(),
      perform: (request, given) =>
        here.perform({ ...request, twice: false, ...(request.title === 'run 1' && { options: CALM }) }, given),
    },
  });
  await hunt(QUARRY, environment);
  const [calm, continued] = runs as [RunSummary, RunSummary];
  expect(calm.verdict).not.toBe('invalid');
  expect(continued.title).toBe('run 1, continuation 1');
  expect(continued.options.schedule?.faults[0]).toMatchObject({
    fromUs: (calm.warned?.atUs ?? Number.NaN) + 1,
    fault: { kind: 'cut' },
  });
  expect(continued.counts.faults.cut?.injected, continued.headline).toBeGreaterThan(0);
  // The continuation repeats the step that caused the warning. With the new fault, that step may now cause a violation.
  expect(continued.verdict === 'invalid' || continued.warned?.atUs === calm.warned?.atUs).toBe(true);
});
