import { run } from 'assay';
import { expect, it } from 'vitest';
import { violated } from '../../support/mutants.js';

it('a PBFT replica may prove a checkpoint with votes from before its restart', async () => {
  const record = await run({
    system: 'pbft',
    systemOptions: {
      viewChangeTimeoutMs: 1880,
      retryMs: 918,
      statusMs: 168,
      checkpointInterval: 2,
      logWindow: 14,
      batchesInFlight: 2,
      batchIntervalMs: 9,
    },
    workload: 'unique-ids',
    nemeses: [
      { name: 'packet', options: { kind: 'delay', delay: '721ms', duration: '656ms', interval: '197ms' } },
      { name: 'kill', options: { target: 'leader', duration: '57ms', interval: '223ms' } },
    ],
    nodes: 4,
    timeLimitMs: 3057,
    concurrency: 2,
    rate: 114,
    operationTimeoutMs: 2000,
    seed: 1108072539,
  });
  expect(violated(record)).toEqual([]);
});
