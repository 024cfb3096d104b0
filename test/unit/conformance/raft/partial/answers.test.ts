import { describe, it } from 'vitest';
import {
  at,
  begins,
  brings,
  expectPair,
  NODES,
  type Pair,
  puts,
  receive,
  recorded,
  recordingLog,
  send,
  state,
} from './partial-steps.js';

const acks = (matchIndex: number) => send('b', 'a', 'AppendEntriesResponse', { term: 1, success: true, matchIndex });
const rejects = send('b', 'a', 'AppendEntriesResponse', { term: 1, success: false });
const heartbeat = (node: string) => receive(node, 'a', 'AppendEntries', { term: 1, entries: [] });
const request = receive('b', 'c', 'RequestVote', { term: 1 });
const enters = (term: number) => at('b', 'UpdateTerm', { term });
const syncs = (fields: object) => at('b', 'Durable', fields);
/** b votes for c in term 1 and sends it the vote. */
const grants = [
  at('b', 'Vote', { term: 1, candidate: 'c' }),
  send('b', 'c', 'RequestVoteResponse', { term: 1, granted: true }),
];
const logs = [recorded('starts', 'roles', 'appends'), begins('b', [1, 1], 1)];
const uncommitted = [begins('b', [1], 1), state('b', { term: 1, commitIndex: 0 })];
const dropped = puts('b', 1, [undefined]);
const durable = recorded('starts', 'roles', 'durability');
const durableLogs = recorded('starts', 'roles', 'appends', 'durability');
/** b leads term 1 and commits an entry with the acknowledgement of a. */
const counted = [
  ...NODES.map((node) => begins(node, [], 0)),
  state('b', { term: 1, role: 'leader' }),
  puts('b', 1, [1]),
  syncs({ lastIndex: 0 }),
  receive('b', 'a', 'AppendEntriesResponse', { term: 1, success: true, matchIndex: 1 }),
  at('b', 'AdvanceCommit', { term: 1, commitIndex: 1, leader: true }),
];
const incomplete = recorded('starts', 'roles');

const PAIRS: Readonly<Record<string, Pair>> = {
  'an acknowledgement that leaves in a later term, after its entries were dropped': [
    [...logs, enters(2), dropped, acks(2)],
    'AcceptAppendEntriesRequest',
    [...logs, dropped, acks(2)],
  ],
  'an acknowledgement that may leave in a later term, after its entries were dropped': [
    [...logs, state('b', { commitIndex: 0 }), dropped, acks(2)],
    'AcceptAppendEntriesRequest',
    [...logs, state('b', { term: 1, commitIndex: 0 }), dropped, acks(2)],
  ],
  'an acknowledgement of a node that records no received messages': [
    [incomplete, ...uncommitted, heartbeat('c'), acks(1)],
    'AcceptAppendEntriesRequest',
    [recorded('starts', 'roles', 'receives'), ...uncommitted, heartbeat('c'), acks(1)],
  ],
  'an acknowledgement if no received entries are recorded': [
    [recorded('starts', 'roles', 'receives'), ...uncommitted, request, acks(1)],
    'AcceptAppendEntriesRequest',
    [recorded('starts', 'roles', 'receives'), ...uncommitted, request, heartbeat('c'), acks(1)],
  ],
  'an acknowledgement if the durable end of the log is unknown': [
    [durable, at('b', 'InitState', { term: 1 }), acks(1)],
    'PersistentBeforeAnswer',
    [durable, begins('b', [], 1), acks(1)],
  ],
  'an acknowledgement if not all syncs are recorded': [
    [incomplete, begins('b', [], 1), syncs({ lastIndex: 0 }), acks(1)],
    'PersistentBeforeAnswer',
    [durable, begins('b', [], 1), syncs({ lastIndex: 0 }), acks(1)],
  ],
  'an acknowledgement of entries that a snapshot covers': [
    [durable, begins('b', [], 1), at('b', 'InstallSnapshot', { index: 2 }), acks(2)],
    'PersistentBeforeAnswer',
    [durable, begins('b', [], 1), at('b', 'InstallSnapshot', { index: 2 }), acks(3)],
  ],
  'the durability of entries before replaced ones': [
    [durableLogs, begins('b', [1, 1], 1), puts('b', 2, [undefined]), acks(1)],
    'PersistentBeforeAnswer',
    [durableLogs, begins('b', [1, 1], 1), puts('b', 2, [undefined]), acks(2)],
  ],
  "a leader's commit if not all its syncs are recorded": [
    [recorded('starts', 'receives'), ...counted],
    'AdvanceCommitIndex',
    [recorded('starts', 'receives', 'durability'), ...counted],
  ],
  'a granted vote if not all syncs are recorded': [
    [incomplete, begins('b', [], 0), syncs({ term: 0 }), enters(1), ...grants],
    'PersistentBeforeAnswer',
    [durable, begins('b', [], 0), syncs({ term: 0 }), enters(1), ...grants],
  ],
  'a granted vote if the durable term is unknown': [
    [durable, at('b', 'InitState'), enters(1), ...grants],
    'PersistentBeforeAnswer',
    [durable, begins('b', [], 0), enters(1), ...grants],
  ],
  'the durable vote': [
    [durable, begins('b', [], 0), enters(1), syncs({ term: 1, votedFor: 'c' }), ...grants],
    'PersistentBeforeAnswer',
    [durable, begins('b', [], 0), enters(1), syncs({ term: 1, votedFor: null }), ...grants],
  ],
  'a sync without a vote': [
    [durable, begins('b', [], 0), enters(1), syncs({ term: 1 }), ...grants],
    'PersistentBeforeAnswer',
    [durable, begins('b', [], 0), syncs({ term: 0 }), enters(1), syncs({ votedFor: 'c' }), ...grants],
  ],
  'a rejection of entries after one of unknown term': [
    [...recordingLog([undefined, 1], 1), brings(1, 1, 1, []), rejects],
    'RejectAppendEntriesRequest',
    [...recordingLog([1, 1], 1), brings(1, 1, 1, []), rejects],
  ],
};

describe('raftPartial and answers', () => {
  it.for(Object.entries(PAIRS))('checks %s', ([, pair]) => expectPair(pair));
});
