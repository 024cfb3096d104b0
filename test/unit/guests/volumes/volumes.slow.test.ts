import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import type { Cluster } from '../../../../src/backends/cluster.js';
import { NATIVE_GUESTS } from '../../../support/linux-guests.js';
import { SECOND } from '../../../support/machines.js';
import { sized } from '../../../support/nightly.js';
import {
  among,
  at,
  bash,
  isLacking,
  lock,
  type Machines,
  machine,
  outputOf,
  owned,
  perl,
  strike,
} from './volumes.setup.js';

const STEPS = readFileSync(join(NATIVE_GUESTS, 'volume-steps.pl'), 'utf8');

describe.skipIf(isLacking)('machines in the simulator', () => {
  it('first start after jobs and health checks, and restart without waiting', async () => {
    const machines = {
      job: machine(at('/out'), 'sleep 40; echo x >> /out/runs'),
      n1: { ...at('/in', true), dependsOn: { job: 'completed' }, healthCheck: bash(': < /dev/tcp/127.0.0.1/8080') },
      client: machine({ dependsOn: { n1: 'healthy' } }, ': < /dev/tcp/n1/8080 && echo reached > answer'),
    } as const;
    const main = async (cluster: Cluster) => {
      expect(cluster.clock.nowUs()).toBeGreaterThan(40 * SECOND);
      await strike(cluster, 'power', 'job');
      await strike(cluster, 'power', 'n1');
      expect(cluster.clock.nowUs()).toBeLessThan(42 * SECOND);
      expect(await outputOf(cluster, 'client', 'echo $(<answer)')).toBe('reached\n');
      expect(await outputOf(cluster, 'n1', 'echo $(</in/runs); : > /in/runs; true')).toMatch(
        /^x\n.*Read-only file system\n$/,
      );
    };
    await among(machines, main, { startTimeoutMs: 40_050 });
  });
});

describe.skipIf(isLacking)('a shared volume in the simulator', () => {
  it.each([
    ['a node', owned, ['n1'], '/var/data'],
    [
      'two companions',
      { n1: {}, one: machine(at('/theirs')), reader: machine(at('/theirs')) },
      ['one', 'reader'],
      '/theirs',
    ],
  ])('shows the random changes of %s, also after power failures', (_, machines, writers, path) =>
    among(machines, async (cluster) => {
      const steps = (id: string, folder: string, seed: number, count: number) =>
        outputOf(cluster, id, [...perl(STEPS), folder, `${seed}`, `${count}`]);
      const seen = new Set<string>();
      for (let seed = 1; seed <= sized(8, 200); seed++) {
        const [writer, first] = [writers[seed % writers.length] as string, writers[0] as string];
        let expected = await steps(writer, path, seed, 25);
        if (seed % 4 === 0) {
          await strike(cluster, 'power', first);
          expected = await steps(first, path, 0, 0);
        }
        expect(await steps(writer === 'reader' ? first : 'reader', '/theirs', 0, 0), `seed ${seed}`).toBe(expected);
        seen.add(expected);
      }
      expect(seen.size).toBeGreaterThan(5);
    }),
  );

  it('gives a twin a private copy, and amnesia takes the owner back', () => {
    const node = (path: string) => ({ ...at(path, path === '/theirs'), dependsOn: { job: 'completed' } }) as const;
    const machines = { job: machine(at('/out'), 'echo key > /out/conf'), n1: node('/var/data'), n2: node('/theirs') };
    return among(machines, async (cluster) => {
      const betray = (behaviour: 'twin' | 'amnesia') =>
        cluster.faults.inject({ kind: 'byzantine', nodes: ['n1', 'n2'], behaviour, against: [] });
      const [twins, amnesia] = [await betray('twin'), await betray('amnesia')];
      await outputOf(cluster, 'n1′', 'echo twin >> /var/data/conf');
      await outputOf(cluster, 'n1', 'echo original >> /var/data/conf');
      const seen = async () => [
        await outputOf(cluster, 'n1′', 'echo $(</var/data/conf)'),
        await outputOf(cluster, 'n2′', 'echo $(</theirs/conf)'),
        await outputOf(cluster, 'n2', 'echo $(</theirs/conf)'),
      ];
      expect(await seen()).toEqual(['key twin\n', 'key\n', 'key original\n']);
      const down = await cluster.faults.inject({ kind: 'kill', nodes: ['n1'] });
      await amnesia.undo();
      expect(await outputOf(cluster, 'n2', 'echo $(</theirs/conf)')).toBe('key\n');
      await down.undo();
      expect(await seen()).toEqual(['key twin\n', 'key\n', 'key\n']);
      await twins.undo();
    });
  });

  const giving = (conf: string) => ({
    ...machine(at('/v')),
    command: { command: bash(':'), files: { '/v/conf': conf } },
  });

  it.each<[string, Machines, Record<string, string | string[]>]>([
    [
      'reader changes /theirs/new in the volume v, but after n1 has started, only n1 may change',
      owned,
      { reader: 'echo > /theirs/new' },
    ],
    [
      'n2 changes /v/new in the volume v, which is on the disk of n1',
      { n1: at('/v'), n2: at('/v') },
      { n1: ': > /v/own', n2: ': > /v/new' },
    ],
    ['where /theirs/pipe is a socket or a named pipe', owned, { n1: 'mkfifo /var/data/pipe', reader: ':' }],
    [
      'reader locks /theirs/db in the volume v, as n1 has done',
      owned,
      { n1: lock('/var/data/db'), reader: lock('/theirs/db') },
    ],
    [
      'the `files` of two put conf into the volume v, but one has a different file at that path',
      { n1: {}, one: giving('1'), two: { ...giving('2'), dependsOn: { one: 'started' } } },
      {},
    ],
    ['n1 the volume v at /dev/shm', { n1: at('/dev/shm') }, {}],
    [
      'that path is in the shared volume v',
      { ...owned, n1: { volumes: [...at('/v').volumes, { name: 'w', path: '/v/w' }] } },
      {},
    ],
  ])('is refused: %s', async (message, machines, scripts) => {
    const main = async (cluster: Cluster) => {
      for (const [id, script] of Object.entries(scripts)) await outputOf(cluster, id, script);
    };
    await expect(among(machines, main)).rejects.toMatchObject({
      code: 'unsupported',
      message: expect.stringContaining(message),
    });
  });
});
