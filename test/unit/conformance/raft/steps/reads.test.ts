import { describe, expect, it } from 'vitest';
import { NO_ROUND } from '../../../../../src/consensus/raft/messages.js';
import type { ReadHow } from '../../../../../src/core/history/trace.js';
import {
  accepts,
  applies,
  become,
  commits,
  E1,
  E2,
  enters,
  entriesAfter,
  judgeSteps,
  LEGAL,
  n2Leads,
  rejects,
  votes,
} from '../judge-steps.js';
import { append, durable, entry, init, type Line, receive, send } from '../trace.js';

const takes = (node: string, term: number, read: number, readIndex: number, round: number): Line => [
  node,
  { name: 'ReadRequest', term, read, readIndex, round },
];
const serves = (node: string, term: number, how: ReadHow, index: number, ...reads: number[]): Line => [
  node,
  { name: 'ServeRead', term, how, reads, index },
];

/** n1, leader of term 1, sends `to` a heartbeat of that round, and receives the answer. */
function confirms(to: string, round: number, sentAtUs = 6_000_000_000): Line[] {
  const stamp = { round, sentAtUs };
  const heartbeat = { ...entriesAfter(1, 2, 1, [], 1), ...stamp };
  const answer = { ...accepts(1, 2), ...stamp };
  return [send('n1', to, heartbeat), receive(to, 'n1', heartbeat), send(to, 'n1', answer), receive('n1', to, answer)];
}

describe('steps of reads', () => {
  const holds = async (lines: readonly Line[]) => {
    const { anomalies, verdict } = await judgeSteps([...LEGAL, ...lines]);
    expect(anomalies.map(({ title }) => title)).toEqual([]);
    expect(verdict).toBe('valid');
  };
  const breaks = async (rule: string, lines: readonly Line[]) => {
    const { anomalies } = await judgeSteps([...LEGAL, ...lines]);
    expect([...new Set(anomalies.map(({ kind }) => kind))], anomalies[0]?.title).toEqual([rule]);
  };

  it('ReadIndex: a read is served after a majority has answered a round that began after its arrival', async () => {
    const read = takes('n1', 1, 1, 2, 2);
    await holds([read, ...confirms('n2', 2), serves('n1', 1, 'read-index', 2, 1)]);
    await holds([read, takes('n1', 1, 2, 2, 2), ...confirms('n2', 3), serves('n1', 1, 'read-index', 2, 1, 2)]);
    // n2 has answered only an earlier round, or its answer has not arrived.
    await breaks('ReadIndex', [read, serves('n1', 1, 'read-index', 2, 1)]);
    await breaks('ReadIndex', [read, ...confirms('n2', 1), serves('n1', 1, 'read-index', 2, 1)]);
    await breaks('ReadIndex', [read, ...confirms('n2', 2).slice(0, 3), serves('n1', 1, 'read-index', 2, 1)]);
  });

  it('ReadIndex: a read never gets a round that began before its arrival', async () => {
    await breaks('ReadIndex', [takes('n1', 1, 1, 2, 1)]);
    const [heartbeat, ...answered] = confirms('n2', 2);
    await breaks('ReadIndex', [heartbeat as Line, takes('n1', 1, 1, 2, 2), ...answered]);
    await holds([heartbeat as Line, takes('n1', 1, 1, 2, 3), ...answered]);
  });

  it('ReadIndex: the rejection of a message from before the restart of the leader confirms nothing', async () => {
    const old = { ...entriesAfter(1, 2, 1, [], 1), round: 7 };
    const begins = { ...entriesAfter(2, 2, 1, [entry(2, 0)], 0), round: 1, sentAtUs: 9_000_000_000 };
    const stamp = { round: 1, sentAtUs: 9_000_000_000 };
    const again: readonly Line[] = [
      send('n1', 'n2', old),
      init('n1', { term: 1, votedFor: 'n1', log: [E1, E2] }),
      become.candidate('n1', 2),
      votes('n1', 2, 'n1'),
      durable('n1', 2, 'n1', 2),
      send('n1', 'n2', { type: 'RequestVote', term: 2, preVote: false, lastLogIndex: 2, lastLogTerm: 1 }),
      receive('n2', 'n1', { type: 'RequestVote', term: 2, preVote: false, lastLogIndex: 2, lastLogTerm: 1 }),
      enters('n2', 2),
      votes('n2', 2, 'n1'),
      durable('n2', 2, 'n1', 2),
      send('n2', 'n1', { type: 'RequestVoteResponse', term: 2, preVote: false, granted: true }),
      receive('n1', 'n2', { type: 'RequestVoteResponse', term: 2, preVote: false, granted: true }),
      become.leader('n1', 2, 'n1', 'n2'),
      append('n1', 2, 3, entry(2, 0)),
      durable('n1', 2, 'n1', 3),
      send('n1', 'n2', begins),
      receive('n2', 'n1', begins),
      append('n2', 2, 3, entry(2, 0)),
      durable('n2', 2, 'n1', 3),
      send('n2', 'n1', { ...accepts(2, 3), ...stamp }),
      receive('n1', 'n2', { ...accepts(2, 3), ...stamp }),
      commits('n1', 2, 3, true),
      applies('n1', 1, E1, E2, entry(2, 0)),
      takes('n1', 2, 1, 3, 2),
    ];
    const refusal = { ...rejects(2, 2, 0, 0), round: NO_ROUND };
    const refused = [receive('n2', 'n1', old), send('n2', 'n1', refusal), receive('n1', 'n2', refusal)];
    await breaks('ReadIndex', [...again, ...refused, serves('n1', 2, 'read-index', 3, 1)]);
    const next = { ...entriesAfter(2, 3, 2, [], 0), round: 2, sentAtUs: 9_000_000_001 };
    const accepted = { ...accepts(2, 3), round: 2, sentAtUs: 9_000_000_001 };
    await holds([
      ...again,
      ...refused,
      send('n1', 'n2', next),
      receive('n2', 'n1', next),
      send('n2', 'n1', accepted),
      receive('n1', 'n2', accepted),
      serves('n1', 2, 'read-index', 3, 1),
    ]);
  });

  it("ReadIndex: the read index is committed and not before the first index of the leader's term", async () => {
    await breaks('ReadIndex', [takes('n1', 1, 1, 1, 2)]);
    // The commit index of n2 is 1, and the no-op of its term gets index 3.
    await breaks('ReadIndex', [...n2Leads, takes('n2', 2, 1, 2, 1)]);
    await holds([...n2Leads, takes('n2', 2, 1, 3, 1)]);
  });

  it('ReadIndex: a read waits until its index is applied', async () => {
    const early = [takes('n1', 1, 1, 3, 2), ...confirms('n2', 2), serves('n1', 1, 'read-index', 2, 1)];
    await breaks('ReadIndex', early);
  });

  it('ReadIndex: only the leader that received a read serves it, and once', async () => {
    await breaks('ReadIndex', [...confirms('n2', 2), serves('n1', 1, 'read-index', 2, 1)]);
    const served = [takes('n1', 1, 1, 2, 2), ...confirms('n2', 2), serves('n1', 1, 'read-index', 2, 1)];
    await breaks('ReadIndex', [...served, serves('n1', 1, 'read-index', 2, 1)]);
    await breaks('ReadIndex', [takes('n2', 1, 1, 1, 2)]);
    await breaks('ReadIndex', [serves('n2', 1, 'read-index', 1, 1)]);
  });

  it('LeaseRead: a leader that has committed an entry of its term serves reads at once', async () => {
    await holds([serves('n1', 1, 'lease', 2, 1)]);
    await breaks('LeaseRead', [serves('n2', 1, 'lease', 1, 1)]);
    await breaks('LeaseRead', [...n2Leads, serves('n2', 2, 'lease', 1, 1)]);
  });

  it('LeaseRead: a leader that no node has answered has no lease', async () => {
    const told = { ...entriesAfter(2, 2, 1, [entry(2, 0)], 1), sentAtUs: 9_000_000_000 };
    const answer = { ...accepts(2, 0), sentAtUs: 9_000_000_000 };
    const commitsAlone = [durable('n2', 2, 'n2', 3), commits('n2', 2, 3, true), applies('n2', 2, E2, entry(2, 0))];
    const kinds = async (...answered: Line[]) => {
      const lease = serves('n2', 2, 'lease', 3, 1);
      const { anomalies } = await judgeSteps([...LEGAL, ...n2Leads, ...commitsAlone, ...answered, lease]);
      return anomalies.map(({ kind }) => kind);
    };
    expect(await kinds()).toEqual(['AdvanceCommitIndex', 'LeaseRead']);
    expect(await kinds(send('n2', 'n3', told), receive('n2', 'n3', answer))).toEqual(['AdvanceCommitIndex']);
  });

  it('FollowerRead: any node serves reads from its applied state', async () => {
    await holds([serves('n2', 1, 'follower', 1, 1)]);
    await breaks('FollowerRead', [serves('n2', 1, 'follower', 2, 1)]);
    await breaks('LeaseRead', [serves('n1', 1, 'lease', 1, 1)]);
  });

  it('violations are described with the section of the rule and the allowed step', async () => {
    const { anomalies } = await judgeSteps([...LEGAL, takes('n1', 1, 4, 2, 2), serves('n1', 1, 'read-index', 2, 4)]);
    expect(anomalies[0]?.title).toBe('n1 served a read by read-index at index 2 (event 21 of n1)');
    expect(anomalies[0]?.story[1]).toBe(
      'According to the specification, n1 was expected to serve read 4 only once a majority of n1, n2, n3 has answered round 2 or a later one; n1 had answered.',
    );
    expect(anomalies[0]?.story[3]).toMatch(
      /^ReadIndex \(thesis §6\.4\): A leader answers a read without the log on three conditions/,
    );
  });
});
