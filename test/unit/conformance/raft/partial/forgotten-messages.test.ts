import { describe, it } from 'vitest';
import type { TraceLine } from '../../../../support/partial-traces.js';
import {
  at,
  begins,
  brings,
  expectPair,
  type Pair,
  puts,
  receive,
  recorded,
  recordingLog,
  roles,
  send,
  starts,
  state,
} from './partial-steps.js';

/*
 * A restarted process does not know the messages that its node received before: votes, acknowledgements, entries and
 * commit indexes.
 */

const hears = (fields: object) => receive('b', 'a', 'AppendEntries', { entries: [], leaderCommit: 0, ...fields });
const acks = (matchIndex: number) => send('b', 'a', 'AppendEntriesResponse', { term: 1, success: true, matchIndex });
const leads = (term: number, fields: object = {}) => state('b', { term, role: 'leader', ...fields });
const commits = (commitIndex: number, leader: boolean) => at('b', 'AdvanceCommit', { commitIndex, leader });
const asks = (term: number, lastLogIndex: number) =>
  send('b', 'a', 'RequestVote', { term, lastLogIndex, lastLogTerm: 1 });
const wins = [at('b', 'BecomeCandidate', { term: 1 }), at('b', 'BecomeLeader', { term: 1 })];
const counting = [recorded('starts', 'appends', 'receives'), ...starts];
const open = recorded('starts', 'roles', 'receives', 'commits');
const uncommitted = state('b', { term: 1, commitIndex: 0 });
const unfit = brings(1, 5, 1, [1]);

/** b has the vote of c. Not all starts are recorded. */
const elected = [
  recorded('receives'),
  ...starts,
  state('b', { term: 1 }),
  receive('b', 'c', 'RequestVoteResponse', { term: 1, granted: true }),
];
const sendsEntries = send('b', 'a', 'AppendEntries', { term: 1 });

/**
 * In the legal trace, b restarts and then receives the messages that allow its last steps. In the illegal one, it
 * receives them before the restart.
 */
const forgets = (
  header: readonly TraceLine[],
  begin: TraceLine,
  came: readonly TraceLine[],
  does: readonly TraceLine[],
  rule: string,
): Pair => [[...header, begin, ...came, ...does], rule, [...header, ...came, begin, ...does]];

const PAIRS: Readonly<Record<string, Pair>> = {
  'acknowledgements from before a restart': forgets(
    counting,
    begins('b', [1], 1),
    [receive('b', 'a', 'AppendEntriesResponse', { term: 1, success: true, matchIndex: 1 })],
    [leads(1), at('b', 'AdvanceCommit', { term: 1, commitIndex: 1, leader: true })],
    'AdvanceCommitIndex',
  ),
  'a message of a leadership from before a restart': forgets(
    roles,
    begins('b', [], 0),
    wins,
    [at('b', 'UpdateTerm', { term: 2 }), send('b', 'a', 'AppendEntries', { term: 1, entries: [] })],
    'AppendEntries',
  ),
  'a leader that the node followed before a restart': forgets(
    counting,
    begins('b', [1], 1),
    [hears({ term: 3 })],
    [state('b', { term: 3 }), asks(3, 2)],
    'RequestVote',
  ),
  'an acknowledgement of entries from before a restart': forgets(
    [open, begins('c', [], 0), receive('c', 'a', 'AppendEntries', { term: 1, entries: [] })],
    begins('b', [1], 1),
    [brings(1, 0, 0, [1])],
    [uncommitted, acks(1)],
    'AcceptAppendEntriesRequest',
  ),
  'entries that were received before a restart': forgets(
    recordingLog([], 0),
    begins('b', [], 1),
    [brings(1, 0, 0, [1])],
    [unfit, puts('b', 1, [1])],
    'AcceptAppendEntriesRequest',
  ),
  'a term that the node entered before a restart': [
    [...roles, begins('b', [], 2), state('b', { term: 3 }), at('b', 'BecomeCandidate', { term: 3 })],
    'RequestVote',
    [...roles, state('b', { term: 3 }), begins('b', [], 3), at('b', 'BecomeCandidate', { term: 3 })],
  ],
  "a leader's commit index from before a restart": forgets(
    [recorded('starts', 'roles', 'appends', 'receives'), begins('b', [1], 1)],
    begins('b', [1], 1),
    [hears({ term: 1, prevLogIndex: 0, prevLogTerm: 0, leaderCommit: 1 })],
    [hears({ term: 1, prevLogIndex: 1, prevLogTerm: 1 }), uncommitted, commits(1, false)],
    'FollowerCommit',
  ),
  'a commit index after a restart, which the node may have learnt as a follower': [
    [
      recorded('starts', 'appends', 'commits'),
      begins('b', [1, 1], 2),
      leads(2, { commitIndex: 1 }),
      begins('b', [1, 1], 2),
    ].concat(leads(2, { commitIndex: 2 })),
    'AdvanceCommitIndex',
    [
      recorded('starts', 'appends', 'commits'),
      begins('b', [1, 1], 2),
      leads(2, { commitIndex: 1 }),
      leads(2, { commitIndex: 2 }),
    ],
  ],
  'votes from before a restart that only a lower term shows': [
    [...elected, state('b', { term: 1 }), sendsEntries],
    'BecomeLeader',
    [...elected, state('b', { term: 0 }), sendsEntries],
  ],
  'appended entries after more messages than are kept': [
    [...recordingLog([], 0), ...Array(65).fill(unfit), puts('b', 1, [1])],
    'AcceptAppendEntriesRequest',
    [...recordingLog([], 0), ...Array(64).fill(unfit), puts('b', 1, [1])],
  ],
  'appended entries after more messages than are kept and a restart': [
    [...recordingLog([], 0), ...Array(66).fill(unfit), puts('b', 1, [1])],
    'AcceptAppendEntriesRequest',
    [...recordingLog([], 0), ...Array(66).fill(unfit), begins('b', [], 1), unfit, puts('b', 1, [1])],
  ],
  'a message of an earlier term, whose entries are not appended': [
    [...recordingLog([], 0), brings(2, 5, 1, [2]), brings(2, 0, 0, [1]), puts('b', 1, [1])],
    'AcceptAppendEntriesRequest',
    [...recordingLog([], 0), brings(2, 5, 1, [2]), brings(1, 0, 0, [1]), puts('b', 1, [1])],
  ],
  'a message that one of a later term follows': [
    [...recordingLog([], 0), brings(2, 0, 0, [1]), brings(2, 5, 1, [2]), puts('b', 1, [1])],
    'AcceptAppendEntriesRequest',
    [...recordingLog([], 0), brings(1, 0, 0, [1]), brings(2, 5, 1, [2]), puts('b', 1, [1])],
  ],
  'a commit index that follows from two messages of one leader': [
    [
      ...recordingLog([1], 1),
      uncommitted,
      brings(1, 1, 1, []),
      hears({ term: 1, prevLogIndex: 0, prevLogTerm: 0, leaderCommit: 1 }),
    ].concat(commits(1, false)),
    'FollowerCommit',
    [
      ...recordingLog([1], 1),
      uncommitted,
      brings(1, 1, 1, []),
      hears({ term: 2, prevLogIndex: 0, prevLogTerm: 0, leaderCommit: 1 }),
    ].concat(commits(1, false)),
  ],
  'a commit index that follows from two messages of one leader, in the other order': [
    [
      ...recordingLog([1], 1),
      uncommitted,
      hears({ term: 1, prevLogIndex: 0, prevLogTerm: 0, leaderCommit: 1 }),
      brings(1, 1, 1, []),
    ].concat(commits(1, false)),
    'FollowerCommit',
    [
      ...recordingLog([1], 1),
      uncommitted,
      hears({ term: 1, prevLogIndex: 0, prevLogTerm: 0, leaderCommit: 1 }),
      brings(2, 1, 1, []),
    ].concat(commits(1, false)),
  ],
  'a commit index from a message of an earlier leader': [
    [
      ...recordingLog([1], 1),
      uncommitted,
      brings(2, 1, 1, []),
      hears({ term: 2, prevLogIndex: 0, prevLogTerm: 0, leaderCommit: 1 }),
    ].concat(commits(1, false)),
    'FollowerCommit',
    [
      ...recordingLog([1], 1),
      uncommitted,
      brings(2, 1, 1, []),
      hears({ term: 1, prevLogIndex: 0, prevLogTerm: 0, leaderCommit: 1 }),
    ].concat(commits(1, false)),
  ],
};

describe('raftPartial and messages from before a restart', () => {
  it.for(Object.entries(PAIRS))('checks %s', ([, pair]) => expectPair(pair));
});
