import { readFileSync, writeFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { defineSystem, httpClient, outcomes, z } from 'assay/plugin';
import { pbft, raft } from 'assay/systems';
import { describe, expect, it } from 'vitest';
import type { System } from '../../../src/core/contracts/system.js';
import type { NodeStatus } from '../../../src/core/history/events.js';
import { run } from '../../../src/library.js';
import { ResultsStore } from '../../../src/results/store/results.js';
import type { RunOptions } from '../../../src/results/store/run-record.js';
import { firstFailureOf } from '../../../src/results/verdict/failure.js';
import { checkFile } from '../../../src/run/recordings/check-history.js';
import { withChange } from '../../support/changed-raft.js';
import { temporaryFolder } from '../../support/program.js';
import { checkOf, dropping, only, runOf, undeclared } from './runs.js';

const beside = (name: string) => fileURLToPath(new URL(name, import.meta.url));

describe('a Raft without idle heartbeats', () => {
  const line = '        else if (input.timer === HEARTBEAT_TIMER) this.replication.heartbeatTimerFired();';
  const system = withChange(['raft', line, '        else if (input.timer === HEARTBEAT_TIMER) break;']).systems.get(
    'raft',
  ) as System;

  it.for([
    ['declares its times', system],
    ['declares nothing', undeclared(system)],
    ['declares one time', { ...undeclared(system), electionMs: () => 1000 }],
  ] as const)('is invalid if it %s', async ([, each]) => {
    const record = await runOf(each, { timeLimitMs: 4000 });
    expect(firstFailureOf(record)).toEqual({ checker: 'at-rest', rule: 'needless-election' });
    expect(record.narrative[0]).toMatch(/the leader was replaced 5 times in .*, and the term rose from \d+ to \d+/);
  });
});

describe('the last phase ends', () => {
  it('although a node goes on catching up, one entry in ten seconds', async () => {
    let polls = 0;
    const status: System['status'] = async (...asked) => ({
      ...(await raft.status(...asked)),
      commitIndex: asked[1] === 'n3' ? Math.floor(polls++ / 40) : 1e9,
    });
    const record = await runOf({ ...undeclared(raft), status });
    expect(checkOf(record, 'at-rest')).toMatchObject({
      verdict: 'unknown',
      summary: expect.stringContaining('when Assay stopped waiting after'),
    });
  });
});

describe('servers that never joined the cluster', () => {
  const unjoined = (
    outsider: (node: string) => NodeStatus,
    first: NodeStatus = { up: true, leader: 'n1', role: 'leader' },
  ) =>
    defineSystem({
      name: 'unjoined',
      description: 'Three servers, of which two never join the first.',
      options: z.object({}),
      offers: ['read', 'write'],
      defaultNodes: 3,
      node: {
        kind: 'guest',
        program: beside('unjoined.mjs'),
        command: ({ id }) => ({ command: ['unjoined', id] }),
        clientPort: 8080,
      },
      client: (context) =>
        httpClient(context, {
          request: ({ f, key, value }) => ({ path: `/${f}/${key}/${value}` }),
          outcome: (status, body, { f }) =>
            status === 503 ? 'elsewhere' : f === 'read' ? outcomes.ok(z.json().parse(body)) : outcomes.ok(),
        }),
      async status(requests, node) {
        const reply = await requests.request(node, { path: '/status', method: 'GET', timeoutMs: 1000 });
        if (reply.kind !== 'answered') return { up: false };
        return node === 'n1' ? first : outsider(node);
      },
    });

  it.each<NodeStatus>([{ up: true }, { up: true, role: 'follower' }, { up: true, role: 'candidate' }])(
    'are named if they report %j',
    async (status) => {
      const record = await runOf(
        unjoined(() => status),
        { rate: 20 },
      );
      expect(record.verdict).toBe('unknown');
      expect(record.narrative.join(' ')).toContain('n2 and n3 had shown no sign of having joined the cluster of n1');
    },
  );

  it.each<readonly [string, Parameters<typeof unjoined>]>([
    [
      'have formed a cluster of their own',
      [(node) => ({ up: true, leader: 'n2', role: node === 'n2' ? 'leader' : 'follower' })],
    ],
    [
      'campaign for ever, and the status has only roles',
      [() => ({ up: true, role: 'candidate' }), { up: true, role: 'leader' }],
    ],
    ['know no leader, and the status has no roles', [() => ({ up: true }), { up: true, leader: 'n1' }]],
  ])('are named if they %s', async (_, statuses) => {
    const record = await runOf(unjoined(...statuses), { rate: 20 });
    expect(record.verdict).toBe('unknown');
    expect(record.narrative.join(' ')).toContain('n2 and n3 had shown no sign of having joined the cluster of n1');
  });

  it.each<[string, NodeStatus]>([
    ['name the leader', { up: true, leader: 'n1' }],
    ['hold no replica', { up: true, holdsNoReplica: true }],
  ])('are not suspected if they %s', async (_, status) => {
    expect(
      (
        await runOf(
          unjoined(() => status),
          { rate: 20 },
        )
      ).verdict,
    ).toBe('valid');
  });
});

describe('replicas of PBFT that answer no client', () => {
  const mute = (...nodes: string[]) => dropping(pbft, 1e6, (id, { kind }) => nodes.includes(id) && kind === 'reply');

  it('are named in a warning if the cluster can spare them', async () => {
    const record = await runOf(mute('n1'), { nodes: 4, rate: 20 });
    expect([record.verdict, checkOf(record, 'at-rest')]).toMatchObject([
      'valid',
      { caveat: 'warning', summary: expect.stringContaining('n1 did not answer the only active client') },
    ]);
  });
});

describe('nodes whose followers refuse and do not forward', () => {
  const refusing = (options: Partial<RunOptions>) => {
    const systemOptions = { bin: beside('followers-refuse.cjs') };
    return run({
      system: 'maelstrom',
      systemOptions,
      nemeses: [],
      timeLimitMs: 2000,
      recoveryMs: 3000,
      seed: 1,
      ...options,
    });
  };

  it.for(['sim', 'process'])('are valid in %s', async (backend) => {
    const record = await refusing({ backend, concurrency: 6, recoveryMs: 30_000 });
    expect([record.verdict, checkOf(record, 'availability')?.caveat]).toEqual(['valid', undefined]);
  });

  it('are not blamed if timeouts leave no client at the leader', async () => {
    const faults: NonNullable<RunOptions['schedule']>['faults'] = [
      { fromUs: 1e6, untilUs: 4e6, nemesis: 'pause', fault: { kind: 'pause', nodes: ['n0'] } },
    ];
    const record = await refusing({ backend: 'sim', concurrency: 4, timeLimitMs: 5000, schedule: { faults } });
    expect(checkOf(record, 'availability')).toMatchObject({
      verdict: 'valid',
      summary: expect.stringContaining('n0 served a new client'),
    });
  });
});

describe('the stored last phase', () => {
  it.for<readonly [string, (text: string) => string, string]>([
    ['is as it was', (text) => text, 'valid'],
    ['is missing', () => '', 'unknown'],
    ['lacks its end', (text) => text.replace(/.*"rested".*\n/, ''), 'unknown'],
    ['shows a node that is down', (text) => text.replaceAll('"n2":{"up":true', '"n2":{"up":false'), 'unknown'],
    [
      'shows three tries with refused changes',
      (text) =>
        text.replace(/.*"exam":"changes"[\s\S]*"tried".*\n/, (each) =>
          each.replaceAll('"confirmed":true', '"confirmed":false').repeat(3),
        ),
      'invalid',
    ],
  ])('is judged again if it %s', async ([, change, verdict]) => {
    const store = new ResultsStore(temporaryFolder());
    const folder = store.open((await runOf(raft, { timeLimitMs: 1100 }, store)).id);
    writeFileSync(folder.file('liveness.ndjson'), change(readFileSync(folder.file('liveness.ndjson'), 'utf8')));
    expect((await checkFile(folder.path, { catalogue: only(raft), budgetMs: 60_000 })).verdict).toBe(verdict);
  });
});
