import { describe, it } from 'vitest';
import {
  at,
  begins,
  brings,
  election,
  ends,
  entries,
  expectPair,
  first,
  hidingLog,
  ofTerms,
  type Pair,
  puts,
  receive,
  recorded,
  recordingLog,
  send,
  silent,
  starts,
  state,
} from './partial-steps.js';

const snapshot = (lastIncludedIndex: number, lastIncludedTerm?: number) =>
  receive('b', 'a', 'InstallSnapshot', { term: 3, lastIncludedIndex, lastIncludedTerm });
const applies = (node: string, from: number, applied: readonly object[]) =>
  at(node, 'Apply', { from, entries: applied });
const campaigned = [recorded('starts', 'roles', 'appends'), ...starts, at('b', 'BecomeCandidate')];
/** Only one thing is known about the log of b: it has an entry. */
const unknown = [
  recorded('starts', 'appends', 'commits'),
  at('b', 'InitState', { term: 2 }),
  state('b', { term: 2, commitIndex: 1 }),
];
const leadsAfter = (prevLogTerm: number) => [
  state('b', { term: 2, role: 'leader' }),
  send('b', 'a', 'AppendEntries', { term: 2, prevLogIndex: 1, prevLogTerm, entries: [] }),
];
const leadsWith = (term: number, commitIndex: number) => state('b', { term, role: 'leader', commitIndex });
/** a leads term 1 and commits an entry. */
const committed = [
  ...silent,
  state('a', { term: 1, role: 'leader' }),
  puts('a', 1, [1]),
  at('a', 'AdvanceCommit', { commitIndex: 1, leader: true }),
];
/** b receives an AppendEntries whose number of entries is not recorded. */
const opened = [...hidingLog([], 0), receive('b', 'a', 'AppendEntries', { term: 1, leaderCommit: 3 })];
/** c receives a message, but b, which starts in term 1, receives none. */
const unsent = [
  recorded('starts', 'appends', 'receives'),
  begins('b', [], 1),
  receive('c', 'a', 'AppendEntries', { term: 0, entries: [] }),
];
/** a leads, and b has acknowledged its entry. */
const counted = [
  recorded('starts', 'roles', 'appends', 'commits', 'receives', 'durability'),
  ...election.filter(({ name }) => name !== 'Send'),
  puts('a', 1, [1]),
  receive('a', 'b', 'AppendEntriesResponse', { term: 1, success: true, matchIndex: 1 }),
];

const TAKEN: Readonly<Record<string, Pair>> = {
  'the log after a conflict': [
    [...hidingLog([1, 2, 3, 3], 3), brings(4, 1, 1, [2, 4]), ends(4, 3, 4)],
    'AcceptAppendEntriesRequest',
    [...hidingLog([1, 2, 3, 3], 3), brings(4, 1, 1, [2, 3]), ends(4, 3)],
  ],
  'an entry of unknown term that may conflict with a later one': [
    [...hidingLog([1, undefined, 3], 3), brings(3, 1, 1, [3]), ends(3, 2)],
    'AcceptAppendEntriesRequest',
    [...hidingLog([1, 3, 3], 3), brings(3, 1, 1, [3]), ends(3, 2)],
  ],
  'an entry of unknown term that may conflict with an earlier one': [
    [...hidingLog([1, undefined, 3], 3), brings(3, 1, 1, [1]), ends(3, 2)],
    'AcceptAppendEntriesRequest',
    [...hidingLog([1, 1, 3], 3), brings(3, 1, 1, [1]), ends(3, 2)],
  ],
  'sent entries without terms, which may conflict': [
    [...hidingLog([1, 1, 1], 1), brings(3, 1, 1, [undefined]), ends(3, 2)],
    'AcceptAppendEntriesRequest',
    [...hidingLog([1, 1, 1], 1), brings(3, 1, 1, [1]), ends(3, 2)],
  ],
  'committed entries, which no message removes': [
    [
      ...hidingLog([1, 1, 1, 1], 1),
      state('b', { term: 1, commitIndex: 2 }),
      brings(3, 0, 0, [undefined, undefined, undefined]),
      ends(3, 3),
    ],
    'AcceptAppendEntriesRequest',
    [
      ...hidingLog([1, 1, 1, 1], 1),
      state('b', { term: 1, commitIndex: 2 }),
      brings(3, 0, 0, [undefined, undefined]),
      ends(3, 2),
    ],
  ],
  'the terms of committed entries after a conflict': [
    [
      ...hidingLog([1, 1, 2], 2),
      state('b', { term: 2, commitIndex: 2 }),
      brings(3, 0, 0, [undefined, undefined, undefined]),
      brings(3, 2, 1, [undefined, undefined]),
      ends(3, 4),
    ],
    'AcceptAppendEntriesRequest',
    [
      ...hidingLog([1, 1, 2], 2),
      state('b', { term: 2, commitIndex: 2 }),
      brings(3, 0, 0, [undefined, undefined, undefined]),
      brings(3, 2, 3, [undefined, undefined]),
      ends(3, 4),
    ],
  ],
  'the terms of matching entries after a conflict': [
    [...hidingLog([1, 1, 2], 2), brings(3, 2, 1, [3]), brings(3, 1, 1, [undefined, undefined, undefined]), ends(3, 4)],
    'AcceptAppendEntriesRequest',
    [...hidingLog([1, 1, 2], 2), brings(3, 2, 1, [3]), brings(3, 1, 2, [undefined, undefined, undefined]), ends(3, 4)],
  ],
  'the order of the terms of received entries': [
    [...hidingLog([1, 1], 1), brings(3, 1, 1, [2, 3]), ends(3, 3)],
    'AppendEntries',
    [...hidingLog([1, 1], 1), brings(3, 1, 1, [3, 2])],
  ],
  'received entries without the term before them': [
    [...hidingLog([undefined], 1), brings(2, 1, undefined, [undefined]), ends(2, 2, 1)],
    'AcceptAppendEntriesRequest',
    [...hidingLog([undefined], 1), brings(2, 2, undefined, [undefined]), ends(2, 3)],
  ],
  'entries that a node appends late, before those of the next message': [
    [...hidingLog([], 0), brings(1, 0, 0, [1]), ends(1, 0), brings(1, 1, 1, [1]), ends(1, 2)],
    'AcceptAppendEntriesRequest',
    [...hidingLog([], 0), brings(1, 0, 0, [1]), ends(1, 0), brings(1, 2, 1, [1]), ends(1, 3)],
  ],
  'a snapshot that ends after the commit index': [
    [...hidingLog([1, 1, 1, 1, 1], 1), state('b', { term: 1, commitIndex: 3 }), snapshot(4, 1), ends(3, 4)],
    'AcceptAppendEntriesRequest',
    [...hidingLog([1, 1, 1, 1, 1], 1), state('b', { term: 1, commitIndex: 3 }), snapshot(3, 1), ends(3, 3)],
  ],
  'the applied index after a snapshot whose installation is not recorded': [
    [
      ...hidingLog([1], 1),
      state('b', { term: 1, commitIndex: 1, applied: 1 }),
      snapshot(4, 1),
      state('b', { term: 3, lastIndex: 4, commitIndex: 4, applied: 4 }),
    ],
    'Apply',
    [
      ...hidingLog([1], 1),
      state('b', { term: 1, commitIndex: 1, applied: 1 }),
      snapshot(4, 1),
      state('b', { term: 3, lastIndex: 4, commitIndex: 4, applied: 5 }),
    ],
  ],
  'the last term after a snapshot whose installation is not recorded': [
    [...hidingLog([1], 1), snapshot(4, 2), brings(3, 4, 2, [undefined]), ends(3, 5)],
    'AcceptAppendEntriesRequest',
    [...hidingLog([1], 1), snapshot(4, 2), brings(3, 4, 3, [undefined]), ends(3, 5)],
  ],
  'the log after a snapshot without a term': [
    [...hidingLog([1], 1), snapshot(4), brings(3, 4, 3, [undefined]), ends(3, 5)],
    'AcceptAppendEntriesRequest',
    [...hidingLog([1], 1), snapshot(4), brings(3, 5, 3, [undefined]), ends(3, 6)],
  ],
  'the term of a snapshot after committed entries': [
    [...hidingLog([2], 2), state('b', { term: 2, commitIndex: 1 }), snapshot(4, 2), ends(3, 4)],
    'AcceptAppendEntriesRequest',
    [...hidingLog([2], 2), state('b', { term: 2, commitIndex: 1 }), snapshot(4, 1), ends(3, 4)],
  ],
  'the entries after a snapshot, which stay if the log has its last entry': [
    [
      recorded('starts', 'roles', 'receives', 'commits'),
      begins('b', [1, 1, 1, 1], 1),
      state('b', { term: 1, commitIndex: 0 }),
      snapshot(2, 1),
      state('b', { term: 3, applied: 2 }),
      ends(3, 4),
    ],
    'AcceptAppendEntriesRequest',
    [
      recorded('starts', 'roles', 'receives', 'commits'),
      begins('b', [1, 2, 2, 2], 2),
      state('b', { term: 2, commitIndex: 0 }),
      snapshot(2, 1),
      state('b', { term: 3, applied: 2 }),
      ends(3, 4),
    ],
  ],
  'equal entries in the logs of two nodes': [
    [
      ...silent,
      at('a', 'Append', { from: 1, entries: entries(1, 7) }),
      at('b', 'Append', { from: 1, entries: entries(1, 7) }),
    ],
    'LogMatching',
    [
      ...silent,
      at('a', 'Append', { from: 1, entries: entries(1, 7) }),
      at('b', 'Append', { from: 1, entries: entries(1, 8) }),
    ],
  ],
  'the order of the terms of a recovered log': [
    [...silent, begins('b', [1, 2], 2), ends(2, 2, 2)],
    'AcceptAppendEntriesRequest',
    [...silent, begins('b', [2, 1], 2)],
  ],
  'the order of the terms after a snapshot': [
    [...silent, at('b', 'InstallSnapshot', { index: 3, term: 2, log: ofTerms([2]) }), ends(2, 4, 2)],
    'AcceptAppendEntriesRequest',
    [...silent, at('b', 'InstallSnapshot', { index: 3, term: 2, log: ofTerms([1]) }), ends(2, 4)],
  ],
  'a gap in a log': [
    [...silent, state('b', { term: 1, role: 'leader' }), puts('b', 1, [1])],
    'ClientRequest',
    [...silent, state('b', { term: 1, role: 'leader' }), puts('b', 5, [1])],
  ],
  'entries of a node that may lead a later term, if roles are not recorded': [
    [...unsent, puts('b', 1, [2])],
    'AcceptAppendEntriesRequest',
    [...unsent, puts('b', 1, [1])],
  ],
  'the terms of entries that replace others': [
    [...silent, puts('b', 1, [1, 1]), puts('b', 2, [3, 3]), puts('b', 3, [4]), ends(4, 3, 4)],
    'AcceptAppendEntriesRequest',
    [...silent, puts('b', 1, [1, 1]), puts('b', 2, [3, 3]), puts('b', 3, [4]), ends(4, 3, 1)],
  ],
  'a change of the log without its entries': [
    [...silent, at('b', 'Append', { from: 1 }), ends(1, 9)],
    'AcceptAppendEntriesRequest',
    [...silent, puts('b', 1, [1]), ends(1, 9)],
  ],
  'entries that are appended again, which must not remove later ones': [
    [...recordingLog([1, 1], 1), brings(1, 1, 1, [1]), puts('b', 2, [1])],
    'AcceptAppendEntriesRequest',
    [...recordingLog([1, 1, 1], 1), brings(1, 1, 1, [1]), puts('b', 2, [1])],
  ],
  'a follower that drops conflicting entries after a message that does not match': [
    [...recordingLog([1, 1, 2], 3), brings(3, 2, 3, [3]), puts('b', 2, [])],
    'AcceptAppendEntriesRequest',
    [...recordingLog([1, 1, 2], 3), brings(3, 2, 3, [3]), puts('b', 2, [3])],
  ],
  "the term of a leader's new entries": [
    [...silent, state('b', { term: 2, role: 'leader' }), puts('b', 1, [undefined]), ends(2, 1, 2)],
    'AcceptAppendEntriesRequest',
    [...silent, state('b', { term: 2, role: 'leader' }), puts('b', 1, [undefined]), ends(2, 1, 1)],
  ],
  "the term of a leader's new entries, if its own term is recorded later": [
    [...campaigned, at('b', 'BecomeLeader'), puts('b', 1, [undefined]), ends(4, 1, 4)],
    'AcceptAppendEntriesRequest',
    [...campaigned, at('b', 'BecomeLeader'), puts('b', 1, [undefined]), ends(4, 1, 5)],
  ],
  'the length of a log whose changes are recorded': [
    [...silent, state('b', { term: 2, role: 'leader' }), puts('b', 1, [2]), ends(2, 1)],
    'ClientRequest',
    [...silent, state('b', { term: 2, role: 'leader' }), puts('b', 1, [2]), ends(2, 2)],
  ],
  'the terms in a log whose changes were not recorded': [
    [
      ...hidingLog([1], 1),
      receive('b', 'a', 'AppendEntries', { term: 1 }),
      at('b', 'BecomeCandidate', { term: 2 }),
      at('b', 'BecomeLeader', { term: 2 }),
      ends(2, 3, 1),
    ],
    'AcceptAppendEntriesRequest',
    [
      ...hidingLog([1], 1),
      receive('b', 'a', 'AppendEntries', { term: 1 }),
      at('b', 'BecomeCandidate', { term: 2 }),
      at('b', 'BecomeLeader', { term: 2 }),
      ends(2, 3, 3),
    ],
  ],
  'entries that a node appends late': [
    [...hidingLog([], 0), brings(1, 0, 0, [1]), ends(1, 0), ends(1, 1)],
    'AcceptAppendEntriesRequest',
    [...hidingLog([], 0), brings(1, 0, 0, [1]), ends(1, 0), ends(1, 2)],
  ],
  'the last term and the last index of a log': [
    [...unknown, state('b', { term: 2, lastTerm: 2 }), ...leadsAfter(1)],
    'AppendEntries',
    [...unknown, ends(2, 1, 2), ...leadsAfter(1)],
  ],
  'a commit index that a leader learnt as a follower': [
    [...silent, puts('b', 1, [1, 1]), ...[1, 1].map((index) => leadsWith(2, index))],
    'AdvanceCommitIndex',
    [...silent, puts('b', 1, [1, 1]), ...[1, 2].map((index) => leadsWith(2, index))],
  ],
  'a recovered commit index': [
    [...hidingLog([1], 1), brings(1, 0, 0, [1]), state('b', { term: 1, commitIndex: 1 })],
    'FollowerCommit',
    [
      ...hidingLog([1], 1),
      state('b', { term: 1, commitIndex: 0 }),
      brings(1, 0, 0, [1]),
      state('b', { term: 1, commitIndex: 1 }),
    ],
  ],
  "a follower's commit if no received entries are recorded": [
    [
      recorded('starts', 'receives', 'appends'),
      ...starts,
      receive('b', 'a', 'RequestVote', { term: 1 }),
      puts('b', 1, [1]),
      at('b', 'AdvanceCommit', { commitIndex: 1, leader: false }),
    ],
    'FollowerCommit',
    [
      recorded('starts', 'receives', 'appends'),
      ...starts,
      brings(1, 0, 0, [1]),
      puts('b', 1, [1]),
      at('b', 'AdvanceCommit', { commitIndex: 1, leader: false }),
    ],
  ],
  'an entry that a follower commits in a later term': [
    [
      ...committed,
      puts('b', 1, [1]),
      state('b', { term: 2 }),
      at('b', 'AdvanceCommit', { commitIndex: 1, leader: false }),
    ],
    'StateMachineSafety',
    [...committed, puts('b', 1, [undefined]), at('b', 'AdvanceCommit', { term: 2, commitIndex: 1, leader: true })],
  ],
  'a log that must have the committed entries': [
    [...opened, state('b', { term: 1, commitIndex: 3 }), ends(1, 4)],
    'AcceptAppendEntriesRequest',
    [...opened, state('b', { term: 1, commitIndex: 3 }), ends(1, 2)],
  ],
  "a leader's own copy, which counts once it is durable": [
    [
      ...counted,
      at('a', 'Durable', { lastIndex: 1 }),
      at('a', 'AdvanceCommit', { term: 1, commitIndex: 1, leader: true }),
    ],
    'AdvanceCommitIndex',
    [...counted, at('a', 'AdvanceCommit', { term: 1, commitIndex: 1, leader: true })],
  ],
  'the applied index if the commit index may have advanced without a record': [
    [...hidingLog([1, 1], 1), state('b', { term: 1, commitIndex: 1 }), state('b', { term: 1, applied: 2 })],
    'Apply',
    [...hidingLog([1, 1], 1), state('b', { term: 1, commitIndex: 1, applied: 2 })],
  ],
  'applied entries if the commit index may have advanced without a record': [
    [
      ...hidingLog([1, 1], 1),
      state('b', { term: 1, commitIndex: 1, applied: 1 }),
      at('b', 'Apply', { from: 2, entries: [{}] }),
    ],
    'Apply',
    [
      recorded('starts', 'roles', 'receives', 'commits'),
      begins('b', [1, 1], 1),
      state('b', { term: 1, commitIndex: 1, applied: 1 }),
      at('b', 'Apply', { from: 2, entries: [{}] }),
    ],
  ],
  'a commit index that must reach the applied entries': [
    [...hidingLog([1, 1], 1), state('b', { term: 1, applied: 2 }), state('b', { term: 1, commitIndex: 2 })],
    'CommitMonotonic',
    [...hidingLog([1, 1], 1), state('b', { term: 1, applied: 2 }), state('b', { term: 1, commitIndex: 1 })],
  ],
  'applied entries, which must equal the sent ones': [
    [recorded('starts'), ...starts, receive('b', 'a', 'AppendEntries', first), applies('b', 1, entries(1, 7))],
    'LogMatching',
    [recorded('starts'), ...starts, receive('b', 'a', 'AppendEntries', first), applies('b', 1, entries(1, 8))],
  ],
  'the terms of applied entries': [
    [recorded('starts'), ...starts, applies('a', 1, ofTerms([1, 2])), applies('b', 2, ofTerms([2]))],
    'StateMachineSafety',
    [recorded('starts'), ...starts, applies('a', 1, ofTerms([1, 2])), applies('b', 2, ofTerms([3]))],
  ],
  'applied entries without terms': [
    [
      recorded('starts'),
      ...starts,
      applies('a', 1, [{}]),
      applies('b', 1, ofTerms([1])),
      at('c', 'Apply', { from: 1 }),
    ],
    'StateMachineSafety',
    [
      recorded('starts'),
      ...starts,
      applies('a', 1, [{}]),
      applies('b', 1, ofTerms([1])),
      applies('c', 1, ofTerms([2])),
    ],
  ],
};

describe('raftPartial and the logs of nodes', () => {
  it.for(Object.entries(TAKEN))('checks %s', ([, pair]) => expectPair(pair));
});
