import { expect, it, onTestFinished } from 'vitest';
import { RunPool } from '../../../src/campaign/runs/pool/run-pool.js';
import { ShrinkThreads } from '../../../src/campaign/runs/pool/shrink-threads.js';
import type { FailureId } from '../../../src/results/verdict/failure.js';
import { loadCatalogue } from '../../../src/run/catalogue/catalogue.js';
import { runOptions } from '../../../src/run/plan/defaults.js';
import { huntedRequest, inMemory } from '../../support/campaign-runs.js';
import { lacksSupervisor } from '../../support/native.js';

it.skipIf(await lacksSupervisor())(
  'the shrinker borrows the threads of an idle pool, and leaves them alive',
  async () => {
    const catalogue = await loadCatalogue('test/guests/javascript');
    const environment = inMemory(catalogue);
    const nemeses = [{ name: 'kill', options: { target: 'all', interval: '400ms', duration: '100ms' } }];
    const options = runOptions({ system: 'lines', nodes: 1, seed: 1, timeLimitMs: 1000, rate: 40, nemeses });
    const pool = new RunPool(1, catalogue);
    onTestFinished(() => pool.close());
    const { failure } = await pool.perform(huntedRequest(options), environment);
    const idle = pool.idleThreads();
    const [thread] = idle?.threads ?? [];

    const threads = ShrinkThreads.of(options, 1, catalogue, undefined, idle);
    expect(
      await threads?.attempt(options, [], failure as FailureId, { catalogue, signal: environment.signal }),
    ).toBeDefined();
    await threads?.close();
    expect(idle?.completed).toBe(2);
    expect(idle?.threads[0]).toBe(thread);
  },
);
