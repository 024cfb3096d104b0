import { resolve } from 'node:path';
import { expect, it } from 'vitest';
import { performRequest } from '../../../src/campaign/runs/perform-request.js';
import { loadCatalogue } from '../../../src/run/catalogue/catalogue.js';
import { runOptions } from '../../../src/run/plan/defaults.js';
import { smallEnvironment } from '../../support/small-campaign.js';

const catalogue = await loadCatalogue('.');

async function performed(mode: string) {
  const options = runOptions({
    system: 'maelstrom',
    systemOptions: { bin: resolve('test/guests/javascript/looping-echo.cjs'), args: mode },
    workload: 'echo',
    nodes: 2,
    rate: 10,
    timeLimitMs: 3000,
    recoveryMs: 30_000,
    operationTimeoutMs: 1000,
  });
  const { store, signal } = await smallEnvironment({ catalogue });
  return await performRequest({ title: mode, options, keeps: 'failed' }, { catalogue, store, signal, onProgress() {} });
}

it('a livelock ends the run long before the time for recovery, tells its loop, and comes again', async () => {
  const { verdict, failure, headline, durationUs, reproduced } = await performed('loop');
  expect({ verdict, failure, reproduced }).toEqual({
    verdict: 'invalid',
    failure: { rule: 'livelock', checker: 'livelock' },
    reproduced: true,
  });
  expect(headline).toContain('n0 sends offer (index 7)');
  expect(headline).toContain('n1 sends refusal (index 7)');
  expect(durationUs).toBeLessThan(9e6);
});

it.each(['advance', 'heartbeats'])('nodes that serve nobody for long have no livelock with %s', async (mode) => {
  const { checks, durationUs } = await performed(mode);
  expect(durationUs).toBeGreaterThan(14e6);
  expect(checks.filter(({ verdict }) => verdict === 'invalid')).toEqual([]);
});
