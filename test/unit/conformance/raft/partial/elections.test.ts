import { describe, it } from 'vitest';
import {
  at,
  begins,
  brings,
  election,
  expectPair,
  type Pair,
  passed,
  puts,
  receive,
  recorded,
  replicated,
  roles,
  send,
  silent,
  starts,
  state,
  type Terms,
} from './partial-steps.js';

const campaigns = (node: string, term: number) => at(node, 'BecomeCandidate', { term });
const wins = (node: string, term: number) => [campaigns(node, term), at(node, 'BecomeLeader', { term })];
const toldOf = (term: number) => [
  ...replicated,
  ...passed('c', 'b', 'RequestVote', { term, lastLogIndex: 0, lastLogTerm: 0 }),
  at('b', 'UpdateTerm', { term }),
];
/** c gets the vote of b, which has three entries of term 1. */
const asked = (lastLogIndex: number) => [
  recorded('starts', 'roles', 'appends', 'receives'),
  begins('b', [1, 1, 1], 1),
  receive('b', 'c', 'RequestVote', { term: 2, lastLogTerm: 1, lastLogIndex }),
  at('b', 'UpdateTerm', { term: 2 }),
  at('b', 'Vote', { term: 2, candidate: 'c' }),
];
const won = (...voters: readonly string[]) => [...election.slice(0, -1), at('a', 'BecomeLeader', { term: 1, voters })];
const votes = (...receivers: readonly string[]) => [
  ...replicated,
  ...receivers.map((receiver) => receive(receiver, 'c', 'RequestVoteResponse', { term: 7, granted: true })),
];

const logs = [
  recorded('starts', 'appends', 'receives'),
  ...starts,
  receive('c', 'b', 'AppendEntries', { term: 2, entries: [] }),
];
const commits = (node: string, commitIndex: number, leader: boolean) =>
  at(node, 'AdvanceCommit', { commitIndex, leader });
/** a commits two entries in term 1. */
const longest = [recorded('starts', 'roles', 'receives'), ...starts, ...wins('a', 1), commits('a', 2, true)];
const heard = [recorded('starts', 'roles', 'receives'), ...starts];

const lengths = [recorded('starts', 'roles', 'appends'), ...starts];
/** b enters a term and asks for votes before it records its vote for itself. */
const voting = [
  recorded('starts', 'sends'),
  ...starts,
  state('b', { term: 1, votedFor: null }),
  send('b', 'a', 'RequestVote', { term: 1 }),
];
/** a leads and commits an entry that differs from b's. */
const unstarted = [
  recorded('appends', 'commits'),
  state('a', { term: 2, role: 'leader' }),
  puts('a', 1, [2]),
  commits('a', 1, true),
  state('b', { role: 'follower' }),
  puts('b', 1, [1]),
];
const openTerm = [...roles, ...wins('a', 2), at('b', 'UpdateTerm', { term: 2 }), state('b', { commitIndex: 0 })];

const follows = state('b', { role: 'follower' });
/** b campaigns in term 2 with a log of these terms. */
const asking = (terms: Terms) => [recorded('starts', 'roles', 'appends'), begins('b', terms, 1), campaigns('b', 2)];
const askingUnknown = [recorded('starts', 'roles', 'appends'), at('b', 'InitState', { term: 1 }), campaigns('b', 2)];
const asks = (lastLogIndex: number | undefined, lastLogTerm: number | undefined) =>
  send('b', 'a', 'RequestVote', { term: 2, lastLogIndex, lastLogTerm });
const unasked = [recorded('starts', 'appends', 'receives'), begins('b', [1, 1], 1)];
/** b has a log of one entry and has asked one node for its vote. */
const askedOne = [recorded('starts', 'appends', 'receives'), begins('b', [1], 1), asks(1, 1)];
const committing = [recorded('starts', 'roles'), begins('b', [1, 1], 1), state('b', { term: 1, commitIndex: 2 })];

/** a leads term 1. The trace of c begins in the middle. */
const lateC = [recorded('starts', 'roles'), ...starts.slice(0, 2), state('c', { term: 0 }), ...wins('a', 1)];
/** b votes for c in term 1, syncs its vote and restarts. */
const kept = [
  ...roles,
  at('b', 'UpdateTerm', { term: 1 }),
  at('b', 'Vote', { term: 1, candidate: 'c' }),
  at('b', 'Durable', { term: 1, votedFor: 'c' }),
  at('b', 'InitState', { term: 1 }),
];
const onlyVotes = [recorded('starts', 'roles', 'votes'), ...starts];
const grants = (voter: string) => receive('a', voter, 'RequestVoteResponse', { term: 1, granted: true });
/** b votes for c in term 2. */
const asksForVote = (lastLogIndex: number) => [
  receive('b', 'c', 'RequestVote', { term: 2, lastLogTerm: 1, lastLogIndex }),
  at('b', 'UpdateTerm', { term: 2 }),
  at('b', 'Vote', { term: 2, candidate: 'c' }),
];

const PAIRS: Readonly<Record<string, Pair>> = {
  'a candidacy in a term that no message showed': [
    [...toldOf(4), campaigns('b', 5)],
    'RequestVote',
    [...toldOf(4), campaigns('b', 4)],
  ],
  'a vote that a node records before its candidacy': [
    [...roles, at('b', 'UpdateTerm', { term: 2 }), at('b', 'Vote', { term: 2, candidate: 'b' }), campaigns('b', 2)],
    'RequestVote',
    [...roles, at('b', 'UpdateTerm', { term: 2 }), at('b', 'Vote', { term: 2, candidate: 'c' }), campaigns('b', 2)],
  ],
  'a candidacy of a leader that may have entered a later term without a record': [
    [...roles, ...wins('b', 1), state('b', { commitIndex: 0 }), campaigns('b', 3)],
    'RequestVote',
    [...roles, ...wins('b', 1), state('b', { term: 1, commitIndex: 0 }), campaigns('b', 2)],
  ],
  'the log of a leader that may have lost its leadership without a record': [
    [...silent, state('b', { term: 1, role: 'leader' }), puts('b', 1, [1]), puts('b', 1, [2])],
    'ClientRequest',
    [
      ...silent,
      state('b', { term: 1, role: 'leader' }),
      puts('b', 1, [1]),
      at('b', 'Append', { term: 1, from: 1, entries: [{ term: 2 }] }),
    ],
  ],
  'a commit of a leader that may have lost its leadership without a record': [
    [
      ...silent,
      puts('b', 1, [1]),
      state('b', { term: 2, role: 'leader' }),
      at('b', 'AdvanceCommit', { commitIndex: 1 }),
    ],
    'AdvanceCommitIndex',
    [
      ...silent,
      puts('b', 1, [1]),
      state('b', { term: 2, role: 'leader' }),
      at('b', 'AdvanceCommit', { term: 2, commitIndex: 1 }),
    ],
  ],
  'a vote request that leaves in a later candidacy': [
    [...roles, campaigns('b', 1), campaigns('b', 2), send('b', 'a', 'RequestVote', { term: 1 })],
    'RequestVote',
    [...roles, at('b', 'UpdateTerm', { term: 1 }), campaigns('b', 2), send('b', 'a', 'RequestVote', { term: 1 })],
  ],
  'the votes that a leader lists': [won('a', 'b'), 'BecomeLeader', won('a', 'b', 'c')],
  'a vote for a log of the same length': [asked(3), 'HandleRequestVoteRequest', asked(2)],
  'a vote that is received twice': [votes('b', 'b'), 'VoteOnce', votes('b', 'a')],
  'the role after entering a term, if roles are recorded': [
    [
      ...roles,
      campaigns('b', 1),
      at('b', 'UpdateTerm', { term: 2 }),
      campaigns('b', 3),
      at('b', 'BecomeLeader', { term: 3 }),
    ],
    'BecomeLeader',
    [...roles, campaigns('b', 1), at('b', 'UpdateTerm', { term: 2 }), at('b', 'BecomeLeader', { term: 2 })],
  ],
  'a candidate that becomes a follower': [
    [...roles, campaigns('b', 1), at('b', 'BecomeFollower', { term: 1, leader: null }), ...wins('b', 2)],
    'BecomeLeader',
    [
      ...roles,
      campaigns('b', 1),
      at('b', 'BecomeFollower', { term: 1, leader: null }),
      at('b', 'BecomeLeader', { term: 1 }),
    ],
  ],
  'the leader that a follower records': [
    [...roles, ...wins('a', 1), at('b', 'BecomeFollower', { term: 1, leader: 'a' })],
    'BecomeFollower',
    [...roles, ...wins('a', 1), at('b', 'BecomeFollower', { term: 1, leader: 'c' })],
  ],
  'the leader that a follower records, if the other node may have led before its trace begins': [
    [...lateC, at('b', 'BecomeFollower', { term: 1, leader: 'a' })],
    'ElectionSafety',
    [...lateC, at('b', 'BecomeFollower', { term: 1, leader: 'c' })],
  ],
  'a vote after a restart that does not record the recovered vote': [
    [...kept, at('b', 'Vote', { term: 1, candidate: 'c' })],
    'VoteOnce',
    [...kept, at('b', 'Vote', { term: 1, candidate: 'a' })],
  ],
  'a vote after a restart in a later term': [
    [...kept, at('b', 'UpdateTerm', { term: 2 }), at('b', 'Vote', { term: 2, candidate: 'a' })],
    'VoteOnce',
    [...kept, at('b', 'UpdateTerm', { term: 1 }), at('b', 'Vote', { term: 1, candidate: 'a' })],
  ],
  'the votes of a leader, if votes are recorded but not all messages': [
    [...onlyVotes, campaigns('a', 1), grants('b'), at('a', 'BecomeLeader', { term: 1 })],
    'BecomeLeader',
    [...onlyVotes, campaigns('a', 1), at('a', 'BecomeLeader', { term: 1 })],
  ],
  'a vote without a request, if votes are recorded but not all messages': [
    [recorded('starts', 'roles', 'votes'), begins('b', [1, 1], 1), ...asksForVote(2)],
    'HandleRequestVoteRequest',
    [recorded('starts', 'roles', 'votes'), begins('b', [1, 1], 1), ...asksForVote(2).slice(1)],
  ],
  'a second vote, if the term is recorded': [
    [...roles, at('b', 'Vote', { candidate: 'c' }), at('b', 'Vote', { candidate: 'a' })],
    'VoteOnce',
    [...roles, at('b', 'Vote', { term: 1, candidate: 'c' }), at('b', 'Vote', { term: 1, candidate: 'a' })],
  ],
  'a term that a node records before its candidacy': [
    [...roles, at('b', 'UpdateTerm', { term: 2 }), campaigns('b', 2)],
    'RequestVote',
    [recorded('starts', 'roles'), begins('b', [], 2), state('b', { term: 2 }), campaigns('b', 2)],
  ],
  'entries of a node that may lead, if roles are not recorded': [
    [...logs, state('b', { term: 2 }), puts('b', 1, [2])],
    'AcceptAppendEntriesRequest',
    [...logs, state('b', { term: 2, role: 'follower' }), puts('b', 1, [2])],
  ],
  'a former leader that commits as a follower': [
    [...silent, puts('b', 1, [1]), state('b', { term: 2, role: 'leader' }), commits('b', 1, false)],
    'AdvanceCommitIndex',
    [...silent, puts('b', 1, [1]), state('b', { term: 2, role: 'leader' }), { ...commits('b', 1, true), term: 2 }],
  ],
  'two leaders, if their terms are recorded': [
    [...roles, ...['a', 'b'].flatMap((node) => [at(node, 'BecomeCandidate'), at(node, 'BecomeLeader')])],
    'ElectionSafety',
    [...roles, ...['a', 'b'].flatMap((node) => wins(node, 1))],
  ],
  'a leader whose log may have the committed entries': [
    [...longest, brings(1, 0, 0, [1, 1]), ...wins('b', 2)],
    'LeaderCompleteness',
    [...longest, brings(1, 0, 0, [1]), ...wins('b', 2)],
  ],
  'a vote if no received vote requests are recorded': [
    [...heard, at('b', 'UpdateTerm', { term: 1 }), at('b', 'Vote', { term: 1, candidate: 'c' })],
    'HandleRequestVoteRequest',
    [
      ...heard,
      receive('a', 'c', 'RequestVote', { term: 1 }),
      at('b', 'UpdateTerm', { term: 1 }),
      at('b', 'Vote', { term: 1, candidate: 'c' }),
    ],
  ],
  "a candidate's vote for itself": [
    [...roles, campaigns('b', 1), at('b', 'Vote', { term: 1, candidate: 'b' })],
    'HandleRequestVoteRequest',
    [...roles, campaigns('b', 1), at('c', 'Vote', { term: 0, candidate: 'c' })],
  ],
  'a second leader of a term; its log is not checked': [
    [...lengths, ...wins('a', 1), puts('a', 1, [1]), commits('a', 1, true), ...wins('b', 1).slice(0, 1)],
    'ElectionSafety',
    [
      ...lengths,
      ...wins('a', 1),
      puts('a', 1, [1]),
      commits('a', 1, true),
      puts('b', 1, [1]),
      ...wins('b', 2),
      ...wins('c', 2),
    ],
  ],
  "a candidate's vote for itself that is recorded late": [
    [...voting, state('b', { term: 1, role: 'leader', votedFor: 'b' })],
    'VoteOnce',
    [...voting, state('b', { term: 1, votedFor: 'b' }), state('b', { term: 1, role: 'leader', votedFor: 'c' })],
  ],
  'the log after a restart that is not recorded': [
    [...unstarted, state('b', { term: 3 }), state('b', { term: 2 }), state('b', { commitIndex: 1 })],
    'StateMachineSafety',
    [...unstarted, state('b', { term: 2 }), state('b', { term: 3 }), state('b', { commitIndex: 1 })],
  ],
  'a candidacy whose term was recorded before': [
    [...openTerm, campaigns('b', 3), at('b', 'BecomeLeader')],
    'ElectionSafety',
    [...openTerm, campaigns('b', 2), at('b', 'BecomeLeader')],
  ],
  'a vote request that leaves in a later term, with the log of the candidacy': [
    [...asking([1, 1]), at('b', 'UpdateTerm', { term: 3 }), puts('b', 1, [3]), asks(2, 1)],
    'RequestVote',
    [...asking([1, 1]), puts('b', 1, [undefined]), asks(2, 1)],
  ],
  'a vote request that may leave in a later term, with the log of the candidacy': [
    [...unasked, state('b', { term: 2 }), state('b', { commitIndex: 0 }), puts('b', 1, [undefined]), asks(2, 1)],
    'RequestVote',
    [...unasked, state('b', { term: 2 }), puts('b', 1, [undefined]), asks(2, 1)],
  ],
  "the last index of a candidate's log": [
    [...asking([1, 1]), asks(2, 1)],
    'RequestVote',
    [...asking([1, 1]), asks(1, 1)],
  ],
  "the last term of a candidate's log": [[...asking([1]), asks(1, 1)], 'RequestVote', [...asking([1]), asks(1, 2)]],
  'vote requests after one without the end of the log': [
    [...askingUnknown, asks(undefined, undefined), asks(1, 1), asks(1, 1)],
    'RequestVote',
    [...askingUnknown, asks(undefined, undefined), asks(1, 1), asks(2, 1)],
  ],
  'vote requests after one without the last term': [
    [...asking([1, undefined]), asks(2, undefined), asks(2, 1), asks(2, 1)],
    'RequestVote',
    [...asking([1, undefined]), asks(2, undefined), asks(2, 1), asks(2, 2)],
  ],
  'a vote request of a node whose log has committed entries': [
    [...committing, campaigns('b', 2), asks(2, 1)],
    'RequestVote',
    [...committing, campaigns('b', 2), asks(1, 1)],
  ],
  'the role of a node that may have entered a term just now': [
    [...roles, campaigns('b', 1), state('b', { commitIndex: 0 }), at('b', 'UpdateTerm', { term: 2 }), follows],
    'BecomeFollower',
    [...roles, campaigns('b', 1), state('b', { commitIndex: 0 }), at('b', 'UpdateTerm', { term: 1 }), follows],
  ],
  'a vote request that leaves when its sender already follows a leader of that term': [
    [...askedOne, brings(2, 1, 1, [2]), puts('b', 2, [2]), asks(1, 1)],
    'RequestVote',
    [...askedOne, brings(1, 1, 1, [1]), asks(2, 1)],
  ],
};

describe('raftPartial and elections', () => {
  it.for(Object.entries(PAIRS))('checks %s', ([, pair]) => expectPair(pair));
});
