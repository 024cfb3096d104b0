import { describe, expect, it } from 'vitest';
import { brokenRules, judgePartial, type TraceLine } from '../../../../support/partial-traces.js';
import { at, entries, first, heartbeat, type Pair, receive, recorded, send, starts, state } from './partial-steps.js';

/*
 * A restarted process must find its durable state. It does not know the messages that its node received before.
 */

const begins = (node: string, over: object = {}) =>
  at(node, 'InitState', { term: 0, votedFor: null, snapshotIndex: 0, snapshotTerm: 0, log: [], ...over });
const untold = (node: string, over: object = {}) => at(node, 'InitState', over);
const synced = (over: object) => at('b', 'Durable', over);
const whole = [recorded('starts', 'roles', 'appends', 'commits', 'sends', 'receives', 'durability'), ...starts];
const quiet = [recorded('starts', 'roles', 'receives'), ...starts];
/**
 * The trace records received messages of every type, so a node may enter a later term only because of a recorded
 * message.
 */
const told = [
  ...quiet,
  ...['RequestVote', 'RequestVoteResponse', 'AppendEntries', 'AppendEntriesResponse'].map((type) =>
    receive('c', 'a', type, { term: 0 }),
  ),
];
/** b appends an entry from a, the leader of term 1. */
const took = [
  receive('b', 'a', 'AppendEntries', first),
  at('b', 'UpdateTerm', { term: 1 }),
  at('b', 'BecomeFollower', { term: 1, leader: 'a' }),
  at('b', 'Append', { term: 1, from: 1, entries: entries(1, 7) }),
];
const recovered = { term: 1, log: entries(1, 7) };
const asks = { term: 1, lastLogIndex: 0, lastLogTerm: 0 };
const granted = { term: 1, granted: true };
const campaign = [at('b', 'BecomeCandidate', { term: 1 }), at('b', 'Vote', { term: 1, candidate: 'b' })];

/** b receives a message from a that commits nothing, and commits the first entry. */
const advances = [
  receive('b', 'a', 'AppendEntries', { ...heartbeat, leaderCommit: 0 }),
  at('b', 'AdvanceCommit', { term: 1, commitIndex: 1, leader: false }),
];

/**
 * In the legal trace, b restarts and then receives the messages that allow its last step. In the illegal one, it
 * receives them before the restart.
 */
const forgets = (
  begin: readonly TraceLine[],
  start: TraceLine,
  came: readonly TraceLine[],
  does: TraceLine,
  rule: string,
) => [[...begin, start, ...came, does], rule, [...begin, ...came, start, does]] as const satisfies Pair;

const STARTS: Readonly<Record<string, Pair>> = {
  'the durable term': [
    [...whole, synced({ term: 1, votedFor: null, lastIndex: 0 }), begins('b', { term: 1 })],
    'DurableSurvivesRestart',
    [...whole, synced({ term: 1, votedFor: null, lastIndex: 0 }), begins('b')],
  ],
  'a later term without the durable vote': [
    [...whole, synced({ term: 1, votedFor: 'a', lastIndex: 0 }), begins('b', { term: 2 })],
    'DurableSurvivesRestart',
    [...whole, synced({ term: 1, votedFor: 'a', lastIndex: 0 }), begins('b', { term: 1 })],
  ],
  'the durable vote': [
    [...whole, synced({ term: 1, votedFor: 'a', lastIndex: 0 }), begins('b', { term: 1, votedFor: 'a' })],
    'DurableSurvivesRestart',
    [...whole, synced({ term: 1, votedFor: 'a', lastIndex: 0 }), begins('b', { term: 1, votedFor: 'c' })],
  ],
  'a start without a recorded vote': [
    [...whole, synced({ term: 1, votedFor: 'a', lastIndex: 0 }), begins('b', { term: 1, votedFor: undefined })],
    'DurableSurvivesRestart',
    [...whole, synced({ term: 1, votedFor: 'a', lastIndex: 0 }), begins('b', { term: 0, votedFor: undefined })],
  ],
  'a vote whose sync is not recorded': [
    [...whole, synced({ term: 1, votedFor: null, lastIndex: 0 }), begins('b', { term: 1, votedFor: 'a' })],
    'DurableSurvivesRestart',
    [
      ...whole,
      synced({ term: 1, votedFor: null, lastIndex: 0 }),
      begins('b', { term: 1, votedFor: 'a' }),
      begins('b', { term: 1, votedFor: null }),
    ],
  ],
  'the durable log': [
    [...whole, ...took, synced({ term: 1, votedFor: null, lastIndex: 1 }), begins('b', recovered)],
    'DurableSurvivesRestart',
    [...whole, ...took, synced({ term: 1, votedFor: null, lastIndex: 1 }), begins('b', { term: 1 })],
  ],
  'a durable log that a snapshot partly replaces': [
    [
      ...whole,
      ...took,
      synced({ term: 1, votedFor: null, lastIndex: 1 }),
      begins('b', { term: 1, snapshotIndex: 1, snapshotTerm: 1 }),
    ],
    'DurableSurvivesRestart',
    [...whole, ...took, synced({ term: 1, votedFor: null, lastIndex: 2 }), begins('b', recovered)],
  ],
  'a start without the first index of its log': [
    [
      ...whole,
      ...took,
      synced({ term: 1, votedFor: null, lastIndex: 1 }),
      begins('b', { term: 1, snapshotIndex: undefined, log: [] }),
    ],
    'DurableSurvivesRestart',
    [
      ...whole,
      ...took,
      synced({ term: 1, votedFor: null, lastIndex: 1 }),
      begins('b', { term: 0, snapshotIndex: undefined, log: [] }),
    ],
  ],
  'a durable log that may have been replaced without a record': [
    [recorded('starts', 'durability'), ...starts, synced({ lastIndex: 1 }), begins('b', { term: 1 })],
    'DurableSurvivesRestart',
    [recorded('starts', 'durability'), ...starts, synced({ term: 2, lastIndex: 1 }), begins('b', { term: 1 })],
  ],
  'the durability of a recovered state, if syncs are recorded': [
    [recorded('starts'), begins('b', { term: 3, votedFor: 'a' }), begins('b', { term: 2 })],
    'DurableSurvivesRestart',
    [recorded('starts', 'durability'), begins('b', { term: 3, votedFor: 'a' }), begins('b', { term: 2 })],
  ],
  'the durability of a recovered vote': [
    [recorded('starts', 'durability'), begins('b', { term: 3 }), begins('b', { term: 3, votedFor: 'a' })],
    'DurableSurvivesRestart',
    [recorded('starts', 'durability'), begins('b', { term: 3, votedFor: 'a' }), begins('b', { term: 3 })],
  ],
  'the durability of a recovered log': [
    [recorded('starts', 'durability', 'appends'), begins('b', recovered), begins('b', recovered)],
    'DurableSurvivesRestart',
    [recorded('starts', 'durability', 'appends'), begins('b', recovered), begins('b', { term: 1 })],
  ],
  'the durability of a log that was recovered later': [
    [
      recorded('starts', 'durability', 'appends'),
      ...[begins('b'), begins('b', recovered), begins('b', { term: 1, log: entries(1, 7, 8) })],
    ],
    'DurableSurvivesRestart',
    [recorded('starts', 'durability', 'appends'), ...[begins('b'), begins('b', recovered), begins('b', { term: 1 })]],
  ],
  'the durable state after a start without any fields': [
    [recorded('starts', 'durability'), begins('b', { term: 3 }), untold('b'), begins('b', { term: 3 })],
    'DurableSurvivesRestart',
    [recorded('starts', 'durability'), begins('b', { term: 3 }), untold('b'), begins('b', { term: 2 })],
  ],
  'recovered entries, which must equal those of other nodes': [
    [recorded('starts'), begins('a', recovered), begins('b', recovered)],
    'LogMatching',
    [recorded('starts'), begins('a', recovered), begins('b', { term: 1, log: entries(1, 8) })],
  ],
  'recovered entries after a snapshot': [
    [
      recorded('starts'),
      begins('a', { term: 1, log: entries(1, 7, 8) }),
      begins('b', { term: 1, snapshotIndex: 1, snapshotTerm: 1, log: entries(1, 8) }),
    ],
    'LogMatching',
    [
      recorded('starts'),
      begins('a', { term: 1, log: entries(1, 7, 8) }),
      begins('b', { term: 1, snapshotIndex: 1, snapshotTerm: 1, log: entries(1, 7) }),
    ],
  ],
  'recovered entries without their index': [
    [
      recorded('starts'),
      begins('a', recovered),
      begins('b', { term: 1, snapshotIndex: undefined, log: entries(1, 8) }),
    ],
    'LogMatching',
    [recorded('starts'), begins('a', recovered), begins('b', { term: 1, snapshotIndex: 0, log: entries(1, 8) })],
  ],
  'the length of the recovered log': [
    [...whole, begins('b', recovered), state('b', { lastIndex: 1, lastTerm: 1 })],
    'AcceptAppendEntriesRequest',
    [...whole, begins('b', recovered), state('b', { lastIndex: 2 })],
  ],
  'a commit index within the recovered log': [
    [...whole, begins('b', recovered), state('b', { commitIndex: 1 })],
    'FollowerCommit',
    [...whole, begins('b', recovered), state('b', { commitIndex: 2 })],
  ],
  'the commit index after a start with a snapshot': [
    [...whole, begins('b', { term: 1, snapshotIndex: 2, snapshotTerm: 1 }), state('b', { commitIndex: 2 })],
    'CommitMonotonic',
    [...whole, begins('b', { term: 1, snapshotIndex: 2, snapshotTerm: 1 }), state('b', { commitIndex: 1 })],
  ],
  'the applied index after a start with a snapshot': [
    [...whole, begins('b', { term: 1, snapshotIndex: 2, snapshotTerm: 1 }), state('b', { applied: 2 })],
    'Apply',
    [...whole, begins('b', { term: 1, snapshotIndex: 2, snapshotTerm: 1 }), state('b', { applied: 1 })],
  ],
  'the role after a start': [
    [...whole, begins('b'), state('b', { role: 'follower' })],
    'BecomeLeader',
    [...whole, begins('b'), at('b', 'BecomeLeader', { term: 0 })],
  ],
  'the recovered term': [
    [...told, begins('b', { term: 2 }), state('b', { term: 2 })],
    'UpdateTerm',
    [...told, begins('b', { term: 2 }), state('b', { term: 4 })],
  ],
  'the recovered vote': [
    [...whole, begins('b', { term: 2, votedFor: 'a' }), state('b', { term: 2, votedFor: 'a' })],
    'VoteOnce',
    [...whole, begins('b', { term: 2, votedFor: 'a' }), state('b', { term: 2, votedFor: 'c' })],
  ],
  'a term that a message from before the restart showed': forgets(
    told,
    begins('b'),
    [receive('b', 'a', 'AppendEntries', { term: 3 })],
    at('b', 'UpdateTerm', { term: 3 }),
    'UpdateTerm',
  ),
  'vote requests from before the restart': forgets(
    quiet,
    begins('b', { term: 1 }),
    [receive('b', 'c', 'RequestVote', asks), at('b', 'UpdateTerm', { term: 1 })].slice(0, 1),
    at('b', 'Vote', { term: 1, candidate: 'c' }),
    'HandleRequestVoteRequest',
  ),
  'votes from before the restart': [
    [...quiet, begins('b'), ...campaign, receive('b', 'c', 'RequestVoteResponse', granted), at('b', 'BecomeLeader')],
    'BecomeLeader',
    [...quiet, receive('b', 'c', 'RequestVoteResponse', granted), begins('b'), ...campaign, at('b', 'BecomeLeader')],
  ],
  'candidacies from before the restart': [
    [...quiet, begins('b'), ...campaign, send('b', 'a', 'RequestVote', asks)],
    'RequestVote',
    [...quiet, ...campaign, begins('b', { term: 1, votedFor: 'b' }), send('b', 'a', 'RequestVote', asks)],
  ],
  'an acknowledgement of entries from before the restart': forgets(
    [recorded('starts', 'roles', 'receives', 'sends'), ...starts],
    begins('b', { term: 1 }),
    [receive('b', 'a', 'AppendEntries', first)],
    send('b', 'a', 'AppendEntriesResponse', { term: 1, success: true, matchIndex: 1 }),
    'AcceptAppendEntriesRequest',
  ),
  // A restarted process may recover its commit index before it receives any message.
  "a leader's commit index from before the restart": [
    [...quiet, begins('b', recovered), receive('b', 'a', 'AppendEntries', heartbeat), ...advances],
    'FollowerCommit',
    [...quiet, receive('b', 'a', 'AppendEntries', heartbeat), begins('b', recovered), ...advances],
  ],
  'entries that were received before the restart': forgets(
    quiet,
    begins('b', { term: 1 }),
    [receive('b', 'a', 'AppendEntries', first)],
    state('b', { lastIndex: 1 }),
    'AcceptAppendEntriesRequest',
  ),
};

describe('raftPartial and recovered state', () => {
  it.for(Object.entries(STARTS))('checks %s', ([, [legal, rule, wrong]]) => {
    expect(judgePartial(legal).anomalies.map(({ story }) => story)).toEqual([]);
    expect(brokenRules(judgePartial(wrong))).toEqual([rule]);
  });
});
