import { describe, it } from 'vitest';
import {
  at,
  begins,
  brings,
  ends,
  expectPair,
  hidingLog,
  type Pair,
  puts,
  receive,
  recorded,
  recordingLog,
  send,
  silent,
  starts,
  state,
  type Terms,
} from './partial-steps.js';

const hears = (message: object) => receive('b', 'a', 'AppendEntries', message);
const acks = (matchIndex: number) => send('b', 'a', 'AppendEntriesResponse', { term: 1, success: true, matchIndex });
const commits = (node: string, commitIndex: number, leader: boolean) =>
  at(node, 'AdvanceCommit', { commitIndex, leader });
const applies = (node: string, from: number, ...entries: readonly object[]) => at(node, 'Apply', { from, entries });
const elected = (term: number) => [at('b', 'BecomeCandidate', { term }), at('b', 'BecomeLeader', { term })];
/** b leads term 3 and records changes of its log. */
const leading = (terms: Terms) => [recorded('starts', 'roles', 'appends'), begins('b', terms, 1), ...elected(3)];
const sends = (prevLogIndex: number, prevLogTerm: number, entries: readonly object[] = []) =>
  send('b', 'a', 'AppendEntries', { term: 3, prevLogIndex, prevLogTerm, entries });
/** b receives an entry and has not appended it when it records the end of its log. */
const waiting = [...hidingLog([], 1), brings(1, 0, 0, [1]), ends(1, 0)];
const replacing = [...hidingLog([1, 1], 1), brings(2, 0, 0, [2, 2])];
const open = state('b', { term: 1, lastIndex: 0, commitIndex: 0 });
const isLeader = (node: string, term: number) => state(node, { term, role: 'leader' });
/** b leads term 3 with a log of three entries, and receives its own message. */
const itself = [
  ...hidingLog([1, 1, 1], 1),
  ...elected(3),
  receive('b', 'b', 'AppendEntries', { term: 3, prevLogIndex: 0, prevLogTerm: 0, entries: [{}] }),
];
const extended = [
  ...hidingLog([1, undefined], 1),
  brings(2, 2, undefined, [undefined]),
  ends(2, 3),
  brings(3, 2, 1, [undefined, undefined]),
  ends(3, 4),
];
const applying = [recorded('starts'), ...starts];
const applied = (commitIndex: number) => state('b', { term: 1, commitIndex, applied: 1 });

const PAIRS: Readonly<Record<string, Pair>> = {
  'entries that replace the same number of others with a delay': [
    [...replacing, ends(2, 2, 1), ends(2, 2, 2)],
    'AcceptAppendEntriesRequest',
    [...replacing, ends(2, 2, 2), ends(2, 2, 1)],
  ],
  'the last term after entries were replaced': [
    [...replacing, ...[1, 2].map((lastTerm) => state('b', { term: 2, lastTerm }))],
    'AcceptAppendEntriesRequest',
    [...replacing, ...[2, 1].map((lastTerm) => state('b', { term: 2, lastTerm }))],
  ],
  'an acknowledgement of entries that were appended without a record': [
    [...waiting, acks(1)],
    'AcceptAppendEntriesRequest',
    [...waiting, acks(2)],
  ],
  'a vote request with entries that were appended without a record': [
    [
      ...waiting,
      at('b', 'BecomeCandidate', { term: 2 }),
      send('b', 'a', 'RequestVote', { term: 2, lastLogIndex: 1, lastLogTerm: 1 }),
    ],
    'RequestVote',
    [
      ...waiting,
      at('b', 'BecomeCandidate', { term: 2 }),
      send('b', 'a', 'RequestVote', { term: 2, lastLogIndex: 2, lastLogTerm: 1 }),
    ],
  ],
  'a commit index that covers entries that were appended without a record': [
    [
      ...hidingLog([], 1),
      hears({ term: 1, prevLogIndex: 0, prevLogTerm: 0, entries: [{ term: 1 }], leaderCommit: 1 }),
      open,
      state('b', { term: 1, commitIndex: 1 }),
    ],
    'FollowerCommit',
    [
      ...hidingLog([], 1),
      hears({ term: 1, prevLogIndex: 0, prevLogTerm: 0, entries: [{ term: 1 }], leaderCommit: 0 }),
      open,
      state('b', { term: 1, commitIndex: 1 }),
    ],
  ],
  'received entries without an index': [
    [...hidingLog([1], 1), hears({ term: 1, entries: [{}] }), ends(1, 5)],
    'AcceptAppendEntriesRequest',
    [...hidingLog([1], 1), hears({ term: 1, prevLogIndex: 1, entries: [{}] }), ends(1, 5)],
  ],
  'received entries without their number': [
    [...hidingLog([1], 1), hears({ term: 1, prevLogIndex: 1 }), ends(1, 5)],
    'AcceptAppendEntriesRequest',
    [...hidingLog([1], 1), hears({ term: 1, prevLogIndex: 1, entries: [] }), ends(1, 5)],
  ],
  "a leader's message to itself": [[...itself, ends(3, 3)], 'ClientRequest', [...itself, ends(3, 1)]],
  'applied entries after a snapshot whose installation is not recorded': [
    [
      ...hidingLog([1], 1),
      applied(1),
      receive('b', 'a', 'InstallSnapshot', { term: 1, lastIncludedIndex: 4 }),
      applies('b', 5, {}),
    ],
    'Apply',
    [
      ...hidingLog([1], 1),
      applied(1),
      receive('b', 'a', 'InstallSnapshot', { term: 1, lastIncludedIndex: 4 }),
      applies('b', 6, {}),
    ],
  ],
  'a commit index after the applied index': [
    [...hidingLog([1, 1], 1), applied(2), brings(1, 2, 1, [1]), state('b', { term: 1, commitIndex: 2 })],
    'FollowerCommit',
    [...hidingLog([1, 1], 1), applied(2), brings(1, 2, 1, [1]), state('b', { term: 1, commitIndex: 3 })],
  ],
  'the order of the terms of appended entries': [
    [...silent, state('b', { term: 3, role: 'follower' }), puts('b', 1, [1, undefined, 2])],
    'AcceptAppendEntriesRequest',
    [...silent, state('b', { term: 3, role: 'follower' }), puts('b', 1, [2, undefined, 1])],
  ],
  'the term of an appended entry after an earlier one': [
    [...silent, state('b', { term: 3, role: 'follower' }), puts('b', 1, [2]), puts('b', 2, [2])],
    'AcceptAppendEntriesRequest',
    [...silent, state('b', { term: 3, role: 'follower' }), puts('b', 1, [2]), puts('b', 2, [1])],
  ],
  "the terms of a leader's entries, if its own term is unknown": [
    [...leading([1]).slice(0, 2), at('b', 'BecomeCandidate'), at('b', 'BecomeLeader'), puts('b', 2, [4, 4])],
    'ClientRequest',
    [...leading([1]).slice(0, 2), at('b', 'BecomeCandidate'), at('b', 'BecomeLeader'), puts('b', 2, [5, 4])],
  ],
  "a leader's log after it has appended nothing": [
    [...leading([undefined]), puts('b', 2, []), sends(1, 1)],
    'AppendEntries',
    [...leading([undefined]), puts('b', 2, [undefined]), sends(1, 1), sends(2, 1)],
  ],
  'a matching message without the number of its entries': [
    [...recordingLog([1], 1), hears({ term: 1, prevLogIndex: 1, prevLogTerm: 1 }), puts('b', 2, [1])],
    'AcceptAppendEntriesRequest',
    [...recordingLog([1], 1), hears({ term: 1, prevLogIndex: 2, prevLogTerm: 1 }), puts('b', 2, [1])],
  ],
  'a message without an index, after one that does not match': [
    [
      ...recordingLog([], 0),
      brings(1, 3, 1, [1]),
      hears({ term: 1, prevLogTerm: 1, entries: [{}] }),
      puts('b', 1, [1]),
    ],
    'AcceptAppendEntriesRequest',
    [...recordingLog([], 0), brings(1, 3, 1, [1]), brings(1, 1, 1, [1]), puts('b', 1, [1])],
  ],
  'entries of a message that 64 other messages followed': [
    [...recordingLog([], 0), brings(1, 0, 0, [1]), ...Array(64).fill(brings(1, 5, 1, [1])), puts('b', 1, [1])],
    'AcceptAppendEntriesRequest',
    [...recordingLog([], 0), ...Array(64).fill(brings(1, 5, 1, [1])), puts('b', 1, [1])],
  ],
  'an index that a leader may have committed twice': [
    [
      recorded('commits'),
      isLeader('b', 1),
      commits('b', 1, true),
      at('b', 'InitState'),
      isLeader('b', 1),
      commits('b', 1, true),
    ],
    'StateMachineSafety',
    [
      recorded('commits'),
      isLeader('b', 1),
      { ...commits('b', 1, true), term: 1 },
      { ...commits('a', 1, true), term: 2 },
    ],
  ],
  'the terms of applied entries that another node recorded without terms': [
    [
      ...applying,
      applies('a', 1, { digest: 7 }),
      applies('b', 1, { term: 1 }),
      applies('c', 1, { term: 1, digest: 7 }),
    ],
    'StateMachineSafety',
    [
      ...applying,
      applies('a', 1, { digest: 7 }),
      applies('b', 1, { term: 1 }),
      applies('c', 1, { term: 2, digest: 7 }),
    ],
  ],
  'the digests of applied entries that another node recorded without digests': [
    [...applying, applies('a', 1, { term: 1 }), applies('b', 1, { digest: 7 }), applies('c', 1, { digest: 7 })],
    'StateMachineSafety',
    [...applying, applies('a', 1, { term: 1 }), applies('b', 1, { digest: 7 }), applies('c', 1, { digest: 8 })],
  ],
  'the term of an entry that a later message shows': [
    [...extended, brings(3, 2, 1, [undefined, undefined, undefined]), ends(3, 5)],
    'AcceptAppendEntriesRequest',
    [...extended, brings(3, 2, 2, [undefined, undefined, undefined]), ends(3, 5)],
  ],
};

describe('raftPartial and log changes that are not recorded', () => {
  it.for(Object.entries(PAIRS))('checks %s', ([, pair]) => expectPair(pair));
});
