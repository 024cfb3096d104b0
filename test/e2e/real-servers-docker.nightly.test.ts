import { describe, expect, it } from 'vitest';
import { dockerBackend } from '../../src/backends/docker/backend.js';
import type { System } from '../../src/core/contracts/system.js';
import { Random } from '../../src/core/kernel/random.js';
import type { RunRecord } from '../../src/results/store/run-record.js';
import mariadb from '../../src/systems/mariadb.js';
import { until } from '../support/net.js';
import { searchFor } from '../support/repeat-run.js';
import { lacksDocker } from '../support/requirements.js';
import { runInDocker } from '../support/run-in-docker.js';

/** The kinds of anomalies that a checker found. */
const kindsOf = ({ checks }: RunRecord, name: string) =>
  checks.find(({ checker }) => checker === name)?.anomalies.map(({ kind }) => kind) ?? [];

describe.skipIf(await lacksDocker())('servers that others wrote', () => {
  it('finds from their status alone that nodes of PySyncObj forget their term in a restart', async () => {
    // Killing leaders raises the term. After all nodes restart at once, none remembers that term.
    const nemesis = 'kill:target=leader,interval=1s,duration=500ms,kill:target=all,interval=4s,duration=500ms';
    const record = await searchFor(
      (each) => kindsOf(each, 'reported-status').includes('term-fell'),
      (seed) => runInDocker(seed, ['pysyncobj', '--nemesis', nemesis, '--time-limit', '15s']),
    );
    expect(kindsOf(record, 'reported-status')).toContain('term-fell');
    expect(record.counts.ok).toBeGreaterThan(20);
  });

  it('finds nothing wrong with Redis while nothing fails', async () => {
    const { checks, counts } = await runInDocker(1, ['redis', '--nemesis', 'none', '--time-limit', '5s']);
    expect(checks.filter(({ verdict }) => verdict === 'invalid')).toEqual([]);
    expect(counts.ok).toBeGreaterThan(200);
  });

  it('runs transactions at SERIALIZABLE on MariaDB, whose nodes miss each other’s writes', async () => {
    const systemOptions = mariadb.options.parse({ isolation: 'serializable' });
    await using cluster = await dockerBackend.start({
      system: mariadb as System,
      systemOptions,
      nodes: ['n1', 'n2', 'n3'],
      random: new Random(1),
      onCrash: (crash) => expect.unreachable(JSON.stringify(crash)),
      onNote: () => {},
      onProgress: () => {},
      signal: new AbortController().signal,
    });
    const { nodes, requests, address, clock } = cluster;
    const context = { nodes, requests, address, clock, random: new Random(1), timeoutMs: 10_000 };
    // Each of the two clients connects to a different node.
    const clients = nodes
      .slice(0, 2)
      .map((node) => (mariadb as System).client({ ...context, nodes: [node], id: node, options: systemOptions }));
    // Each transaction reads what the other one writes. In a serial order, one of them would see the other's write.
    const missed = async (pair: number) => {
      const answers = await Promise.all(
        clients.map((client, own) =>
          client.invoke({
            f: 'txn',
            value: [
              ['r', `${pair}-${1 - own}`, null],
              ['append', `${pair}-${own}`, 1],
            ],
          }),
        ),
      );
      return answers.every((answer) => answer.type === 'ok' && JSON.stringify(answer.value).includes('null'));
    };
    let pair = 0;
    await until(() => missed(pair++), 60_000);
    for (const client of clients) await client.close?.();
  });
});
