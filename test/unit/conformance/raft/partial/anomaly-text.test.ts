import { describe, expect, it } from 'vitest';
import { judgePartial, type TraceLine } from '../../../../support/partial-traces.js';
import {
  at,
  begins,
  brings,
  election,
  puts,
  receive,
  receiveEach,
  recorded,
  recordingLog,
  replicated,
  roles,
  send,
  silent,
  starts,
  state,
} from './partial-steps.js';

const campaigns = (term: number) => at('b', 'BecomeCandidate', { term });
const heard = [recorded('starts', 'roles', 'receives'), ...starts, ...receiveEach({ term: 0, granted: false })];
const acks = (to: string, matchIndex: number) =>
  send('b', to, 'AppendEntriesResponse', { term: 1, success: true, matchIndex });
const asked = (fields: object) => [
  ...recordingLog([2], 2),
  receive('b', 'c', 'RequestVote', { term: 3, ...fields }),
  at('b', 'UpdateTerm', { term: 3 }),
  at('b', 'Vote', { term: 3, candidate: 'c' }),
];
const counting = (...kinds: readonly string[]) => [
  recorded('starts', 'roles', 'appends', 'commits', 'receives', ...kinds),
  ...starts,
  campaigns(1),
  at('b', 'BecomeLeader', { term: 1 }),
  puts('b', 1, [1]),
  receive('c', 'a', 'AppendEntriesResponse', { term: 0, success: true, matchIndex: 0 }),
  at('b', 'AdvanceCommit', { commitIndex: 1, leader: true }),
];
const applying = (...lines: readonly TraceLine[]) => [
  ...silent,
  puts('b', 1, [1, 1]),
  state('b', { commitIndex: 2 }),
  ...lines,
];
const applies = (from: number, count: number) => at('b', 'Apply', { from, entries: Array(count).fill({}) });

const kept = [recorded('starts', 'appends', 'durability'), begins('b', [1], 1)];

/**
 * Each case has the text for what happened, the text for what is allowed instead, and a trace that ends with that step.
 */
const WORDS: readonly (readonly [did: string, allowed: string, lines: readonly TraceLine[]])[] = [
  ['b campaigned in term 3', 'to campaign in term 4 or later', [...roles, campaigns(3), campaigns(3)]],
  ['b campaigned in term 3', 'to campaign in term 1', [...heard, campaigns(3)]],
  [
    'b became leader of term 1',
    'to become leader of term 1 only with the votes of a majority; it had received votes from nobody',
    [...heard, campaigns(1), at('b', 'BecomeLeader', { term: 1 })],
  ],
  [
    'a became leader of term 1 with votes from a, b, c',
    'to become leader of term 1 only with the votes of a majority; it had received votes from b',
    [...election.slice(0, -1), at('a', 'BecomeLeader', { term: 1, voters: ['a', 'b', 'c'] })],
  ],
  [
    'a was leader of term 1, but so was b',
    'to accept b as the only leader of term 1',
    ['b', 'a'].map((node) => state(node, { role: 'leader', term: 1 })),
  ],
  [
    'c received a message from b as leader of term 1, but a was also leader of that term',
    'to accept a as the only leader of term 1',
    [...replicated, receive('c', 'b', 'AppendEntries', { term: 1 })],
  ],
  [
    'b voted for c',
    "not to vote for c, whose log is less up-to-date. The candidate's log ends at an entry of term 1, and the voter's log ends at index 1 of term 2 or later",
    asked({ lastLogTerm: 1 }),
  ],
  [
    'b voted for c',
    "not to vote for c, whose log is less up-to-date. The candidate's log ends at index 4 of term 1, and the voter's log ends at index 1 of term 2 or later",
    asked({ lastLogTerm: 1, lastLogIndex: 4 }),
  ],
  [
    'b had lost its vote',
    'to keep its vote for c throughout term 0',
    [...roles, at('b', 'Vote', { term: 0, candidate: 'c' }), state('b', { term: 0, votedFor: null })],
  ],
  [
    'b put 1 entry at index 3 of its log',
    'to append entries of its own term at the end of its log (next index: 1)',
    [...silent, state('b', { term: 1, role: 'leader' }), at('b', 'Append', { term: 1, from: 3, entries: [{}] })],
  ],
  [
    'b put 1 entry at index 3 of its log',
    'to append entries of its own term at the end of its log (next index: at least 1)',
    [
      recorded('starts', 'roles', 'appends'),
      at('b', 'InitState', { term: 0 }),
      campaigns(1),
      at('b', 'BecomeLeader'),
      at('b', 'Append', { from: 3, entries: [{ term: 0 }] }),
    ],
  ],
  [
    'b put 1 entry at index 1 of its log',
    'to append the entries that it received, from index 2 on',
    [...recordingLog([1, 1], 2), brings(2, 2, 1, [2]), brings(2, 1, 1, [2]), puts('b', 1, [2])],
  ],
  [
    'b put 1 entry at index 3 of its log',
    'to reject the entries after index 4, because its log lacks that entry',
    [...recordingLog([1, 1], 2), brings(2, 3, 2, [2]), brings(2, 4, undefined, [2]), puts('b', 3, [2])],
  ],
  [
    'b put 1 entry at index 3 of its log',
    'to reject the entries after index 3 of term 2, because its log lacks that entry',
    [...recordingLog([1, 1], 2), brings(2, 3, 2, [2]), puts('b', 3, [2])],
  ],
  [
    'b acknowledged its log up to index 1 to a',
    'not to acknowledge anything, because no entries came from a',
    [
      ...recordingLog([1], 1),
      state('b', { term: 1, commitIndex: 0 }),
      receive('c', 'a', 'AppendEntries', { term: 1 }),
      acks('a', 1),
    ],
  ],
  [
    'b acknowledged its log up to index 1 to a',
    'to acknowledge entries only up to index 0, the last index that a sent',
    [
      ...recordingLog([1], 1),
      state('b', { term: 1, commitIndex: 0 }),
      receive('b', 'a', 'AppendEntries', { term: 1, prevLogIndex: 0, entries: [], leaderCommit: 0 }),
      acks('a', 1),
    ],
  ],
  [
    'b had the commit index 1',
    'to commit only what a majority had acknowledged; index 1 was acknowledged by b',
    counting(),
  ],
  [
    'b had the commit index 1',
    'to commit only what a majority had acknowledged; index 1 was acknowledged by nobody',
    counting('durability'),
  ],

  [
    'b had applied up to index 3, beyond its commit index 2',
    'to apply entries only up to index 2, its commit index',
    applying(state('b', { commitIndex: 2, applied: 3 })),
  ],
  [
    'b applied index 3 to 3',
    'to apply entries only up to index 2, its commit index',
    applying(applies(1, 1), applies(3, 1)),
  ],
  ['b applied index 1 to 1', 'to apply entries from index 3 on', applying(applies(1, 2), applies(1, 1))],
  [
    'b sent a AppendEntries of term 2',
    'to send this message only as leader of its term',
    [...replicated, send('b', 'a', 'AppendEntries', { term: 2 })],
  ],
  [
    'b sent a InstallSnapshot of term 2',
    'to send this message only as leader of its term',
    [...replicated, send('b', 'a', 'InstallSnapshot', { term: 2 })],
  ],
  [
    'b sent a AppendEntries of term 2 (prevLogIndex 0, entries 2)',
    'to send this message only as leader of its term',
    [...replicated, send('b', 'a', 'AppendEntries', { term: 2, prevLogIndex: 0, entries: [{}, {}] })],
  ],
  [
    'b started in term 0 with a log that ends at index 1',
    'to start with term 1 and its entry of term 1 at index 1, which it had made durable',
    [...kept, begins('b', [0], 0)],
  ],
  [
    'b started in term 0',
    'to start with term 1, which it had made durable',
    [...kept, at('b', 'InitState', { term: 0 })],
  ],
  [
    'b started in an unknown term with a log that ends at index 0',
    'to start with the log up to index 1, which it had made durable',
    [...kept, at('b', 'InitState', { snapshotIndex: 0, log: [] })],
  ],
  [
    'b had entries of terms 2, unknown, 1 after index 0 of term 0',
    'to have a log whose terms never decrease',
    [...silent, begins('b', [2, undefined, 1], 2)],
  ],
  [
    'b had entries of terms 2, 1 after index 3 of term unknown',
    'to have a log whose terms never decrease',
    [...silent, at('b', 'InitState', { snapshotIndex: 3, log: [{ term: 2 }, { term: 1 }] })],
  ],
];

describe('the text of an anomaly of raftPartial', () => {
  it.each(WORDS)('says what happened and what the specification allows: %s', (did, allowed, lines) => {
    const { anomalies } = judgePartial(lines);
    expect(anomalies[0]?.title).toMatch(/ \(event \d+ of [abc]\)$/);
    expect(anomalies[0]?.title?.replace(/ \(event \d+ of [abc]\)$/, '')).toBe(did);
    expect(anomalies[0]?.story[1]).toBe(
      `According to the specification, ${did.split(' ')[0]} was expected ${allowed}.`,
    );
    expect(anomalies[0]?.story[2]).toBe(`What happened: ${did}.`);
  });
});

it("says that a leader's committed term is only inferred, because that leader may be the culprit", () => {
  const commits = (node: string, term: number) => at(node, 'AdvanceCommit', { commitIndex: 1, leader: true, term });
  const leads = state('b', { term: 1, role: 'leader' });
  const { anomalies } = judgePartial([recorded('commits'), leads, commits('b', 1), commits('a', 2)]);
  expect(JSON.stringify(anomalies)).toContain(
    'b is at fault: as leader, it may have committed an entry of an earlier term',
  );
});
