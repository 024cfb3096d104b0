import { describe, it } from 'vitest';
import { expectPair, heartbeat, type Pair, passed, receive, replicated, send } from './partial-steps.js';

const { term } = heartbeat;
const whole = { term, prevLogIndex: 0, prevLogTerm: 0, leaderCommit: 1 };
/** a receives a later message from b, which shows that a's trace has not ended. */
const later = passed('b', 'a', 'RequestVoteResponse', { term, granted: false });
/** a records that it sends `sent` to b, and b records that it receives `received`. */
const crossed = (sent: object, received: object) => [
  ...replicated,
  send('a', 'b', 'AppendEntries', sent),
  receive('b', 'a', 'AppendEntries', received),
  ...later,
];

const at1 = { term, prevLogIndex: 1, prevLogTerm: 1 };
const sends = (fields: object) => send('a', 'b', 'AppendEntries', { ...at1, entries: [], ...fields });
const gets = (fields: object) => receive('b', 'a', 'AppendEntries', { ...at1, ...fields });

const PAIRS: Readonly<Record<string, Pair>> = {
  'a message with fewer fields at the receiver': [
    crossed(heartbeat, { term, prevLogIndex: 1, entries: [] }),
    'ReceivedWasSent',
    crossed(heartbeat, { term, prevLogIndex: 0, entries: [] }),
  ],
  'a message without an index at the receiver': [
    crossed(heartbeat, { term, entries: [], leaderCommit: 1 }),
    'ReceivedWasSent',
    crossed(heartbeat, { term, entries: [], leaderCommit: 9 }),
  ],
  'a message without an index at the sender': [
    crossed({ term, entries: [], leaderCommit: 1 }, heartbeat),
    'ReceivedWasSent',
    crossed({ term, entries: [], leaderCommit: 0 }, heartbeat),
  ],
  'the number of sent entries': [
    crossed({ ...whole, entries: [{}] }, { ...whole, entries: [{ term }] }),
    'ReceivedWasSent',
    crossed({ ...whole, entries: [{}] }, { ...whole, entries: [{ term }, { term }] }),
  ],
  'the terms of sent entries': [
    crossed({ ...whole, entries: [{ term }] }, { ...whole, entries: [{}] }),
    'ReceivedWasSent',
    crossed({ ...whole, entries: [{ term }] }, { ...whole, entries: [{ term: 0 }] }),
  ],
  "whether the sender's trace goes on after the receipt": [
    [...replicated, receive('b', 'a', 'AppendEntries', heartbeat)],
    'ReceivedWasSent',
    [...replicated, receive('b', 'a', 'AppendEntries', heartbeat), ...later],
  ],
  'that the sender received a message that was sent after the receipt': [
    [...replicated, ...later, receive('b', 'a', 'AppendEntries', heartbeat), ...later.slice(1)],
    'ReceivedWasSent',
    [...replicated, receive('b', 'a', 'AppendEntries', heartbeat), ...later, ...later],
  ],
  'the first send of a repeated message': [
    [...replicated, ...later, receive('b', 'a', 'AppendEntries', heartbeat), ...later],
    'ReceivedWasSent',
    [
      ...replicated,
      receive('b', 'a', 'AppendEntries', heartbeat),
      ...later,
      receive('b', 'a', 'AppendEntries', heartbeat),
    ],
  ],
  'each of several messages with the same index': [
    [...replicated, ...[0, 1].map((leaderCommit) => sends({ leaderCommit })), gets({ leaderCommit: 0 }), ...later],
    'ReceivedWasSent',
    [...replicated, ...[0, 1].map((leaderCommit) => sends({ leaderCommit })), gets({ leaderCommit: 2 }), ...later],
  ],
  'a message of a term in which none was sent': [
    [...replicated, sends({ term: 1 }), gets({ term: 1 }), ...later],
    'ReceivedWasSent',
    [...replicated, sends({ term: 1 }), gets({ term: 2 }), ...later],
  ],
};

describe('raftPartial and forged messages', () => {
  it.for(Object.entries(PAIRS))('checks %s', ([, pair]) => expectPair(pair));
});
