import type { CheckResult, Fault, FaultEvent } from 'assay/plugin';
import { describe, expect, it } from 'vitest';
import { VoterTimeline } from '../../../../src/run/context/trackers/voter-timeline.js';
import { rowsOf } from '../../results/properties/rows.js';
import { FIVE } from '../maelstrom/raft/wire.js';
import { Peers } from './peers.js';

const rowOf = (result: CheckResult) => rowsOf({ checks: [result] })['Commit quorum'];

/** A cluster that n0 leads, and whose members Assay changes. */
class Changing {
  readonly timeline = new VoterTimeline();
  readonly peers: Peers;
  private index = 0;

  constructor(nodes: readonly string[], settings: ConstructorParameters<typeof Peers>[0] = {}) {
    this.peers = new Peers({ nodes, votersAt: this.timeline.at, mapping: { quorums: 'majority' }, ...settings });
    this.peers.elect('n0', 1, nodes.slice(1));
    this.commit(...nodes.slice(1));
    this.peers.wait(1000);
  }

  commit(...followers: string[]): this {
    this.peers.commit('n0', 1, followers, [this.index, this.index++ && 1]);
    return this;
  }

  /** The leader announces a commit of these followers, and a second later another. */
  settle(...followers: string[]): this {
    this.commit(...followers).peers.wait(1000);
    return this.commit(...followers);
  }

  inject(fault: Fault, confirmed = true, id = 1): this {
    this.timeline.begin(id, fault, this.peers.timeUs);
    return this.record(id, fault, 'inject', confirmed);
  }

  heal(fault: Fault, confirmed = true): this {
    this.peers.wait(1000);
    this.timeline.beginHeal(1, this.peers.timeUs);
    return this.record(1, fault, 'heal', confirmed);
  }

  get result(): CheckResult {
    return this.peers.reader.conclude();
  }

  private record(id: number, fault: Fault, phase: FaultEvent['phase'], confirmed: boolean): this {
    const probe = { confirmed, detail: '' };
    this.timeline.observe({ kind: 'fault', timeUs: this.peers.timeUs, id, nemesis: '', phase, fault, probe });
    return this;
  }
}

const THREE = FIVE.slice(0, 3);
const demotion: Fault = { kind: 'remove-member', nodes: ['n2'], wipe: false, staysAt: 'learner' };
const removal: Fault = { kind: 'remove-member', nodes: ['n3', 'n4'], wipe: false };

describe('a commit that rests on a learner that Assay has made', () => {
  it('is only a warning if the leader is known to commit with half of the voters', () => {
    const { result } = new Changing(THREE, { mapping: {} }).inject(demotion).settle().commit('n2');
    expect([result.verdict, result.marked?.[0]?.kind]).toEqual(['valid', 'CommitByHalf']);
  });

  it('is a violation, and its story says who had no vote', () => {
    const [anomaly] = new Changing(THREE, { mapping: {} }).inject(demotion).settle('n1').commit('n2').result.anomalies;
    expect(anomaly).toMatchObject({ kind: 'CommitQuorum', title: expect.stringContaining('at most 1 of 2 voters') });
    expect(anomaly?.story).toContain('At that time, n2 had no vote.');
  });

  it.each<[string, (cluster: Changing) => Changing]>([
    ['the demotion was not confirmed', (cluster) => cluster.inject(demotion, false).settle('n1')],
    ['the leader may not have applied it yet', (cluster) => cluster.inject(demotion).commit('n1')],
    ['its promotion was asked for', (cluster) => cluster.inject(demotion).settle('n1').heal(demotion, false)],
    [
      'the change stops at the joint configuration',
      (cluster) => cluster.inject({ ...demotion, staysAt: 'joint' }).settle('n1'),
    ],
    [
      'a fault keeps the leader from applying',
      (cluster) =>
        cluster
          .inject({ kind: 'pause', nodes: ['n0'], oneThread: true }, true, 2)
          .inject(demotion)
          .settle('n1'),
    ],
  ])('is in doubt if %s', (_, before) => {
    const { result } = before(new Changing(THREE)).commit('n2');
    expect([result.verdict, result.caveat, result.facts['allowed: voters']]).toEqual(['valid', undefined, 1]);
    expect(rowOf(result)).toMatch(/^partly: .*the voters were in doubt/);
  });

  it('earns its tick once the learner is promoted', () => {
    const cluster = new Changing(THREE).inject(demotion).settle('n1').heal(demotion).commit('n2');
    expect(rowOf(cluster.result)).toMatch(/^holds/);
  });
});

it('a commit by two of five is legal while two nodes are removed, and a violation once they are back', () => {
  const cluster = new Changing(FIVE).inject(removal).settle('n1');
  expect(rowOf(cluster.result)).toMatch(/^holds/);
  cluster.heal(removal).settle('n1', 'n4');
  expect(rowOf(cluster.result)).toMatch(/^holds/);
  expect(cluster.commit('n1').result.anomalies[0]?.title).toContain('at most 2 of 5 nodes');
});

it('the check of the idle cluster may remove any one member', () => {
  const cluster = new Changing(FIVE.slice(0, 4));
  cluster.timeline.beginProbe(cluster.peers.timeUs, true);
  const { result } = cluster.commit('n1');
  expect([rowOf(result), result.facts['allowed: voters']]).toEqual([
    'partly: 1 commit; the voters were in doubt during 1 more commit',
    1,
  ]);
});

it("an adapter's learners do not count, once the elections have shown who votes", () => {
  const verdictWith = (follower: string) => {
    const peers = new Peers({ nodes: FIVE, mapping: { voters: 3 } });
    peers.elect('n0', 1, ['n1', 'n2']);
    peers.commit('n0', 1, [follower]);
    return rowOf(peers.reader.conclude());
  };
  expect([verdictWith('n2'), verdictWith('n3')]).toEqual(['holds: 1 commit', 'broken: broken: CommitQuorum']);
});

describe('a commit by two of five, of which two have never voted', () => {
  const judged = (before: (peers: Peers) => void, mapping = {}, followers = ['n1']) => {
    const peers = new Peers({ nodes: FIVE, mapping });
    before(peers);
    peers.elect('n0', 1, ['n1', 'n2']);
    peers.commit('n0', 1, followers);
    return peers.reader.conclude();
  };
  const REQUEST = { type: 'RequestVote', term: 1 } as const;
  const ask = (peers: Peers) => ['n3', 'n4'].map((node) => peers.write('n0', node, { raft: REQUEST }));

  it.each<[string, (peers: Peers) => void]>([
    ['were never asked', () => {}],
    ['have ignored the request', (peers) => ask(peers).map((deliver) => deliver())],
  ])('is no violation if they %s, and earns its tick once `voters` is declared', (_, before) => {
    expect(judged(before)).toMatchObject({ verdict: 'valid', facts: { 'findings that another reading explains': 1 } });
    expect(rowOf(judged(before))).toMatch(/^partly.*n3 and n4 never voted.*`voters: 3`/);
    expect(rowOf(judged(before, { voters: 3 }))).toBe('holds: 1 commit');
    expect(judged(before, { voters: 5 }).verdict).toBe('invalid');
    expect(judged(before, {}, []).verdict).toBe('invalid');
  });

  it.each<[string, (peers: Peers) => void]>([
    ['have campaigned', (peers) => peers.campaign('n3', 'n4')],
    ['were asked, and could not hear it', ask],
  ])('is a violation if they %s', (_, before) => {
    expect(judged(before).anomalies[0]?.kind).toBe('CommitQuorum');
  });
});

it('a group that has grown is judged by its latest size, and no tick rests on its smallest', () => {
  const peers = new Peers({ nodes: FIVE });
  peers.elect('n0', 1, ['n1'], [0, 0], { voters: 2 });
  peers.commit('n0', 1, ['n1'], [0, 0], { voters: 5 });
  expect(rowOf(peers.reader.conclude())).toMatch(/^unchecked.*the voters were in doubt/);
});

it('a founder that has added one member is elected by it, and commits with it', () => {
  const peers = new Peers({ nodes: FIVE });
  peers.commit('n0', 1, ['n1']);
  peers.elect('n0', 2, ['n1'], [1, 1]);
  peers.commit('n0', 2, ['n1'], [1, 1]);
  const result = peers.reader.conclude();
  expect([result.verdict, result.caveat]).toEqual(['valid', undefined]);
  expect(rowOf(result)).toMatch(/^unchecked/);
});

describe('a commit by two of four', () => {
  const FOUR = FIVE.slice(0, 4);
  const judged = (settings: ConstructorParameters<typeof Peers>[0], ...followers: string[]) =>
    new Changing(FOUR, { mapping: {}, ...settings }).commit(...followers).result;

  it('is a warning that names the field to declare, and a commit by one is a violation', () => {
    const line = '`quorums: { commit: (voters) => Math.ceil(voters / 2) }` in `peerMessages`';
    const result = judged({}, 'n1');
    expect(result).toMatchObject({ verdict: 'valid', caveat: 'warning', summary: expect.stringContaining(line) });
    expect(rowOf(result)).toMatch(/^partly/);
    expect(judged({}).verdict).toBe('invalid');
  });

  it('is judged by the declared quorums', () => {
    expect(rowOf(judged({ mapping: { quorums: { election: 3, commit: 2 } } }, 'n1'))).toBe('holds: 2 commits');
    expect(rowOf(judged({ mapping: { quorums: 'majority' } }, 'n1'))).toBe('broken: broken: CommitQuorum');
    expect(rowOf(judged({ mapping: { quorums: { election: 1 } } }, 'n1', 'n2'))).toBe('broken: broken: CommitQuorum');
  });

  it('stays the violation that a stored schedule shows', () => {
    expect(judged({ storedRule: 'CommitQuorum' }, 'n1').anomalies).toMatchObject([{ formerKind: 'CommitQuorum' }]);
  });

  it('cannot be declared beside an election by two', () => {
    expect(() => judged({ mapping: { quorums: { election: 2, commit: 2 } } })).toThrow(
      /2 of 4 nodes elect and 2 commit/,
    );
  });
});
