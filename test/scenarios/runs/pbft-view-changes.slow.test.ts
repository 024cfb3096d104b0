import { run } from 'assay';
import { expect, it } from 'vitest';
import { parsePluginSpecs } from '../../../src/cli/flags/parse-plugins.js';
import { nightly } from '../../support/nightly.js';

const FAULTS = [
  'pause:duration=260ms,interval=108ms',
  'power:target=leader,duration=55ms,interval=120ms',
  'disk:delay=2730ms,duration=511ms,interval=107ms',
];

nightly(it)('a VIEW-CHANGE may wait for a slow disk while the others go through 16 more views', async () => {
  const { verdict, narrative, counts } = await run({
    system: 'pbft',
    nodes: 4,
    workload: 'queue',
    workloadOptions: { keys: '5', order: 'fifo' },
    systemOptions: { viewChangeTimeoutMs: 180, retryMs: 90, statusMs: 27, batchesInFlight: 1, batchIntervalMs: 4 },
    nemeses: parsePluginSpecs('nemesis', FAULTS.join(',')),
    timeLimitMs: 11_495,
    concurrency: 5,
    rate: 35,
    operationTimeoutMs: 2000,
    seed: 2238603792,
  });
  expect(counts.leaderChanges).toBeGreaterThan(16);
  expect(verdict, narrative.join(' ')).toBe('valid');
});

it('a replica executes a decided batch as soon as a new primary proposes the same requests again', async () => {
  const faults =
    'partition:shape=isolate-one,duration=2236ms,interval=457ms,kill:target=leader,duration=2594ms,interval=1914ms';
  const { checks } = await run({
    system: 'pbft',
    nodes: 4,
    nemeses: parsePluginSpecs('nemesis', faults),
    systemOptions: { checkpointInterval: 1, logWindow: 14, batchRequests: 2, batchesInFlight: 3 },
    timeLimitMs: 5386,
    concurrency: 25,
    rate: 74,
    operationTimeoutMs: 2000,
    seed: 4287747403,
  });
  expect(checks.find(({ checker }) => checker === 'pbft-steps')).toMatchObject({ verdict: 'valid' });
});

it('a replica may execute a batch that a traitor also proposed below its stable checkpoint', async () => {
  const faults =
    'byzantine:behaviour=fuzz,duration=3812ms,interval=2ms,partition:shape=isolate-leader,duration=304ms,interval=47ms';
  const { verdict, narrative } = await run({
    system: 'pbft',
    nodes: 5,
    nemeses: parsePluginSpecs('nemesis', faults),
    workloadOptions: { reads: '0.73', cas: '0.36' },
    systemOptions: {
      viewChangeTimeoutMs: 85,
      retryMs: 162,
      statusMs: 49,
      checkpointInterval: 5,
      logWindow: 10,
      batchRequests: 5,
      batchesInFlight: 5,
      batchIntervalMs: 1,
      reads: 'read-only',
      authentication: 'signatures',
    },
    timeLimitMs: 2102,
    concurrency: 38,
    rate: 19,
    operationTimeoutMs: 2000,
    seed: 2479910954,
  });
  expect(verdict, narrative.join(' ')).toBe('valid');
});
