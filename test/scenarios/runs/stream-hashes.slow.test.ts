import { fileURLToPath } from 'node:url';
import { describe, expect, it } from 'vitest';
import { parsePluginSpecs } from '../../../src/cli/flags/parse-plugins.js';
import { run } from '../../../src/library.js';
import type { RunOptions } from '../../../src/results/store/run-record.js';
import { DURABLE_RAFT } from '../../support/durable-raft.js';

const SHORT = 'interval=200ms,duration=400ms';
const GUESTS = { system: 'maelstrom', backend: 'sim', workload: 'lin-kv', operationTimeoutMs: 300, recoveryMs: 3000 };
const VOTING_STORE = fileURLToPath(new URL('../../guests/javascript/voting-store.cjs', import.meta.url));

/** One run for each feature whose hooks steer a run. Linux programs are left out: their events depend on the machine. */
const WITH_FEATURES: [feature: string, nemeses: string, more: Partial<RunOptions>, hash: string][] = [
  [
    'episodes and audits',
    'partition:shape=isolate-leader,interval=200ms,episode=1,power:after=episode,damage=unsynced,episode=1,pause:interval=200ms,episode=2,kill:after=episode,episode=2',
    { rate: 2 },
    'a149e78ccb2e5a4b',
  ],
  [
    'a sequence',
    `pause:target=leader,after=calm,until=served,${SHORT},partition:after=fault,until=previous,${SHORT}`,
    {},
    '50ce8d83b9c10fb2',
  ],
  [
    'a majority that is healed first',
    `kill:${SHORT},partition:${SHORT}`,
    { nodes: 5, heal: 'majority-first' },
    '43e16404ccdbf9ea',
  ],
  ['clients of each node', `pause:${SHORT}`, { nodeClients: 1 }, '093e2e3508e20802'],
  ['cues', `kill:cue=ack,${SHORT},partition:cue=message,${SHORT}`, {}, '34f28c9f9922bccd'],
  [
    'guests and their disks',
    `power:cue=disk,${SHORT},kill:${SHORT}`,
    { ...GUESTS, systemOptions: { bin: DURABLE_RAFT } },
    'efd32408165d9f8c',
  ],
  [
    'twins',
    'byzantine:nodes=n0,cut=true,duration=1s',
    {
      ...GUESTS,
      nodes: 4,
      timeLimitMs: 1000,
      recoveryMs: 1000,
      systemOptions: { bin: VOTING_STORE, args: '2', traitors: 1 },
    },
    '01a9c13c0b2b96bd',
  ],
];

describe('the events of a seed stay the same', () => {
  it.each(WITH_FEATURES)('with %s', async (_, specs, more, hash) => {
    const nemeses = parsePluginSpecs('nemesis', specs);
    const options = { system: 'raft', nodes: 3, nemeses, seed: 1, timeLimitMs: 2000, rate: 20, ...more };
    expect((await run(options, { hashed: true })).streamHash?.slice(0, 16)).toBe(hash);
  });

  it('where one more `await` in the injection of a fault would move its end', async () => {
    const nemeses = ['packet', 'partition', 'pause', 'kill'].map((name) => ({ name, options: {} }));
    const record = await run({ system: 'raft', nemeses, seed: 1, timeLimitMs: 6000 }, { hashed: true });
    expect(record.streamHash?.slice(0, 16)).toBe('35344748f0fef415');
  });
});
