import { describe, expect, it } from 'vitest';
import { judgePartial, type TraceLine } from '../../../../support/partial-traces.js';
import {
  at,
  begins,
  brings,
  ends,
  passed,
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

/*
 * A rule counts as checked for a step only if the trace records enough to check it. Otherwise a trace with few fields
 * would look as good as a complete one.
 */

/** All types of messages are received, and changes of roles are recorded. */
const allMessages = [recorded('starts', 'roles', 'receives'), ...starts, ...receiveEach({ term: 0 })];
const enters = (term: number) => at('b', 'UpdateTerm', { term });
const votes = (candidate: string) => at('b', 'Vote', { term: 1, candidate });
const wins = (node: string, term: number) => [
  at(node, 'BecomeCandidate', { term }),
  at(node, 'BecomeLeader', { term }),
];
const commits = (node: string, commitIndex: number, leader?: boolean) =>
  at(node, 'AdvanceCommit', { commitIndex, leader });
const asks = (fields: object) => send('b', 'a', 'RequestVote', { term: 2, ...fields });
const sends = (fields: object) => send('b', 'a', 'AppendEntries', { term: 2, ...fields });
const lengths = [recorded('starts', 'roles', 'appends', 'commits'), ...starts];
const middle = recorded('starts', 'appends');
const acks = send('b', 'a', 'AppendEntriesResponse', { term: 1, success: true, matchIndex: 1 });
const rejects = send('b', 'a', 'AppendEntriesResponse', { term: 1, success: false });
const granted = [votes('c'), send('b', 'c', 'RequestVoteResponse', { term: 1, granted: true })];
const durable = [
  recorded('starts', 'durability'),
  ...starts,
  at('b', 'Durable', { term: 1, votedFor: 'c', lastIndex: 0 }),
];
/** b leads term 1 with one entry, which both followers acknowledge. */
const leading = (...kinds: readonly string[]) => [
  recorded('starts', 'roles', 'appends', ...kinds),
  ...starts,
  ...wins('b', 1),
  puts('b', 1, [1]),
  ...['a', 'c'].map((node) => receive('b', node, 'AppendEntriesResponse', { term: 1, success: true, matchIndex: 1 })),
];
const hears = { term: 1, prevLogIndex: 0, prevLogTerm: 0, entries: [{ term: 1 }], leaderCommit: 1 };
const following = (...kinds: readonly string[]) => [
  recorded('starts', 'roles', 'appends', ...kinds),
  ...starts,
  receive('b', 'a', 'AppendEntries', hears),
  enters(1),
  puts('b', 1, [1]),
];

/** A rule, traces in which it is checked at least in part, and traces that record too little to check it. */
type Row = readonly [
  rule: string,
  checked: Readonly<Record<string, readonly TraceLine[]>>,
  unchecked: Readonly<Record<string, readonly TraceLine[]>>,
];

const ROWS: readonly Row[] = [
  [
    'TermMonotonic',
    { 'a second term': [middle, state('b', { term: 1 }), state('b', { term: 1 })] },
    { 'a first term': [middle, state('b', { term: 1 })] },
  ],
  [
    'UpdateTerm',
    {
      'a new term if all messages are recorded': [
        ...allMessages,
        receive('b', 'a', 'AppendEntries', { term: 3 }),
        enters(3),
      ],
    },
    {
      'a new term if some messages are not recorded': [...roles, enters(3)],
      'the same term': [...allMessages, enters(0)],
    },
  ],
  [
    'HandleRequestVoteRequest',
    {
      'a vote if vote requests are recorded': [
        ...allMessages,
        receive('b', 'c', 'RequestVote', { term: 1 }),
        enters(1),
        votes('c'),
      ],
    },
    {
      'a vote if vote requests are not recorded': [...roles, enters(1), votes('c')],
      'a recorded absence of a vote': [
        ...allMessages,
        receive('b', 'c', 'RequestVote', { term: 1 }),
        enters(1),
        state('b', { term: 1, votedFor: null }),
      ],
      'a vote for itself': [...allMessages, at('b', 'BecomeCandidate', { term: 1 }), votes('b')],
    },
  ],
  [
    'VoteOnce',
    { 'a vote that is recorded twice': [...roles, enters(1), votes('c'), votes('c')] },
    { 'a first vote': [...roles, enters(1), votes('c')] },
  ],
  [
    'LeaderCompleteness',
    {
      'an election after a commit': [...lengths, ...wins('a', 1), commits('a', 0, true), puts('a', 1, [1])].concat(
        commits('a', 1, true),
        puts('b', 1, [1]),
        ...wins('b', 2),
      ),
      'a commit by one of two leaders': [...lengths, puts('b', 1, [0]), ...wins('b', 2), ...wins('a', 1)].concat(
        puts('a', 1, [1]),
        commits('a', 1, true),
      ),
    },
    {
      'elections without a commit': [...lengths, ...wins('a', 1), ...wins('b', 2)],
      'a commit by the only leader': [...lengths, ...wins('a', 1), puts('a', 1, [1]), commits('a', 1, true)],
    },
  ],
  [
    'StateMachineSafety',
    {
      'an index that a leader has committed too': [
        ...lengths,
        ...wins('a', 1),
        puts('a', 1, [1]),
        commits('a', 1, true),
      ].concat(puts('b', 1, [1]), state('b', { term: 1, commitIndex: 1 })),
      'an index that two nodes apply': ['a', 'b'].map((node) => at(node, 'Apply', { from: 1, entries: [{ term: 1 }] })),
    },
    {
      'an index that only one leader has committed': [
        ...lengths,
        ...wins('a', 1),
        puts('a', 1, [1]),
        commits('a', 1, true),
      ],
      'an index that one node applies': [at('a', 'Apply', { from: 1, entries: [{ term: 1 }] })],
    },
  ],
  [
    'ClientRequest',
    { 'entries of a leader': [...lengths, ...wins('a', 1), puts('a', 1, [1])] },
    { 'entries of a follower': [...silent, puts('b', 1, [1])] },
  ],
  [
    'AcceptAppendEntriesRequest',
    {
      'appended entries if some are committed': [...silent, puts('b', 1, [1, 1]), commits('b', 1), puts('b', 2, [1])],
      'appended entries if received messages are recorded': [
        ...recordingLog([], 0),
        brings(1, 0, 0, [1]),
        puts('b', 1, [1]),
      ],
      'the end of a known log': [...silent, ends(1, 0)],
      'the end of a log with committed entries': [middle, state('b', { term: 1, commitIndex: 1 }), ends(1, 5)],
      'the end of an acknowledged log': [middle, state('b', { term: 1 }), acks, ends(1, 5)],
      'the last term of a log with a known term': [...silent, puts('b', 1, [1]), state('b', { term: 1, lastTerm: 1 })],
      'an acknowledgement if received messages are recorded': [...recordingLog([1], 1), brings(1, 1, 1, []), acks],
    },
    {
      'appended entries if none are committed': [...silent, puts('b', 1, [1])],
      'the end of an unknown log': [middle, ends(1, 5)],
      'the last term of an unknown log': [middle, state('b', { term: 1, lastTerm: 1 })],
      'an acknowledgement if received messages are not recorded': [middle, state('b', { term: 1 }), acks],
    },
  ],
  [
    'CommitMonotonic',
    { 'a second commit index': [middle, state('b', { commitIndex: 1 }), state('b', { commitIndex: 1 })] },
    { 'a first commit index': [middle, state('b', { commitIndex: 1 })] },
  ],
  [
    'FollowerCommit',
    { 'a new commit index if received entries are recorded': [...following('commits', 'receives'), commits('b', 1)] },
    {
      'a new commit index if received entries are not recorded': [...following('commits'), commits('b', 1)],
      'the same commit index': [...following('commits', 'receives'), commits('b', 0)],
    },
  ],
  [
    'AdvanceCommitIndex',
    { "a leader's commit": [...leading('commits', 'receives'), commits('b', 1, true)] },
    {
      "a leader's commit if acknowledgements are not recorded": [...leading('commits'), commits('b', 1, true)],
      'a commit index that a leader may have learnt as a follower': [
        ...leading('commits', 'receives'),
        state('b', { term: 1, commitIndex: 1 }),
      ],
      'the same commit index': [...leading('commits', 'receives'), commits('b', 0, true)],
    },
  ],
  [
    'Apply',
    {
      'applied entries if the commit index is known': [...silent, state('b', { applied: 0 })],
      'the second record of applied entries': [middle, state('b', { applied: 1 }), state('b', { applied: 1 })],
    },
    { 'the first record of applied entries': [middle, state('b', { applied: 1 })] },
  ],
  [
    'DurableSurvivesRestart',
    {
      'a recovered term': [...durable, at('b', 'InitState', { term: 1 })],
      'a recovered vote': [...durable, at('b', 'InitState', { votedFor: 'c' })],
      'a recovered log': [...durable, at('b', 'InitState', { snapshotIndex: 0, log: [] })],
    },
    {
      'a start without any state': [...durable, at('b', 'InitState')],
      'a start before any sync': [recorded('starts'), ...starts, ...starts],
    },
  ],
  [
    'PersistentBeforeAnswer',
    {
      'an acknowledgement if syncs are recorded': [
        recorded('starts', 'durability'),
        begins('b', [1], 1),
        state('b', { term: 1 }),
        acks,
      ],
      'a granted vote if syncs are recorded': [...durable, enters(1), ...granted],
    },
    {
      'an acknowledgement if syncs are not recorded': replicated,
      'a granted vote if syncs are not recorded': [...roles, enters(1), ...granted],
    },
  ],
  [
    'AppendEntries',
    {
      'the index of sent entries': [middle, begins('b', [1], 1), sends({ prevLogIndex: 1 })],
      'the commit index in a sent message': [middle, begins('b', [1], 1), sends({ leaderCommit: 0 })],
      'the role of the sender': [...roles, ...wins('b', 2), sends({})],
    },
    { 'a message without any field if roles are not recorded': [middle, begins('b', [1], 1), sends({})] },
  ],
  [
    'RequestVote',
    {
      "the end of a candidate's log": [
        recorded('starts', 'appends', 'receives'),
        begins('b', [1], 1),
        asks({ lastLogIndex: 1 }),
      ],
    },
    {
      'a vote request without the end of the log': [
        recorded('starts', 'appends', 'receives'),
        begins('b', [1], 1),
        asks({}),
      ],
    },
  ],
  [
    'RejectAppendEntriesRequest',
    { 'a rejection of entries that do not match': [...recordingLog([], 1), brings(1, 1, 1, []), rejects] },
    {
      'a rejection of entries after one of unknown term': [
        ...recordingLog([], 1),
        brings(1, 1, undefined, []),
        rejects,
      ],
      'an acceptance': [...recordingLog([1], 1), brings(1, 1, 1, []), acks],
    },
  ],
  [
    'ReceivedWasSent',
    { 'a received message': [...starts, ...passed('a', 'b', 'RequestVoteResponse', { term: 0, granted: false })] },
    {
      'a message that was not received': [
        ...starts,
        send('a', 'b', 'RequestVoteResponse', { term: 0, granted: false }),
      ],
      'a message from another sender': [
        ...starts,
        send('a', 'b', 'RequestVoteResponse', { term: 0, granted: false }),
        receive('b', 'c', 'RequestVoteResponse', { term: 0, granted: false }),
      ],
    },
  ],
];

const cases = (position: 1 | 2) =>
  ROWS.flatMap((row) => Object.entries(row[position]).map(([what, lines]) => [row[0], what, lines] as const));

describe('a rule of raftPartial', () => {
  it.each(cases(1))('is applied: %s with %s', (rule, _, lines) => {
    const { facts, anomalies, summary } = judgePartial(lines);
    expect(anomalies.map(({ story }) => story)).toEqual([]);
    const inPart = `not checked: ${rule}` in facts;
    expect(facts[inPart ? `in part: ${rule}` : `checked ${rule}`]).toBeGreaterThan(0);
    expect(facts).not.toHaveProperty(inPart ? `checked ${rule}` : `in part: ${rule}`);
    expect(summary.split('only in part:')[1]?.split(/\W+/).includes(rule) ?? false).toBe(inPart);
  });

  it.each(cases(2))('does not count as checked: %s with %s', (rule, _, lines) => {
    const { facts, anomalies, summary } = judgePartial(lines);
    expect(anomalies.map(({ story }) => story)).toEqual([]);
    expect(facts).not.toHaveProperty(`checked ${rule}`);
    expect(facts).not.toHaveProperty(`in part: ${rule}`);
    expect(facts[`not checked: ${rule}`]).toMatch(/^needs /);
    expect(summary.split('Not checked:')[1]).toContain(` ${rule}`);
  });

  it('counts each checked step and each violation once', () => {
    const lead = (term: number, ...nodes: string[]) =>
      judgePartial([middle, ...nodes.map((node) => state(node, { term, role: 'leader' }))]);
    expect(lead(1, 'a', 'a', 'a').facts).toMatchObject({ 'checked ElectionSafety': 3 });
    expect(lead(1, 'a', 'b', 'b').facts).toMatchObject({ 'checked ElectionSafety': 3, ElectionSafety: 2 });
    const { facts } = judgePartial([...allMessages, enters(3)]);
    expect(facts).toMatchObject({ 'checked UpdateTerm': 1, UpdateTerm: 1 });
    const applies = (node: string, value: number) =>
      at(node, 'Apply', { from: 1, entries: [{ term: value, digest: value }] });
    const twice = judgePartial([middle, ...['a', 'b'].map(applies)]);
    expect(twice.facts).toMatchObject({ StateMachineSafety: 1 });
  });
});
