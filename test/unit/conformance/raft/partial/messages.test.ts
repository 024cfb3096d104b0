import { describe, it } from 'vitest';
import {
  at,
  begins,
  brings,
  ends,
  entries,
  expectPair,
  hidingLog,
  ofTerms,
  type Pair,
  passed,
  puts,
  receive,
  recorded,
  recordingLog,
  replicated,
  send,
  starts,
  state,
  type Terms,
} from './partial-steps.js';

/** b receives a message from a. */
const hears = (type: string, message: object) => receive('b', 'a', type, message);
const acks = (matchIndex: number) => send('b', 'a', 'AppendEntriesResponse', { term: 1, success: true, matchIndex });
const commits = (commitIndex: number) => at('b', 'AdvanceCommit', { commitIndex, leader: false });
const installs = (index: number) => at('b', 'InstallSnapshot', { index, term: 1, log: [] });

/** b leads term 3. Changes of its log are not recorded. */
const leading = (terms: Terms) => [
  ...hidingLog(terms, 2),
  at('b', 'BecomeCandidate', { term: 3 }),
  at('b', 'BecomeLeader', { term: 3 }),
];
const sends = (prevLogIndex: number, prevLogTerm: number, terms: Terms, leaderCommit = 0) =>
  send('b', 'a', 'AppendEntries', { term: 3, prevLogIndex, prevLogTerm, entries: ofTerms(terms), leaderCommit });
const counted = (...acknowledged: Terms) => [
  recorded('starts', 'roles', 'appends', 'commits', 'receives'),
  ...starts,
  at('b', 'BecomeCandidate', { term: 1 }),
  at('b', 'BecomeLeader', { term: 1 }),
  puts('b', 1, [1, 1]),
  ...acknowledged.map((matchIndex) => hears('AppendEntriesResponse', { term: 1, success: true, matchIndex })),
  at('b', 'AdvanceCommit', { commitIndex: 2, leader: true }),
];
/** b receives a heartbeat that matches its log. */
const matched = [...recordingLog([1], 1), brings(1, 1, 1, [])];
const laterTerm = [...replicated, ...passed('c', 'b', 'RequestVote', { term: 2 }), at('b', 'UpdateTerm', { term: 2 })];
const quiet = [recorded('starts'), ...starts];
const elected = (type: string, message: object) => [
  recorded('starts', 'roles', 'receives'),
  ...starts,
  at('b', 'BecomeCandidate', { term: 1 }),
  hears('RequestVoteResponse', { term: 0, granted: false }),
  hears(type, { term: 1, ...message }),
  at('b', 'BecomeLeader', { term: 1 }),
];

/** A leader's message without some of its fields. */
const sendsLess = (message: object) => send('b', 'a', 'AppendEntries', { term: 3, ...message });
/** b leads term 3. Changes of its log are recorded. */
const appending = [
  ...recordingLog([1], 2),
  at('b', 'BecomeCandidate', { term: 3 }),
  at('b', 'BecomeLeader', { term: 3 }),
];
/** b has appended two entries without terms, and then records the last term. */
const taken = [...hidingLog([1], 1), brings(3, 1, 1, [undefined, undefined]), ends(3, 3, 2)];
const votersOf = (...voters: readonly string[]) => [
  recorded('starts', 'receives'),
  ...starts,
  state('a', { voters: [voters] }),
];
/** b appends two entries as leader of term 1. Only its message shows that it leads. */
const sent = [
  recorded('starts', 'appends'),
  begins('b', [], 0),
  send('b', 'a', 'AppendEntries', { term: 1 }),
  puts('b', 1, [1, 1]),
];
const sendsIt = send('b', 'a', 'AppendEntries', { term: 1, prevLogIndex: 1, prevLogTerm: 1, entries: [{ term: 1 }] });
const gets = receive('a', 'b', 'RequestVoteResponse', { term: 1, granted: true });
const leads = send('a', 'b', 'AppendEntries', { term: 1 });
/** b leads term 3. Its commit index was not recorded, neither at its start nor later. */
const recovered = [
  recorded('starts', 'roles', 'commits'),
  begins('b', [1, 1], 2),
  at('b', 'BecomeCandidate', { term: 3 }),
  at('b', 'BecomeLeader', { term: 3 }),
];
const applies = (count: number) => at('b', 'Apply', { from: 1, entries: ofTerms(Array(count).fill(undefined)) });

const PAIRS: Readonly<Record<string, Pair>> = {
  'received entries, which count only once the node records them': [
    [...recordingLog([], 0), brings(1, 0, 0, [1]), puts('b', 1, [1]), ends(1, 1)],
    'AcceptAppendEntriesRequest',
    [...recordingLog([], 0), brings(1, 0, 0, [1]), ends(1, 1)],
  ],
  'a received snapshot, which counts only once the node records its installation': [
    [...recordingLog([], 0), hears('InstallSnapshot', { term: 1, lastIncludedIndex: 5 }), installs(5), ends(1, 5)],
    'AcceptAppendEntriesRequest',
    [...recordingLog([], 0), hears('InstallSnapshot', { term: 1, lastIncludedIndex: 5 }), ends(1, 5)],
  ],
  'a log that a node cuts at the end of a snapshot': [
    [
      ...recordingLog([1, 1, 1, 1], 1),
      brings(1, 0, 0, []),
      hears('InstallSnapshot', { term: 1, lastIncludedIndex: 3 }),
      hears('InstallSnapshot', { term: 1, lastIncludedIndex: 2 }),
      puts('b', 4, []),
    ],
    'AcceptAppendEntriesRequest',
    [
      ...recordingLog([1, 1, 1, 1], 1),
      brings(1, 0, 0, []),
      hears('InstallSnapshot', { term: 1, lastIncludedIndex: 2 }),
      hears('InstallSnapshot', { term: 1, lastIncludedIndex: 2 }),
      puts('b', 4, []),
    ],
  ],
  'the commit index after a snapshot without its last index': [
    [
      ...recordingLog([1, 1], 1),
      state('b', { term: 1, commitIndex: 0 }),
      brings(1, 0, 0, []),
      hears('InstallSnapshot', { term: 1 }),
      commits(2),
    ],
    'FollowerCommit',
    [
      ...recordingLog([1, 1], 1),
      state('b', { term: 1, commitIndex: 0 }),
      brings(1, 0, 0, []),
      hears('InstallSnapshot', { term: 1, lastIncludedIndex: 1 }),
      commits(2),
    ],
  ],
  'received entries without their number': [
    [...recordingLog([], 0), hears('AppendEntries', { term: 1, prevLogIndex: 0 }), puts('b', 1, [1])],
    'AcceptAppendEntriesRequest',
    [...recordingLog([], 0), hears('AppendEntries', { term: 1, prevLogIndex: 0, entries: [] }), puts('b', 1, [1])],
  ],
  'entries up to the end of the longest message': [
    [...recordingLog([], 0), brings(1, 0, 0, [1, 1]), brings(1, 0, 0, [1]), puts('b', 1, [1, 1])],
    'AcceptAppendEntriesRequest',
    [...recordingLog([], 0), brings(1, 0, 0, [1, 1]), brings(1, 0, 0, [1]), puts('b', 1, [1, 1, 1])],
  ],
  'an acknowledgement of a heartbeat without an index': [
    [
      ...recordingLog([1], 1),
      state('b', { term: 1, commitIndex: 0 }),
      hears('AppendEntries', { term: 1, entries: [], leaderCommit: 0 }),
      acks(1),
    ],
    'AcceptAppendEntriesRequest',
    [
      ...recordingLog([1], 1),
      state('b', { term: 1, commitIndex: 0 }),
      hears('AppendEntries', { term: 1, prevLogIndex: 0, entries: [], leaderCommit: 0 }),
      acks(1),
    ],
  ],
  'the commit index after a message without one': [
    [...recordingLog([], 0), hears('AppendEntries', { term: 1 }), puts('b', 1, [1]), commits(1)],
    'FollowerCommit',
    [...recordingLog([], 0), hears('AppendEntries', { term: 1, leaderCommit: 0 }), puts('b', 1, [1]), commits(1)],
  ],
  'the votes of a leader, without vote requests': [
    elected('RequestVoteResponse', { granted: true }),
    'BecomeLeader',
    elected('RequestVote', { lastLogIndex: 0, lastLogTerm: 0 }),
  ],
  'a vote response that may or may not grant the vote': [
    [
      ...quiet,
      receive('b', 'c', 'RequestVoteResponse', { term: 1 }),
      receive('a', 'c', 'RequestVoteResponse', { term: 1 }),
      receive('a', 'b', 'AppendEntries', { term: 1 }),
    ],
    'VoteOnce',
    [
      ...quiet,
      receive('b', 'c', 'RequestVoteResponse', { term: 1, granted: true }),
      receive('a', 'c', 'RequestVoteResponse', { term: 1, granted: true }),
      receive('a', 'b', 'AppendEntries', { term: 1 }),
    ],
  ],
  'the highest of several acknowledgements': [counted(2, 1), 'AdvanceCommitIndex', counted(1, 1)],
  'sent entries, which the log of the leader must have': [
    [...leading([]), sends(0, 0, [3, 3]), ends(3, 2)],
    'ClientRequest',
    [...leading([]), sends(0, 0, [3, 3]), ends(3, 1)],
  ],
  'the term before sent entries': [
    [...leading([undefined, undefined]), sends(1, 1, []), sends(1, 1, [])],
    'AppendEntries',
    [...leading([undefined, undefined]), sends(1, 1, []), sends(1, 2, [])],
  ],
  'the terms of sent entries': [
    [...leading([undefined, undefined]), sends(0, 0, [1, 2]), sends(1, 1, []), sends(2, 2, [])],
    'AppendEntries',
    [...leading([undefined, undefined]), sends(0, 0, [1, 2]), sends(1, 1, []), sends(2, 1, [])],
  ],
  'the term of each sent entry': [
    [...leading([undefined, undefined]), sends(0, 0, [1, 2]), sends(1, 1, [2])],
    'AppendEntries',
    [...leading([undefined, undefined]), sends(0, 0, [1, 2]), sends(1, 2, [2])],
  ],
  'a sent commit index, which the leader must have reached': [
    [...leading([1, 1]), sends(0, 0, [], 2), state('b', { term: 3, commitIndex: 2 })],
    'CommitMonotonic',
    [...leading([1, 1]), sends(0, 0, [], 2), state('b', { term: 3, commitIndex: 1 })],
  ],
  'sent entries that leave after the end of the leadership': [
    [
      ...quiet,
      send('a', 'b', 'AppendEntries', { term: 1 }),
      state('a', { term: 2 }),
      send('a', 'c', 'AppendEntries', { term: 1 }),
    ],
    'TermMonotonic',
    [...quiet, state('a', { term: 2 }), send('a', 'c', 'AppendEntries', { term: 1 })],
  ],
  'a vote request, which shows the term of its sender': [
    [
      ...quiet,
      send('b', 'a', 'RequestVote', { term: 3 }),
      state('b', { term: 3 }),
      receive('a', 'c', 'AppendEntries', { term: 1 }),
    ],
    'TermMonotonic',
    [
      ...quiet,
      send('b', 'a', 'RequestVote', { term: 3 }),
      state('b', { term: 2 }),
      receive('a', 'c', 'AppendEntries', { term: 1 }),
    ],
  ],
  'a vote request of a term from before the trace': [
    [recorded('starts', 'roles'), state('b', { term: 2 }), send('b', 'a', 'RequestVote', { term: 1 })],
    'RequestVote',
    [recorded('starts', 'roles'), begins('b', [], 2), send('b', 'a', 'RequestVote', { term: 1 })],
  ],
  'an answer that leaves in a later term': [
    [...laterTerm, send('b', 'a', 'AppendEntriesResponse', { term: 1, success: false })],
    'UpdateTerm',
    [...laterTerm, send('b', 'a', 'AppendEntriesResponse', { term: 4, success: false })],
  ],
  'a response that may or may not reject': [
    [...matched, send('b', 'a', 'AppendEntriesResponse', { term: 1 })],
    'RejectAppendEntriesRequest',
    [...matched, send('b', 'a', 'AppendEntriesResponse', { term: 1, success: false })],
  ],
  'a response that may or may not accept': [
    [...matched, send('b', 'a', 'AppendEntriesResponse', { term: 1, matchIndex: 5 })],
    'AcceptAppendEntriesRequest',
    [...matched, send('b', 'a', 'AppendEntriesResponse', { term: 1, matchIndex: 5, success: true })],
  ],
  'an acknowledgement without an index, which may be of any': [counted(undefined, 1), 'AdvanceCommitIndex', counted(1)],
  'a leader that is known only from its first message': [
    [
      recorded('starts', 'receives'),
      ...starts,
      receive('a', 'b', 'RequestVoteResponse', { term: 1, granted: true }),
      send('a', 'b', 'AppendEntries', { term: 1 }),
    ],
    'BecomeLeader',
    [
      recorded('starts', 'receives'),
      ...starts,
      receive('a', 'b', 'RequestVoteResponse', { term: 1, granted: true }),
      send('a', 'b', 'AppendEntries', { term: 2 }),
    ],
  ],
  'received entries that the log already has': [
    [...taken, brings(3, 3, 2, [undefined]), ends(3, 4)],
    'AcceptAppendEntriesRequest',
    [...taken, brings(3, 3, 3, [undefined]), ends(3, 4)],
  ],
  'entries that a node appended before a heartbeat': [
    [...hidingLog([], 0), brings(1, 0, 0, [1]), hears('AppendEntries', { term: 1, entries: [] }), ends(1, 1)],
    'AcceptAppendEntriesRequest',
    [...hidingLog([], 0), brings(1, 0, 0, [1]), hears('AppendEntries', { term: 1, entries: [] }), ends(1, 2)],
  ],
  'the voters at the time of the election': [
    [...votersOf('a', 'b', 'c'), gets, leads, state('a', { term: 1, voters: [['a', 'c']] }), leads],
    'BecomeLeader',
    [...votersOf('a', 'c'), gets, leads],
  ],
  'sent entries without an index': [
    [...appending, ...[3, 3, 1].map((term, digest) => sendsLess({ entries: entries(term, digest) }))],
    'LogMatching',
    [
      ...appending,
      puts('b', 2, [3]),
      ...[7, 8].map((digest) => sendsLess({ prevLogIndex: 1, entries: entries(3, digest) })),
    ],
  ],
  'a sent message without any fields of the log': [
    [...leading([]), sendsLess({}), ends(3, 0)],
    'ClientRequest',
    [...leading([1]), sendsLess({}), ends(3, 0)],
  ],
  'the index of sent entries without their number': [
    [...appending, sendsLess({ prevLogIndex: 1, prevLogTerm: 1 })],
    'AppendEntries',
    [...appending, sendsLess({ prevLogIndex: 2 })],
  ],
  'the number of sent entries without terms': [
    [...leading([]), sends(0, 0, [undefined, undefined]), ends(3, 2)],
    'ClientRequest',
    [...leading([]), sends(0, 0, [undefined, undefined]), ends(3, 1)],
  ],
  'the log after a sent message without terms': [
    [...leading([1, undefined]), sends(1, 1, [undefined]), sends(2, 1, []), sends(2, 1, [])],
    'AppendEntries',
    [...leading([1, undefined]), sends(1, 1, [undefined]), sends(2, 1, []), sends(2, 2, [])],
  ],
  'the terms of sent entries without the term before them': [
    [...leading([1, 1]), sendsLess({ prevLogIndex: 1, entries: [{ term: 1 }] })],
    'AppendEntries',
    [...leading([1, 1]), sendsLess({ prevLogIndex: 1, entries: [{ term: 2 }] })],
  ],
  "a leader's commit index after it has sent a lower one": [
    [...leading([1, 1]), state('b', { term: 3, commitIndex: 2 }), sends(0, 0, [], 1), commits(2)],
    'CommitMonotonic',
    [...leading([1, 1]), state('b', { term: 3, commitIndex: 2 }), sends(0, 0, [], 1), commits(1)],
  ],
  "a leader's commit index after it has sent a message without one": [
    [...leading([1, 1]), state('b', { term: 3, commitIndex: 2 }), sendsLess({}), commits(2)],
    'CommitMonotonic',
    [...leading([1, 1]), state('b', { term: 3, commitIndex: 2 }), sendsLess({}), commits(1)],
  ],
  'a recovered commit index that a leader sends': [
    [...recovered, sends(0, 0, [], 1), applies(2)],
    'Apply',
    [...recovered, sends(0, 0, [], 1), applies(3)],
  ],
  'sent entries that may leave after the end of the leadership': [
    [...sent, state('b', { commitIndex: 0 }), puts('b', 1, [2]), sendsIt],
    'AppendEntries',
    [...sent.slice(0, -1), state('b', { term: 1, commitIndex: 0 }), puts('b', 1, [1]), sendsIt],
  ],
};

describe('raftPartial and messages', () => {
  it.for(Object.entries(PAIRS))('checks %s', ([, pair]) => expectPair(pair));
});
