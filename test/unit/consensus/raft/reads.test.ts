import { describe, expect, it } from 'vitest';
import type { ClientResponse } from '../../../../src/core/contracts/protocol.js';
import type { NodeId } from '../../../../src/core/kernel/ids.js';
import { TestCluster } from './cluster.js';

const READ = { operation: { f: 'read', key: 'x' } };
const write = (value: number) => ({ operation: { f: 'write', key: 'x', value } });

/**
 * Elects a node at once. Only the nodes in `reached` receive its messages. Enough time passes that no node remembers a
 * leader.
 */
function elect(cluster: TestCluster, id: NodeId, reached: readonly NodeId[]): void {
  cluster.nowUs += 2_000_000;
  cluster.fire(id, 'election');
  runUntilIdleAmong(cluster, reached);
  expect(cluster.node(id).core?.status().role).toBe('leader');
}

/** Delivers and syncs until nothing is left to do. Messages from or to other nodes are lost. */
function runUntilIdleAmong(cluster: TestCluster, ids: readonly NodeId[]): void {
  for (let quiet = false; !quiet; ) {
    quiet = true;
    for (const id of ids) while (cluster.sync(id)) quiet = false;
    cluster.messages = cluster.messages.filter(({ from, to }) => ids.includes(from) && ids.includes(to));
    if (cluster.messages.length > 0) {
      cluster.deliver();
      quiet = false;
    }
  }
}

describe('a read by ReadIndex', () => {
  it('is not confirmed by an answer to a message that the leader sent before it restarted', () => {
    const all = ['n1', 'n2', 'n3'];
    const cluster = new TestCluster(all, { reads: 'read-index', checkQuorum: false });
    const replies = new Map<number, ClientResponse>();
    cluster.onReply = (_, id, response) => replies.set(id, response);
    cluster.startAll();
    elect(cluster, 'n1', all);
    cluster.request('n1', write(1));
    runUntilIdleAmong(cluster, all);
    // Ten reads, so that the leader's round number is high.
    for (let reads = 0; reads < 10; reads++) {
      cluster.request('n1', READ);
      runUntilIdleAmong(cluster, all);
    }
    cluster.fire('n1', 'heartbeat');
    cluster.fire('n1', 'heartbeat');
    const late = cluster.messages.filter(({ to }) => to === 'n2');
    expect(late.length).toBeGreaterThan(0);
    cluster.messages = [];
    cluster.crash('n1');
    cluster.start('n1');
    elect(cluster, 'n1', all);
    // n2 receives the delayed messages only now, and rejects them because it is in a later term.
    cluster.messages = late;
    runUntilIdleAmong(cluster, all);
    // n1 is cut off, and the others continue without it.
    elect(cluster, 'n2', ['n2', 'n3']);
    const written = cluster.request('n2', write(2));
    runUntilIdleAmong(cluster, ['n2', 'n3']);
    expect(replies.get(written)).toEqual({ type: 'ok' });
    const read = cluster.request('n1', READ);
    runUntilIdleAmong(cluster, ['n1']);
    expect(replies.get(read)).toBeUndefined();
  });
});

describe('a vote', () => {
  it('is granted again to the same candidate, even if the voter already follows it as leader', () => {
    const all = ['n1', 'n2', 'n3'];
    const cluster = new TestCluster(all, { checkQuorum: true, preVote: false });
    cluster.startAll();
    cluster.nowUs += 2_000_000;
    cluster.fire('n1', 'election');
    cluster.sync('n1');
    const [asked] = cluster.messages.filter(({ to }) => to === 'n2');
    if (asked === undefined) throw new Error('n1 did not ask n2');
    // This message does not match n2's log, so the log stays as it was when n2 voted.
    const append = { type: 'AppendEntries', term: 1, prevLogIndex: 2, prevLogTerm: 1, entries: [] } as const;
    const message = { ...append, leaderCommit: 0, round: 1, sentAtUs: 0 };
    cluster.messages = [asked, { from: 'n1', to: 'n2', message }];
    for (const _ of all) cluster.deliver();
    while (cluster.sync('n2'));
    expect(cluster.node('n2').core?.status().leader).toBe('n1');
    cluster.messages = [asked];
    cluster.deliver();
    while (cluster.sync('n2'));
    expect(cluster.messages.map(({ message }) => message)).toMatchObject([
      { type: 'RequestVoteResponse', granted: true },
    ]);
  });
});

describe('a read by lease', () => {
  it('is not served by a leader whose follower entered a later term because of a response and voted for another candidate', () => {
    const cluster = new TestCluster(['n1', 'n2', 'n3'], { reads: 'lease', checkQuorum: true, preVote: false });
    const replies = new Map<number, ClientResponse>();
    cluster.onReply = (_, id, response) => replies.set(id, response);
    /** Delivers the messages that `from` has sent to `to` so far. All others wait. */
    const deliver = (from: NodeId, to: NodeId) => {
      const waiting = cluster.messages.filter((message) => message.from !== from || message.to !== to);
      cluster.messages = cluster.messages.filter((message) => message.from === from && message.to === to);
      for (let left = cluster.messages.length; left > 0; left--) cluster.deliver();
      for (const id of ['n1', 'n2', 'n3']) while (cluster.sync(id));
      cluster.messages = [...waiting, ...cluster.messages];
    };
    cluster.startAll();
    cluster.nowUs += 2_000_000;
    for (const id of ['n1', 'n2']) cluster.fire(id, 'election');
    for (const id of ['n1', 'n2']) while (cluster.sync(id));
    // n3 elects n1. The request of n2 to n3 is delayed.
    for (const other of ['n3', 'n3', 'n2']) {
      deliver('n1', other);
      deliver(other, 'n1');
    }
    expect(cluster.node('n1').core?.status().role).toBe('leader');
    // From now on, only n2 receives messages from n1.
    for (let beat = 0; beat < 40; beat++) {
      cluster.nowUs += 50_000;
      cluster.fire('n1', 'heartbeat');
      deliver('n1', 'n2');
      deliver('n2', 'n1');
      cluster.messages = cluster.messages.filter(({ from, to }) => from !== 'n1' || to !== 'n3');
    }
    const [asked] = cluster.messages.filter(({ from, to }) => from === 'n2' && to === 'n3');
    cluster.fire('n3', 'election');
    while (cluster.sync('n3'));
    const campaign = cluster.messages.filter(({ from }) => from === 'n3');
    cluster.messages = asked ? [asked] : [];
    // n3 rejects n2's request in term 2. This response makes n2 enter term 2. Then n3 asks n2 for its vote.
    deliver('n2', 'n3');
    deliver('n3', 'n2');
    expect(cluster.node('n2').core?.status().term).toBe(2);
    cluster.messages = campaign;
    deliver('n3', 'n2');
    deliver('n2', 'n3');
    expect(cluster.node('n3').core?.status().role).toBe('candidate');
    const read = cluster.request('n1', READ);
    expect(replies.get(read)?.type).toBe('ok');
  });
});
