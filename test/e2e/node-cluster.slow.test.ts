import { isDeepStrictEqual } from 'node:util';
import { afterEach, describe, expect, test } from 'vitest';
import type { Operation } from '../../src/core/history/events.js';
import type { Reply } from '../../src/core/ports/requests.js';
import raft from '../../src/systems/raft.js';
import { until } from '../support/net.js';
import { NodeProcesses } from '../support/node-processes.js';

let cluster: NodeProcesses;
afterEach(async () => {
  await cluster.killAll();
  try {
    await expectSafeTrace();
  } finally {
    await cluster.dispose();
  }
});

/** Checks after every test that the nodes' traces keep Raft's rules. */
async function expectSafeTrace(): Promise<void> {
  const nodes = cluster.ids;
  const events = nodes.flatMap((id) => cluster.trace(id)).sort((a, b) => a.timeUs - b.timeUs);
  expect(events.filter(({ name }) => name === 'BecomeLeader').length).toBeGreaterThan(0);
  const checkers = raft.traceCheckers({ nodes, options: raft.options.parse({}), inOrder: false });
  expect(checkers.length).toBeGreaterThan(0);
  // The checkers share one engine, so none may conclude before all have seen the events.
  for (const event of events) for (const checker of checkers) checker.observe(event);
  for (const checker of checkers)
    expect(await checker.conclude(10_000)).toMatchObject({ verdict: 'valid', anomalies: [] });
}

async function clusterOf(count: number): Promise<void> {
  cluster = await NodeProcesses.of(count);
  await cluster.startAll();
}

const perform = (id: string, operation: Operation): Promise<Reply> =>
  cluster.ask(id, 'POST', '/operation', { operation });

/** Retries the operation at the leader until it succeeds: on a busy machine, a leader may be deposed at any time. */
async function atLeader(operation: Operation, among = cluster.ids): Promise<unknown> {
  let body: { type?: string; value?: unknown } = {};
  await until(async () => {
    const reply = await perform(await cluster.leader(among), operation);
    if (reply.kind === 'answered') body = reply.body as typeof body;
    return body.type === 'ok';
  });
  return body.value;
}

const write = (key: string, value: number | string, among?: string[]) => atLeader({ f: 'write', key, value }, among);
const read = (key: string) => atLeader({ f: 'read', key });

/** Writes one value after the other to the current leader, until `stop`. */
function writer() {
  const acknowledged: number[] = [];
  let isOver = false;
  const done = (async () => {
    let target = 0;
    for (let value = 1; !isOver; value++) {
      const reply = await cluster.ask(
        cluster.ids[target % cluster.ids.length] ?? 'n1',
        'POST',
        '/operation',
        { operation: { f: 'append', key: 'log', value } },
        5000,
      );
      const body = reply.kind === 'answered' ? (reply.body as { type: string }) : undefined;
      if (body?.type === 'ok') acknowledged.push(value);
      else target++;
    }
  })();
  return {
    acknowledged,
    async stop() {
      isOver = true;
      await done;
    },
  };
}

describe('three node processes on the loopback address', () => {
  test('elect a leader that serves clients; the others redirect to it without executing the request', async () => {
    await clusterOf(3);
    let key = 0;
    // Retry with a new key if the leader changed during an attempt, because that attempt shows nothing.
    await until(async () => {
      await write(`x${++key}`, 1);
      const leader = await cluster.leader();
      const others = cluster.ids.filter((id) => id !== leader);
      const replies = await Promise.all(others.map((id) => perform(id, { f: 'write', key: `x${key}`, value: 2 })));
      const redirect = { kind: 'answered', status: 421, body: { type: 'redirect', leader } };
      return replies.every((reply) => isDeepStrictEqual(reply, redirect));
    });
    expect(await read(`x${key}`)).toBe(1);
  });

  test('continue when the leader is killed, which has its data again after a restart', async () => {
    await clusterOf(3);
    await write('x', 'before');
    const first = await cluster.leader();
    await cluster.signal(first, 'SIGKILL');
    const survivors = cluster.ids.filter((id) => id !== first);
    await write('y', 'meanwhile', survivors);
    await cluster.start(first);
    expect(await read('x')).toBe('before');
    expect(await read('y')).toBe('meanwhile');
    const recovered = cluster.trace(first).findLast(({ name }) => name === 'InitState');
    expect(recovered).toMatchObject({ votedFor: expect.any(String) });
    expect((recovered as unknown as { log: unknown[] }).log.length).toBeGreaterThanOrEqual(2);
  });

  test('keep every acknowledged write when all lose power at the same time under load', async () => {
    await clusterOf(3);
    await cluster.leader();
    const load = writer();
    await until(() => load.acknowledged.length >= 100);
    await cluster.killAll();
    await load.stop();
    for (const [index, id] of cluster.ids.entries()) cluster.losePower(id, index * 7);
    await cluster.startAll();
    const kept = new Set((await read('log')) as number[]);
    expect(load.acknowledged.filter((value) => !kept.has(value))).toEqual([]);
    for (const id of cluster.ids) {
      expect(cluster.log(id)).toContain('power failure: wal lost');
    }
  });

  test('replace a paused leader, which follows once it is resumed', async () => {
    await clusterOf(3);
    const paused = await cluster.leader();
    await cluster.signal(paused, 'SIGSTOP');
    try {
      const others = cluster.ids.filter((id) => id !== paused);
      await write('x', 'while it stood still', others);
      // Keep the node paused for longer than the timeout of its connections.
      await new Promise((resolve) => setTimeout(resolve, 2000));
    } finally {
      await cluster.signal(paused, 'SIGCONT');
    }
    const leader = await cluster.leader();
    const commitIndex = async (id: string) => (await cluster.statusOf(id)).commitIndex;
    await until(async () => {
      const [ofPaused, ofLeader] = await Promise.all([commitIndex(paused), commitIndex(leader)]);
      return ofPaused !== undefined && ofPaused === ofLeader;
    });
  });

  test('answer hundreds of concurrent writes, each exactly once', async () => {
    await clusterOf(3);
    const values = [...Array(300).keys()];
    let open = values;
    // Retry, because a busy machine may depose the leader. Client sessions make it safe to send a write again.
    for (let round = 0; round < 50 && open.length > 0; round++) {
      const leader = await cluster.leader();
      const acknowledged = await Promise.all(
        open.map(async (value) => {
          const body = { operation: { f: 'append', key: 'log', value }, session: { client: `c${value}`, serial: 1 } };
          const reply = await cluster.ask(leader, 'POST', '/operation', body, 30_000);
          return reply.kind === 'answered' && (reply.body as { type?: string }).type === 'ok';
        }),
      );
      open = open.filter((_, index) => !acknowledged[index]);
    }
    expect(open).toEqual([]);
    expect([...((await read('log')) as number[])].sort((a, b) => a - b)).toEqual(values);
  });
});
