import { describe, expect, it } from 'vitest';
import type { System } from '../../../src/core/contracts/system.js';
import type { Operation } from '../../../src/core/history/events.js';
import { Random } from '../../../src/core/kernel/random.js';
import { usFromMs } from '../../../src/core/kernel/units.js';
import { type Reply, type Request, type Requests, withDefaults } from '../../../src/core/ports/requests.js';
import etcd from '../../../src/systems/etcd.js';
import { noAddress } from '../../support/no-address.js';

const NODES = ['n1', 'n2', 'n3'];
const CLOCK = { nowUs: () => 0, wallMs: () => 0, setTimer: () => 0, clearTimer: () => undefined };
const WRITE: Operation = { f: 'write', key: 'k', value: 1 };
const READ: Operation = { f: 'read', key: 'k' };

/** A client whose requests get these replies in turn, with the texts of etcd 3.4. */
function clientWith(...replies: Reply[]) {
  const asked: { node: string; request: Request }[] = [];
  let nowUs = 0;
  const requests: Requests = {
    async request(node, given) {
      const request = withDefaults(given);
      asked.push({ node, request });
      const reply = replies[Math.min(asked.length, replies.length) - 1] ?? refused;
      if (reply.kind === 'lost') nowUs += usFromMs(request.timeoutMs);
      return reply;
    },
  };
  const client = etcd.client({
    options: etcd.options.parse({}),
    nodes: NODES,
    requests,
    address: noAddress,
    clock: { ...CLOCK, nowUs: () => nowUs },
    random: new Random(1),
    id: 'c1',
    timeoutMs: 1000,
  });
  return { client, asked };
}

function failed(status: number, error: string): Reply {
  return { kind: 'answered', status, body: { error, message: error, code: 14 } };
}

const refused: Reply = { kind: 'refused', error: 'connection refused' };
const lost: Reply = { kind: 'lost', error: 'no answer within 1000 ms' };
const put: Reply = { kind: 'answered', status: 200, body: { header: { revision: '7' } } };

describe("etcd's client", () => {
  it.each([
    'etcdserver: request timed out',
    'etcdserver: request timed out, possibly due to previous leader failure',
    'etcdserver: leader changed',
    'etcdserver: server stopped',
    'etcdserver: mvcc: database space exceeded',
    'an error that nobody has seen yet',
  ])('does not know what became of a write after "%s"', async (error) => {
    expect(await clientWith(failed(503, error)).client.invoke(WRITE)).toMatchObject({ type: 'info', error });
  });

  it.each(['etcdserver: too many requests', 'etcdserver: request is too large', 'raft proposal dropped'])(
    'knows that a write did not happen after "%s"',
    async (error) => {
      expect(await clientWith(failed(503, error)).client.invoke(WRITE)).toMatchObject({
        type: 'fail',
        error: expect.stringContaining(error),
      });
    },
  );

  it('returns an unknown outcome for a write without an answer, and a failure for a read', async () => {
    expect(await clientWith(lost).client.invoke(WRITE)).toMatchObject({ type: 'info' });
    expect(await clientWith(lost).client.invoke(READ)).toMatchObject({ type: 'fail' });
    expect(await clientWith(failed(503, 'etcdserver: leader changed')).client.invoke(READ)).toMatchObject({
      type: 'fail',
    });
  });

  it('asks the next member if one refuses, and stays with the member that answers', async () => {
    const { client, asked } = clientWith(refused, refused, put);
    expect(await client.invoke(WRITE)).toEqual({ type: 'ok', node: asked[2]?.node });
    expect(new Set(asked.map(({ node }) => node)).size).toBe(3);
    await client.invoke(WRITE);
    expect(asked[3]?.node).toBe(asked[2]?.node);
  });

  it('asks each member in turn for an unanswered read, each for a part of the time', async () => {
    const answer: Reply = { kind: 'answered', status: 200, body: {} };
    const { client, asked } = clientWith(lost, failed(503, 'etcdserver: leader changed'), answer);
    expect(await client.invoke(READ)).toEqual({ type: 'ok', value: null, node: asked[2]?.node });
    expect(new Set(asked.map(({ node }) => node)).size).toBe(3);
    expect(asked.map(({ request }) => request.timeoutMs)).toEqual([333, 333, 667]);
  });

  it('avoids a member that did not answer another client for a while; then one client tries it again', async () => {
    let nowUs = 0;
    const asked: string[] = [];
    const requests: Requests = {
      async request(node) {
        asked.push(node);
        return node === 'n1' ? lost : put;
      },
    };
    const invoke = (id: number) =>
      etcd
        .client({
          options: etcd.options.parse({}),
          nodes: NODES,
          requests,
          address: noAddress,
          id: `c${id}`,
          timeoutMs: 1000,
          clock: { ...CLOCK, nowUs: () => nowUs },
          random: new Random(id),
        })
        .invoke(WRITE);
    const askedOfN1 = async (clients: number) => {
      asked.length = 0;
      for (let id = 0; id < clients; id++) await invoke(id);
      return asked.filter((node) => node === 'n1').length;
    };
    expect(await askedOfN1(50)).toBe(1);
    expect(await askedOfN1(50)).toBe(0);
    nowUs = 3_000_000;
    expect(await askedOfN1(50)).toBe(1);
  });

  it('never repeats a write that may have arrived', async () => {
    const { client, asked } = clientWith(lost, put);
    expect(await client.invoke(WRITE)).toMatchObject({ type: 'info' });
    expect(asked).toHaveLength(1);
  });

  it('returns a failure if all members refuse', async () => {
    expect(await clientWith(refused).client.invoke(WRITE)).toMatchObject({ type: 'fail', error: 'connection refused' });
  });

  it('deletes a key', async () => {
    const { client, asked } = clientWith(put);
    expect(await client.invoke({ f: 'delete', key: 'k' })).toMatchObject({ type: 'ok' });
    expect(asked[0]?.request).toMatchObject({ path: '/v3/kv/deleterange', body: { key: 'aw==' } });
  });

  it('compares with a missing key if null is expected', async () => {
    const { client, asked } = clientWith({ kind: 'answered', status: 200, body: { succeeded: true } });
    expect(await client.invoke({ f: 'cas', key: 'k', value: [null, 1] })).toMatchObject({ type: 'ok' });
    expect(asked[0]?.request.body).toMatchObject({ compare: [{ target: 'VERSION', version: '0' }] });
  });

  it('treats an answer without "succeeded" as a failed comparison', async () => {
    const { client } = clientWith({ kind: 'answered', status: 200, body: { header: { revision: '7' } } });
    expect(await client.invoke({ f: 'cas', key: 'k', value: [1, 2] })).toMatchObject({ type: 'fail' });
  });

  it('reports the commit index, which etcd calls its raft index', async () => {
    const header = { member_id: '7' };
    const body = { header, leader: '7', raftTerm: '3', raftIndex: '12', raftAppliedIndex: '11' };
    const requests: Requests = { request: async () => ({ kind: 'answered', status: 200, body }) };
    expect(await etcd.status(requests, 'n1', NODES, noAddress)).toEqual({
      up: true,
      role: 'leader',
      term: 3,
      leader: 'n1',
      commitIndex: 12,
    });
  });

  it('reads the values that it wrote, in any script, and null if the key is missing', async () => {
    const texts = ['žluťoučký 😀', '', '"', 'v'.repeat(1_000_000)];
    for (const text of texts) {
      const { client, asked } = clientWith(put);
      await client.invoke({ f: 'write', key: 'k', value: text });
      const sent = asked[0]?.request.body;
      const value = typeof sent === 'object' && sent !== null && 'value' in sent ? sent.value : undefined;
      const answer: Reply = { kind: 'answered', status: 200, body: { kvs: [{ key: 'aw==', value }], count: '1' } };
      expect(await clientWith(answer).client.invoke(READ)).toMatchObject({ type: 'ok', value: text });
    }
    const absent: Reply = { kind: 'answered', status: 200, body: { header: { revision: '1' } } };
    expect(await clientWith(absent).client.invoke(READ)).toMatchObject({ type: 'ok', value: null });
  });
});

describe("etcd's maintenance", () => {
  /** The members that two clients have asked to defragment, with an operation every 100 ms for three seconds. */
  async function defragmented(given: object, members: readonly string[]): Promise<string[]> {
    const asked: string[] = [];
    let nowUs = 0;
    const requests: Requests = {
      async request(node, { path }) {
        if (path === '/v3/maintenance/defragment') asked.push(node);
        return { kind: 'answered', status: 200, body: { members: members.map((name) => ({ ID: name, name })) } };
      },
    };
    const [options, clock] = [etcd.options.parse(given), { ...CLOCK, nowUs: () => nowUs }];
    const shared = { options, clock, requests, nodes: NODES, address: noAddress, timeoutMs: 1000 };
    const clients = [1, 2].map((seed) => etcd.client({ ...shared, random: new Random(seed), id: `c${seed}` }));
    for (; nowUs < usFromMs(3000); nowUs += usFromMs(100)) for (const client of clients) await client.invoke(READ);
    return asked;
  }

  it('defragments all members at one pace, however many clients there are, but none by default', async () => {
    const asked = await defragmented({ defragment: 'often' }, NODES);
    expect([asked.length, new Set(asked)]).toEqual([10, new Set(NODES)]);
    expect(await defragmented({}, NODES)).toEqual([]);
  });

  it('does not defragment a removed member', async () => {
    expect(new Set(await defragmented({ defragment: 'often' }, ['n1', 'n3']))).toEqual(new Set(['n1', 'n3']));
  });

  it('ends the promise of steady service, which an adapter without that option keeps', () => {
    const { defragment: _, ...others } = etcd.options.parse({});
    const promises = (options: object) => (etcd as System).steadiness?.({ ...options }, 3) !== undefined;
    expect([promises({ ...others, defragment: 'often' }), promises(others)]).toEqual([false, true]);
  });

  it('gives the flags of 3.6 as variables, which an older release ignores, and only if they are chosen', () => {
    const { node } = etcd;
    if (node.kind !== 'container') throw new Error('etcd is a server');
    const started = (given: object) => node.command({ id: 'n1', nodes: NODES, options: etcd.options.parse(given) });
    expect(started({ catchUpEntries: 2, compactionBatch: 3 })).toEqual({
      ...started({}),
      env: { ETCD_SNAPSHOT_CATCHUP_ENTRIES: '2', ETCD_COMPACTION_BATCH_LIMIT: '3' },
    });
    expect(started({})).toHaveProperty('env', {});
  });
});

it.each([
  [{}, 24],
  [{ preVote: 'true' }, undefined],
  [{ release: 'trixie' }, undefined],
  [{ release: 'v3.5.0' }, undefined],
  [{ release: '3.7.4', preVote: 'false' }, 24],
  [{ release: 'bullseye' }, 24],
  [{ bin: 'etcd' }, 24],
  [{ image: 'etcd' }, 24],
  [{ bin: 'etcd', preVote: 'true' }, undefined],
])('elections may fail in a row only if etcd may lack PreVote: %o', (given, failedElections) => {
  const promised = (etcd as System).steadiness?.(etcd.options.parse(given), 3);
  expect(promised?.electionMs).toBe(2000);
  expect(promised?.failedElections).toBe(failedElections);
  expect(promised?.partialPartitions).toBeUndefined();
});
