import { fileURLToPath } from 'node:url';
import { describe, expect, it } from 'vitest';
import { parsePluginSpecs } from '../../../src/cli/flags/parse-plugins.js';
import { run } from '../../../src/library.js';
import type { RunOptions } from '../../../src/results/store/run-record.js';
import { readScheduleFile } from '../../../src/results/store/schedule-file.js';
import { DURABLE_RAFT } from '../../support/durable-raft.js';
import { inTurn, restInTurn } from '../../support/turns.js';

const FAST = { interval: '400ms', duration: '600ms' };

/**
 * Pinned hashes of event streams. Stored runs and certificates contain such hashes, and no longer replay or verify if
 * one changes.
 */
const PINNED = [
  ['raft', 'register', 'partition,kill,pause', 1, '45fafd5dc8981a10'],
  ['raft', 'queue', 'clock,disk,power', 2, '61a4c7d729a6d867'],
  ['raft', 'list-append', 'membership,transfer,packet', 3, '3750f64e002c22cb'],
  ['pbft', 'register', 'byzantine,partition', 4, '5391042a32d47416'],
  ['pbft', 'counter', 'kill,packet', 5, '009997ec56199849'],
  ['parallel-raft', 'register', 'partition,kill', 6, '82876edc7862d6b0'],
  ['multiraft', 'append', 'pause,power', 7, '2f98e166810d3444'],
] as const;

const SHORT = 'interval=200ms,duration=400ms';
const GUESTS = { system: 'maelstrom', backend: 'sim', workload: 'lin-kv', operationTimeoutMs: 300, recoveryMs: 3000 };
const VOTING_STORE = fileURLToPath(new URL('../../guests/javascript/voting-store.cjs', import.meta.url));

/** One run for each feature whose hooks steer a run. Linux programs are left out: their events depend on the machine. */
const WITH_FEATURES: [feature: string, nemeses: string, more: Partial<RunOptions>, hash: string][] = [
  [
    'episodes and audits',
    'partition:shape=isolate-leader,interval=200ms,episode=1,power:after=episode,damage=unsynced,episode=1,pause:interval=200ms,episode=2,kill:after=episode,episode=2',
    { rate: 2 },
    '278168da3b8de105',
  ],
  [
    'a sequence',
    `pause:target=leader,after=calm,until=served,${SHORT},partition:after=fault,until=previous,${SHORT}`,
    {},
    'df1e0276b801efe1',
  ],
  [
    'a majority that is healed first',
    `kill:${SHORT},partition:${SHORT}`,
    { nodes: 5, heal: 'majority-first' },
    '3183b214424ac622',
  ],
  ['clients of each node', `pause:${SHORT}`, { nodeClients: 1 }, 'c2b49ce7dc64ddf7'],
  ['cues', `kill:cue=ack,${SHORT},partition:cue=message,${SHORT}`, {}, '8e83f6e79d1a8639'],
  [
    'guests and their disks',
    `power:cue=disk,${SHORT},kill:${SHORT}`,
    { ...GUESTS, systemOptions: { bin: DURABLE_RAFT } },
    '341defd51c23a90f',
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
    '1b0424fa2991120f',
  ],
];

describe('the events of a seed stay the same', () => {
  it.each(PINNED)('%s with %s under %s', async (system, workload, names, seed, hash) => {
    const nemeses = names.split(',').map((name) => ({ name, options: FAST }));
    const record = await run(
      { system, nodes: 5, workload, nemeses, seed, timeLimitMs: 3000, rate: 30 },
      { hashed: true },
    );
    expect(record.streamHash?.slice(0, 16)).toBe(hash);
  });

  restInTurn(it).each(WITH_FEATURES)('with %s', async (_, specs, more, hash) => {
    const nemeses = parsePluginSpecs('nemesis', specs);
    const options = { system: 'raft', nodes: 3, nemeses, seed: 1, timeLimitMs: 2000, rate: 20, ...more };
    expect((await run(options, { hashed: true })).streamHash?.slice(0, 16)).toBe(hash);
  });

  it('up to a limit that cuts the run off', async () => {
    const nemeses = parsePluginSpecs('nemesis', `partition:${SHORT}`);
    const options = { system: 'raft', nodes: 3, nemeses, seed: 1, timeLimitMs: 2000, rate: 20 };
    const record = await run(options, { hashed: true, limits: { mostEvents: 500 } });
    expect([record.cutOff?.reason, record.streamHash?.slice(0, 16)]).toEqual(['events', '19d117c5a6baa9f6']);
  });

  it('with late requests', async () => {
    const nemeses = [{ name: 'packet', options: { kind: 'late-requests', ...FAST } }];
    const record = await run({ system: 'raft', nemeses, seed: 2, timeLimitMs: 3000, rate: 30 }, { hashed: true });
    expect(record.streamHash?.slice(0, 16)).toBe('fc8b01cddc28b540');
  });

  inTurn(it)('where one more `await` in the injection of a fault would move its end', async () => {
    const nemeses = ['packet', 'partition', 'pause', 'kill'].map((name) => ({ name, options: {} }));
    const record = await run({ system: 'raft', nemeses, seed: 1, timeLimitMs: 6000 }, { hashed: true });
    expect(record.streamHash?.slice(0, 16)).toBe('175a7425631c7abe');
  });

  it('in a schedule', async () => {
    const options = await readScheduleFile(fileURLToPath(new URL('../stories/figure_8.json', import.meta.url)));
    expect((await run(options, { hashed: true })).streamHash?.slice(0, 16)).toBe('6a31c37a28f8d2f3');
  });
});
