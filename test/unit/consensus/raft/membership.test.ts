import { describe, expect, it } from 'vitest';
import type { RaftOptions } from '../../../../src/consensus/raft/index.js';
import type { ClientResponse } from '../../../../src/core/contracts/protocol.js';
import type { BuiltInStep, Configuration } from '../../../../src/core/history/trace.js';
import { type NodeId, nodeIds } from '../../../../src/core/kernel/ids.js';
import type { MembershipChange } from '../../../../src/core/ports/membership.js';
import { TestCluster } from './cluster.js';

const write = (value: number) => ({ operation: { f: 'write', key: 'x', value } });

/** A cluster led by n1, which records the configurations that leaders append. */
class Membership extends TestCluster {
  readonly configurations: Configuration[] = [];
  readonly replies = new Map<number, ClientResponse>();

  constructor(size: number, options: Partial<RaftOptions> = {}) {
    super(nodeIds(size), { checkQuorum: false, preVote: false, ...options });
    this.onReply = (_, id, response) => this.replies.set(id, response);
    this.onTrace = (node, step) => this.record(node.id, step);
    this.startAll();
    this.elect('n1', this.ids);
  }

  private record(id: NodeId, step: BuiltInStep): void {
    if (step.name !== 'Append' || this.node(id).core?.status().role !== 'leader') return;
    for (const { configuration } of step.entries) if (configuration) this.configurations.push(configuration);
  }

  /** Elects a node. Only the nodes in `reached` take part. */
  elect(id: NodeId, reached: readonly NodeId[]): void {
    this.nowUs += 2_000_000;
    this.fire(id, 'election');
    this.among(reached);
    expect(this.status(id).role).toBe('leader');
  }

  /** Delivers and syncs until nothing is left to do. Messages from or to other nodes are lost. */
  among(ids: readonly NodeId[]): void {
    for (let quiet = false; !quiet; ) {
      quiet = true;
      for (const id of ids) while (this.sync(id)) quiet = false;
      this.messages = this.messages.filter(({ from, to }) => ids.includes(from) && ids.includes(to));
      if (this.messages.length === 0) continue;
      this.deliver();
      quiet = false;
    }
  }

  change(leader: NodeId, change: MembershipChange['change'], node: NodeId): ClientResponse | undefined {
    const id = this.changeMembership(leader, { change, node });
    this.among(this.ids);
    return this.replies.get(id);
  }

  status(id: NodeId) {
    const status = this.node(id).core?.status();
    if (status === undefined) throw new Error(`${id} is down`);
    return { role: status.role, term: status.term, voters: status.metrics.raft_voters };
  }
}

describe('a change of membership', () => {
  it('removes a server, and adds it as a learner that gets its vote once it has caught up', () => {
    const cluster = new Membership(3);
    expect(cluster.change('n1', 'remove', 'n3')).toMatchObject({ type: 'ok' });
    cluster.request('n1', write(1));
    cluster.among(['n1', 'n2']);
    expect(cluster.change('n1', 'add', 'n3')).toMatchObject({ type: 'ok' });
    const promoted = cluster.changeMembership('n1', { change: 'promote', node: 'n3' });
    cluster.runCalmly(500_000);
    expect(cluster.replies.get(promoted)).toMatchObject({ type: 'ok' });
    expect(cluster.configurations).toEqual([
      { voters: ['n1', 'n2'] },
      { voters: ['n1', 'n2'], learners: ['n3'] },
      { voters: ['n1', 'n2', 'n3'] },
    ]);
  });

  it('waits until the last change is committed; joint consensus then makes all waiting changes together', () => {
    const removeThree = (cluster: Membership) => {
      for (const node of ['n5', 'n4', 'n3']) cluster.changeMembership('n1', { change: 'remove', node });
      expect(cluster.configurations).toHaveLength(1);
      cluster.among(cluster.ids);
      expect([...cluster.replies.values()].map(({ type }) => type)).toEqual(['ok', 'ok', 'ok']);
      return cluster.configurations;
    };
    const [two, three, four] = [2, 3, 4].map(nodeIds);
    expect(removeThree(new Membership(5))).toEqual([{ voters: four }, { voters: three }, { voters: two }]);
    expect(removeThree(new Membership(5, { membershipChanges: 'joint' }))).toEqual([
      { voters: nodeIds(5), next: four },
      { voters: four },
      { voters: four, next: two },
      { voters: two },
    ]);
  });

  it('waits until a new leader has committed an entry of its term', () => {
    const cluster = new Membership(3);
    cluster.elect('n2', cluster.ids);
    cluster.nowUs += 2_000_000;
    cluster.fire('n3', 'election');
    while (cluster.status('n3').role !== 'leader') {
      for (const id of cluster.ids) cluster.sync(id);
      cluster.deliver();
    }
    cluster.changeMembership('n3', { change: 'remove', node: 'n1' });
    expect(cluster.configurations).toEqual([]);
    cluster.among(cluster.ids);
    expect(cluster.configurations).toEqual([{ voters: ['n2', 'n3'] }]);
  });

  it('ends the leadership of a removed leader, and its pending requests, but not its term', () => {
    const cluster = new Membership(3, { reads: 'read-index' });
    const { term } = cluster.status('n1');
    const removed = cluster.changeMembership('n1', { change: 'remove', node: 'n1' });
    const added = cluster.changeMembership('n1', { change: 'promote', node: 'n9' });
    const waiting = cluster.changeMembership('n1', { change: 'add', node: 'n3' });
    cluster.among(cluster.ids);
    expect(cluster.replies.get(removed)).toMatchObject({ type: 'ok' });
    expect(cluster.replies.get(added)).toEqual({ type: 'fail', error: 'unknown-node' });
    expect(cluster.replies.get(waiting)).toBeDefined();
    expect(cluster.status('n1')).toEqual({ role: 'follower', term, voters: 2 });
    // n1 does not campaign, because its removal is committed.
    cluster.nowUs += 2_000_000;
    cluster.fire('n1', 'election');
    expect(cluster.status('n1')).toMatchObject({ role: 'follower', term });
  });

  it('is undone when its entry is removed from the log', () => {
    const cluster = new Membership(3);
    cluster.changeMembership('n1', { change: 'remove', node: 'n3' });
    cluster.among(['n1']);
    expect(cluster.status('n1').voters).toBe(2);
    cluster.elect('n2', ['n2', 'n3']);
    cluster.runCalmly(500_000);
    expect(cluster.status('n1')).toMatchObject({ role: 'follower', voters: 3 });
  });

  it('survives a snapshot and a restart', () => {
    const cluster = new Membership(3, { snapshotEntries: 4, trailingEntries: 0 });
    cluster.change('n1', 'remove', 'n3');
    for (let value = 1; value <= 10; value++) {
      cluster.request('n1', write(value));
      cluster.among(cluster.ids);
    }
    cluster.crash('n2');
    cluster.start('n2');
    expect(cluster.status('n2').voters).toBe(2);
    // n3 gets a snapshot, because the leader has compacted its log.
    cluster.change('n1', 'add', 'n3');
    cluster.runCalmly(500_000);
    expect(cluster.status('n3').voters).toBe(2);
  });
});

describe('a follower whose snapshots are slower than the writes', () => {
  /** Messages to and from n3 take as long as a write. */
  function lagging(options: Partial<RaftOptions>) {
    const small = { snapshotEntries: 2, trailingEntries: 0, snapshotChunkCharacters: 10 };
    const cluster = new Membership(3, { ...small, ...options });
    const seen = { installed: 0, compacted: 0 };
    cluster.onTrace = (node, step) => {
      if (step.name === 'InstallSnapshot') seen.installed++;
      if (step.name === 'Compact' && node.id === 'n1') seen.compacted = step.index;
    };
    const writeWith = (isHeard: boolean) => {
      cluster.request('n1', write(1));
      const slow = cluster.messages.filter(({ from, to }) => isHeard && (from === 'n3' || to === 'n3'));
      cluster.among(['n1', 'n2']);
      cluster.messages = slow;
      for (const _ of slow) cluster.deliver();
      while (cluster.sync('n3'));
    };
    for (let count = 0; count < 10; count++) writeWith(false);
    return { seen, writeWith };
  }

  it('catches up after the second one', () => {
    const { seen, writeWith } = lagging({ maxInflight: 1000 });
    for (let count = 0; count < 100; count++) writeWith(true);
    expect(seen.installed).toBe(2);
    expect(seen.compacted).toBeGreaterThan(100);
  });

  it('does not keep the log from being compacted if it dies', () => {
    const { seen, writeWith } = lagging({ maxInflight: 20, maxEntriesPerMessage: 1 });
    for (let count = 0; count < 100 && seen.installed === 0; count++) writeWith(true);
    for (let count = 0; count < 2; count++) writeWith(true);
    const before = seen.compacted;
    for (let count = 0; count < 20; count++) writeWith(false);
    expect([seen.installed, seen.compacted]).toEqual([1, expect.toSatisfy((index) => index <= before + 2)]);
    for (let count = 0; count < 200; count++) writeWith(false);
    expect(seen.compacted).toBeGreaterThan(200);
  });
});

describe('a node that lost its disk while it was no member', () => {
  it('neither votes nor campaigns before it has the entry that added it again', () => {
    const cluster = new Membership(3);
    cluster.crash('n3');
    cluster.node('n3').disk = [{ kind: 'joined', index: 3 }];
    cluster.start('n3');
    cluster.nowUs += 2_000_000;
    cluster.fire('n3', 'election');
    expect(cluster.status('n3').role).toBe('follower');
    cluster.fire('n2', 'election');
    cluster.among(['n2', 'n3']);
    expect(cluster.status('n2').role).toBe('candidate');
    cluster.elect('n2', ['n1', 'n2']);
    cluster.request('n2', write(1));
    for (let beats = 0; beats < 2; beats++) {
      cluster.fire('n2', 'heartbeat');
      cluster.among(cluster.ids);
    }
    cluster.elect('n3', ['n2', 'n3']);
  });

  it('is not credited with entries that it acknowledged before', () => {
    const cluster = new Membership(3);
    cluster.request('n1', write(1));
    cluster.among(['n1', 'n3']);
    cluster.fire('n1', 'heartbeat');
    cluster.fire('n1', 'heartbeat');
    cluster.deliver(cluster.messages.findIndex(({ to }) => to === 'n3'));
    const late = cluster.messages.filter(({ from }) => from === 'n3');
    expect(late).toMatchObject([{ message: { success: true, matchIndex: 2 } }]);
    cluster.messages = [];
    cluster.nowUs += 1000;
    for (const change of ['remove', 'add'] as const) {
      cluster.changeMembership('n1', { change, node: 'n3' });
      cluster.among(['n1', 'n2']);
    }
    const lag = () => cluster.node('n1').core?.status().metrics['raft_replication_lag_entries{follower="n3"}'];
    const before = lag();
    cluster.messages = late;
    cluster.deliver();
    expect([before, lag()]).toEqual([4, 4]);
  });
});
