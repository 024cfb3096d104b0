import { fileURLToPath } from 'node:url';
import { describe, expect, it } from 'vitest';
import { parsePluginSpecs } from '../../../src/cli/flags/parse-plugins.js';
import { run } from '../../../src/library.js';
import { readScheduleFile } from '../../../src/results/store/schedule-file.js';

const FAST = { interval: '400ms', duration: '600ms' };

/**
 * Pinned hashes of event streams. Stored runs and certificates contain such hashes, and no longer replay or verify if
 * one changes.
 */
const PINNED = [
  ['raft', 'register', 'partition,kill,pause', 1, '1e529a50d2877aa0'],
  ['raft', 'queue', 'clock,disk,power', 2, '859f21944cceaa2a'],
  ['raft', 'list-append', 'membership,transfer,packet', 3, '00543c645e3ff52c'],
  ['pbft', 'register', 'byzantine,partition', 4, '6ab4a8052ba9c0a2'],
  ['pbft', 'counter', 'kill,packet', 5, '7c43706027b648d1'],
  ['parallel-raft', 'register', 'partition,kill', 6, '998a701d98ad1de1'],
  ['multiraft', 'append', 'pause,power', 7, '00da76c4a8dfceeb'],
] as const;

const SHORT = 'interval=200ms,duration=400ms';

describe('the events of a seed stay the same', () => {
  it.each(PINNED)('%s with %s under %s', async (system, workload, names, seed, hash) => {
    const nemeses = names.split(',').map((name) => ({ name, options: FAST }));
    const record = await run(
      { system, nodes: 5, workload, nemeses, seed, timeLimitMs: 3000, rate: 30 },
      { hashed: true },
    );
    expect(record.streamHash?.slice(0, 16)).toBe(hash);
  });

  it('up to a limit that cuts the run off', async () => {
    const nemeses = parsePluginSpecs('nemesis', `partition:${SHORT}`);
    const options = { system: 'raft', nodes: 3, nemeses, seed: 1, timeLimitMs: 2000, rate: 20 };
    const record = await run(options, { hashed: true, limits: { mostEvents: 500 } });
    expect([record.cutOff?.reason, record.streamHash?.slice(0, 16)]).toEqual(['events', '4b52110c0285a932']);
  });

  it('with late requests', async () => {
    const nemeses = [{ name: 'packet', options: { kind: 'late-requests', ...FAST } }];
    const record = await run({ system: 'raft', nemeses, seed: 2, timeLimitMs: 3000, rate: 30 }, { hashed: true });
    expect(record.streamHash?.slice(0, 16)).toBe('fd91e2f574aef3fa');
  });

  it('in a schedule', async () => {
    const options = await readScheduleFile(fileURLToPath(new URL('../stories/figure_8.json', import.meta.url)));
    expect((await run(options, { hashed: true })).streamHash?.slice(0, 16)).toBe('ae525861f291fdf6');
  });
});
