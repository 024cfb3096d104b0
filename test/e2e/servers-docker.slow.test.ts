import { describe, expect, it } from 'vitest';
import { dockerBackend } from '../../src/backends/docker/backend.js';
import type { System } from '../../src/core/contracts/system.js';
import { nodeIds } from '../../src/core/kernel/ids.js';
import { Random } from '../../src/core/kernel/random.js';
import mariadb from '../../src/systems/mariadb.js';
import nats from '../../src/systems/nats.js';
import pysyncobj from '../../src/systems/pysyncobj.js';
import redis from '../../src/systems/redis.js';
import zookeeper from '../../src/systems/zookeeper.js';
import { lacksSupervisor } from '../support/native.js';
import { nightly, sized } from '../support/nightly.js';
import { assay, temporaryFolder } from '../support/program.js';
import { repeatIfUnlucky } from '../support/repeat-run.js';
import { lacksDocker } from '../support/requirements.js';
import { runInDocker, runInSimulator } from '../support/run-in-docker.js';

const noSupervisor = await lacksSupervisor();
/** MariaDB has the largest image and the slowest start. Another test runs the image of pysyncobj in the simulator. */
const STEADY = [...sized([], [mariadb, pysyncobj]), redis] as System[];

describe.skipIf(await lacksDocker())('a real server', () => {
  it.each(STEADY)('$name is valid while nothing fails', async ({ name }) => {
    // If a busy machine starts the master a second late, Sentinel makes a second one, and Redis does lose writes.
    const steady = name === redis.name ? ['--failover', 'none'] : [];
    const args = [name, ...steady, '--nodes', '3', '--nemesis', 'none', '--rate', '30', '--time-limit', '2'];
    const { verdict, narrative } = await repeatIfUnlucky((seed) => runInDocker(seed, args));
    expect(verdict, narrative.join(' ')).toBe('valid');
  });

  it.skipIf(noSupervisor)('redis fails over early in a simulated run', async () => {
    const kill = ['--nemesis', 'kill:target=leader,interval=0s,duration=5s,rounds=1'];
    const { counts } = await runInSimulator(['redis', ...kill, '--time-limit', '5s', '--rate', '20']);
    expect(counts.leaderChanges).toBeGreaterThan(0);
    expect(counts.okDuringFaults).toBeGreaterThan(0);
  });

  it.skipIf(noSupervisor)('the replicas of redis have the digest of their master', async () => {
    const { checks } = await runInSimulator(['redis', '--nemesis', 'none', '--time-limit', '1s', '--rate', '20']);
    expect(checks.find(({ checker }) => checker === 'reported-status')?.summary).toMatch(/compared, .* and were equal/);
  });

  it.skipIf(noSupervisor)(
    'pysyncobj removes its leader, which returns empty and catches up from a snapshot',
    async () => {
      const change = ['--nemesis', 'membership:change=leader,interval=2s,duration=2s,rounds=1'];
      const options = ['--snapshot-entries', '4', '--snapshot-part-bytes', '64', '--read-only-nodes'];
      const load = ['--time-limit', '7s', '--rate', '10'];
      const { narrative, checks } = await runInSimulator(['pysyncobj', ...change, ...options, ...load]);
      // Debian's release commits entries of earlier terms by counting. It also takes its commit index from any request,
      // even a late one (src/systems/finds.md).
      const notValid = checks.filter(({ verdict }) => verdict !== 'valid');
      const rules = notValid.map(({ anomalies }) => [...new Set(anomalies.map(({ kind }) => kind))]);
      expect(rules, narrative.join(' ')).toEqual([['AdvanceCommitIndex', 'CommitMonotonic']]);
      expect(checks.find(({ checker }) => checker === 'membership')?.summary).toContain('carried out 2 changes');
    },
  );

  it.skipIf(noSupervisor)('the stored schedule of nats still shows its failure', async () => {
    const file = `${import.meta.dirname}/../../src/systems/finds/nats-two-updates.json`;
    expect((await assay(temporaryFolder(), ['replay', file])).stdout).toContain('had already changed it');
  });

  nightly(it.skipIf(noSupervisor))('mariadb comes up in the simulator, and a killed node joins again', async () => {
    const kill = ['--nemesis', 'kill:target=one,interval=1s,duration=5s,rounds=1'];
    const { verdict, narrative } = await runInSimulator(['mariadb', ...kill, '--time-limit', '7s', '--rate', '10']);
    expect(verdict, narrative.join(' ')).toBe('valid');
  });

  it.each([nats, zookeeper] as System[])(
    '$name keeps a value over a compare-and-set that fails and a restart',
    async (system) => {
      const systemOptions = system.options.parse({});
      await using cluster = await dockerBackend.start({
        system,
        systemOptions,
        nodes: nodeIds(3),
        random: new Random(1),
        onCrash: (crash) => expect.unreachable(JSON.stringify(crash)),
        onNote: () => {},
        onProgress: () => {},
        signal: new AbortController().signal,
      });
      const { nodes, requests, address, clock } = cluster;
      const context = { nodes, requests, address, clock, random: new Random(1), id: 'c0', timeoutMs: 10_000 };
      const client = system.client({ ...context, options: systemOptions });
      const key = 'k';
      expect(await client.invoke({ f: 'read', key })).toMatchObject({ type: 'ok', value: null });
      expect(await client.invoke({ f: 'write', key, value: 1 })).toMatchObject({ type: 'ok' });
      expect(await client.invoke({ f: 'cas', key, value: [2, 3] })).toMatchObject({
        type: 'fail',
        error: 'cas-mismatch',
      });
      expect(await client.invoke({ f: 'cas', key, value: [1, 4] })).toMatchObject({ type: 'ok' });
      const restart = await cluster.faults.inject({ kind: 'kill', nodes: ['n1'] });
      expect(await restart.undo()).toMatchObject({ confirmed: true });
      await expect
        .poll(() => client.invoke({ f: 'read', key }), { timeout: 30_000 })
        .toMatchObject({ type: 'ok', value: 4 });
      await client.close?.();
    },
  );
});
