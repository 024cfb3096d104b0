import { describe, expect, it } from 'vitest';
import { judgePartial, type TraceLine } from '../../../../support/partial-traces.js';
import { at, election, expectPair, passed, receive, replicated, starts, state } from './partial-steps.js';

const changeTo = (term: number, voters: string[], next?: string[]) => ({
  term,
  digest: 90 + voters.length,
  configuration: { voters, next },
});
type Change = ReturnType<typeof changeTo>;

/** a appends a change at index 2, which one follower acknowledges. Then a commits it. */
const commits = (change: Change, follower: string): TraceLine[] => [
  ...replicated,
  at('a', 'Append', { term: 1, from: 2, entries: [change] }),
  receive('a', follower, 'AppendEntriesResponse', { term: 1, success: true, matchIndex: 2 }),
  at('a', 'AdvanceCommit', { term: 1, commitIndex: 2, leader: true }),
];

/**
 * b has a change at index 2 and wins term 2 with one vote.
 *
 * @param received the entry as b records it
 */
const elects = (change: Change, voter: string, received: object = change): TraceLine[] => [
  ...replicated,
  at('a', 'Append', { term: 1, from: 2, entries: [change] }),
  ...passed('a', 'b', 'AppendEntries', {
    term: 1,
    prevLogIndex: 1,
    prevLogTerm: 1,
    leaderCommit: 1,
    entries: [received],
  }),
  at('b', 'Append', { term: 1, from: 2, entries: [received] }),
  at('b', 'BecomeCandidate', { term: 2 }),
  ...passed('b', voter, 'RequestVote', { term: 2, lastLogIndex: 2, lastLogTerm: 1 }),
  at(voter, 'UpdateTerm', { term: 2 }),
  at(voter, 'Vote', { term: 2, candidate: 'b' }),
  ...passed(voter, 'b', 'RequestVoteResponse', { term: 2, granted: true }),
  at('b', 'BecomeLeader', { term: 2, voters: ['b', voter] }),
];

const quiet = (lines: readonly TraceLine[]) =>
  expect(judgePartial(lines).anomalies.map(({ story }) => story)).toEqual([]);

describe('configurations in a partial trace', () => {
  it('decide whose copies count', () => {
    const change = changeTo(1, ['a', 'c']);
    expectPair([commits(change, 'c'), 'AdvanceCommitIndex', commits(change, 'b')]);
    const joint = changeTo(1, ['a', 'b', 'c'], ['a', 'c']);
    expectPair([commits(joint, 'c'), 'AdvanceCommitIndex', commits(joint, 'b')]);
  });

  it('decide whose votes count', () => {
    const change = changeTo(1, ['b', 'c']);
    expectPair([elects(change, 'c'), 'BecomeLeader', elects(change, 'a')]);
  });

  it('count if only another node records them', () => {
    const change = changeTo(1, ['b', 'c']);
    const { term, digest } = change;
    const told = (voter: string) => elects(change, voter, { term, digest });
    expectPair([told('c'), 'BecomeLeader', told('a')]);
  });

  it('do not count for an election before them, even if only a later message shows that election', () => {
    const change = changeTo(1, ['a', 'c']);
    const begins = at('a', 'InitState', {
      term: 0,
      votedFor: null,
      snapshotIndex: 0,
      snapshotTerm: 0,
      log: [],
      configuration: { voters: ['a', 'b', 'c'] },
    });
    const lines = commits(change, 'c').map((line) => (line === starts[0] ? begins : line));
    const unseen = lines.filter(({ name }) => !String(name).startsWith('Become'));
    const heartbeat = { term: 1, prevLogIndex: 2, prevLogTerm: 1, entries: [], leaderCommit: 2 };
    quiet([...unseen, ...passed('a', 'c', 'AppendEntries', heartbeat)]);
  });
});

describe('a partial trace that does not show who belongs to the cluster', () => {
  it('may have elections and commits by any nodes before its first configuration', () => {
    // d joins only later, so the two earlier votes were a majority.
    quiet([...replicated, at('a', 'Append', { term: 1, from: 2, entries: [changeTo(1, ['a', 'b', 'c', 'd'])] })]);
  });

  it('may change the configuration with an entry whose term is not recorded', () => {
    quiet([...commits(changeTo(1, ['a', 'c']), 'b'), at('a', 'Append', { term: 1, from: 3, entries: [{}] })]);
  });

  it('may record a commit index only after a further change', () => {
    const last = commits(changeTo(1, ['a', 'b']), 'b').slice(0, -1);
    quiet([
      ...last,
      at('a', 'Append', { term: 1, from: 3, entries: [changeTo(1, ['a', 'b', 'c'])] }),
      state('a', { commitIndex: 2 }),
    ]);
  });

  it('is still checked for its other rules', () => {
    const twice = [...election, at('c', 'BecomeLeader', { term: 1, voters: ['c', 'b'] })];
    const change = at('a', 'Append', { term: 1, from: 1, entries: [changeTo(1, ['a', 'b'])] });
    expect(judgePartial([...twice, change]).facts.ElectionSafety).toBe(1);
  });
});
