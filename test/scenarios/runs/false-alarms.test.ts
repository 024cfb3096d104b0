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

it('two nemeses do not remove one node at the same time, which would wipe it after it has become a voter again', async () => {
  const record = await run({
    system: 'raft',
    systemOptions: {
      preVote: false,
      checkQuorum: true,
      electionTimeoutMs: 487,
      heartbeatMs: 36,
      clockDriftBound: 1.83,
      snapshotEntries: 2,
      trailingEntries: 16,
      snapshotChunkCharacters: 1113,
      maxEntriesPerMessage: 9,
      messageVersion: 2,
      lateDuplicates: false,
      retries: true,
      roaming: true,
    },
    workloadOptions: { values: 'unique' },
    nemeses: [
      { name: 'membership', options: { duration: '970ms', interval: '281ms' } },
      { name: 'packet', options: { kind: 'delay', links: 'all', delay: '23ms', duration: '18021ms', interval: '2ms' } },
      { name: 'partition', options: { shape: 'isolate-one', cue: 'message', duration: '1137ms', interval: '2ms' } },
      { name: 'membership', options: { change: 'shrink', duration: '50ms', interval: '127ms' } },
    ],
    nodes: 3,
    timeLimitMs: 9108,
    heal: 'majority-first',
    concurrency: 10,
    rate: 14,
    operationTimeoutMs: 2000,
    seed: 3724864371,
  });
  expect(violated(record)).toEqual([]);
});
