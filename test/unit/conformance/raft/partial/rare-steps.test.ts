import { describe, it } from 'vitest';
import {
  at,
  begins,
  brings,
  expectPair,
  type Pair,
  puts,
  receive,
  receiveEach,
  recorded,
  recordingLog,
  send,
  silent,
  starts,
  state,
} from './partial-steps.js';

/* Cases that only a few random walks reach. */

const heard = [recorded('starts', 'roles', 'receives'), ...starts, ...receiveEach({ term: 0, granted: false })];
const askedForPreVote = receive('b', 'c', 'RequestVote', { term: 1, preVote: true });
const acks = (term: number, matchIndex: number) =>
  send('b', 'a', 'AppendEntriesResponse', { term, success: true, matchIndex });
const applies = (term: number) => [
  ...silent,
  puts('b', 1, [1]),
  at('b', 'AdvanceCommit', { term: 2, commitIndex: 1, leader: false }),
  at('b', 'Apply', { from: 1, entries: [{ term }] }),
];
const restartsAndAcks = (recovered: object) => [
  recorded('starts', 'durability'),
  begins('b', [], 1),
  at('b', 'Durable', { term: 1, votedFor: null, lastIndex: 0 }),
  at('b', 'InitState', { term: 1, ...recovered }),
  acks(1, 1),
];
const hearsUnsent = (term: number) => [
  recorded('starts', 'sends', 'receives'),
  begins('a', [], term),
  begins('b', [], 0),
  receive('b', 'a', 'RequestVote', { term: 1 }),
  send('b', 'a', 'RequestVoteResponse', { term: 1, granted: false }),
  receive('a', 'b', 'RequestVoteResponse', { term: 1, granted: false }),
];

const PAIRS: Readonly<Record<string, Pair>> = {
  'a term that only a request for pre-votes showed': [
    [
      ...heard,
      askedForPreVote,
      at('b', 'UpdateTerm', { term: 1 }),
      at('b', 'BecomeCandidate', { term: 1 }),
      askedForPreVote,
    ],
    'UpdateTerm',
    [...heard, askedForPreVote, at('b', 'UpdateTerm', { term: 1 }), askedForPreVote],
  ],
  "an acknowledgement of an entry that differs from the leader's": [
    [...recordingLog([1], 2), brings(2, 1, 1, []), acks(2, 1)],
    'AcceptAppendEntriesRequest',
    [...recordingLog([1], 2), brings(2, 1, 2, []), acks(2, 1)],
  ],
  'entries of an earlier term': [
    [...recordingLog([], 1), brings(1, 0, 0, [1]), puts('b', 1, [1])],
    'AcceptAppendEntriesRequest',
    [...recordingLog([], 2), brings(1, 0, 0, [1]), puts('b', 1, [1])],
  ],
  "an applied entry that is not in the node's log": [applies(1), 'Apply', applies(2)],
  'an acknowledgement after a start without its log': [
    restartsAndAcks({}),
    'PersistentBeforeAnswer',
    [recorded('starts', 'durability'), begins('b', [], 1), at('b', 'Durable', { lastIndex: 0 }), acks(1, 1)],
  ],
  'a message that an earlier process may have sent': [hearsUnsent(1), 'ReceivedWasSent', hearsUnsent(0)],
  'a late answer as the first event of a node': [
    [recorded('starts', 'roles'), acks(2, 0), state('b', { term: 3, role: 'candidate' })],
    'RequestVote',
    [recorded('starts', 'roles'), state('b', { term: 2 }), state('b', { term: 3, role: 'candidate' })],
  ],
};

describe('raftPartial and rare steps', () => {
  it.for(Object.entries(PAIRS))('checks %s', ([, pair]) => expectPair(pair));
});
