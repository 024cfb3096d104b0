import { describe, expect, it } from 'vitest';
import { brokenRules, judgePartial, type TraceLine } from '../../../../support/partial-traces.js';
import { LEGAL } from '../judge-steps.js';
import {
  at,
  brings,
  election,
  ends,
  entries,
  heartbeat,
  hidingLog,
  NODES,
  type Pair,
  passed,
  receive,
  recorded,
  replicated,
  send,
  silent,
  starts,
  state,
} from './partial-steps.js';

const header = (over: object): TraceLine => ({ kind: 'header', format: 'assay-trace/1', ...over });
const kinds = ['starts', 'roles', 'appends', 'commits', 'sends', 'receives'];
const campaign = [at('a', 'BecomeCandidate', { term: 1 }), at('a', 'Vote', { term: 1, candidate: 'a' })];
const leads = at('a', 'BecomeLeader', { term: 1 });
/** Shows that the trace records whether votes are granted. */
const refused = receive('c', 'a', 'RequestVoteResponse', { term: 0, granted: false });
const vote = { term: 1, granted: true };
const snapshot = { term: 1, lastIncludedIndex: 5, lastIncludedTerm: 1 };
const follows = [at('b', 'UpdateTerm', { term: 1 }), at('b', 'BecomeFollower', { term: 1, leader: 'a' })];
/** b installs a snapshot that it has received, or not. */
const installs = (fields: object, received = true) => [
  recorded('starts', 'roles', 'appends', 'receives'),
  ...starts,
  receive('c', 'a', 'InstallSnapshot', snapshot),
  ...(received
    ? [receive('b', 'a', 'InstallSnapshot', snapshot)]
    : [receive('b', 'a', 'AppendEntries', { ...heartbeat, prevLogIndex: 0, prevLogTerm: 0, leaderCommit: 0 })]),
  ...follows,
  at('b', 'InstallSnapshot', fields),
];

/** b receives a message that a did not send, although a's trace has not ended. */
const unsent = [
  ...passed('a', 'c', 'RequestVoteResponse', { term: 0, granted: false }),
  receive('b', 'a', 'RequestVoteResponse', { term: 0, granted: false }),
  ...passed('b', 'a', 'RequestVoteResponse', { term: 0, granted: false }),
];

const PAIRS: Readonly<Record<string, Pair>> = {
  'a leader before the voters are recorded': [
    [recorded(...kinds), ...starts, refused, ...campaign, leads, state('b', { voters: [['a']] })],
    'BecomeLeader',
    [recorded(...kinds), ...starts, refused, ...campaign, leads, state('b', { term: 0 })],
  ],
  'a leader if the trace mentions nodes outside the cluster': [
    [
      header({ recorded: kinds, nodes: NODES }),
      ...starts,
      refused,
      ...campaign,
      leads,
      receive('c', 'd', 'AppendEntries', { term: 0 }),
    ],
    'BecomeLeader',
    [
      header({ recorded: kinds, nodes: NODES }),
      ...starts,
      refused,
      ...campaign,
      leads,
      receive('c', 'b', 'AppendEntries', { term: 0 }),
    ],
  ],
  'a leader with a majority of the recorded voters': [
    [
      recorded(...kinds),
      ...starts,
      state('a', { voters: [['a', 'b']] }),
      ...campaign,
      receive('a', 'b', 'RequestVoteResponse', vote),
      leads,
    ],
    'BecomeLeader',
    [
      recorded(...kinds),
      ...starts,
      state('a', { voters: [['a', 'b']] }),
      ...campaign,
      receive('a', 'c', 'RequestVoteResponse', vote),
      leads,
    ],
  ],
  'a leader with majorities of both lists while membership changes': [
    [
      recorded(...kinds),
      ...starts,
      state('a', { voters: [['a'], ['b']] }),
      ...campaign,
      receive('a', 'b', 'RequestVoteResponse', vote),
      leads,
    ],
    'BecomeLeader',
    [
      recorded(...kinds),
      ...starts,
      state('a', { voters: [['a'], ['b']] }),
      ...campaign,
      receive('a', 'c', 'RequestVoteResponse', vote),
      leads,
    ],
  ],
  'the installation of a received snapshot': [
    installs({ index: 5, term: 1, log: [] }),
    'InstallSnapshot',
    installs({ index: 5, term: 1, log: [] }, false),
  ],
  'the installation of a shorter snapshot than the received one': [
    installs({ index: 4, term: 1, log: [] }),
    'InstallSnapshot',
    installs({ index: 6, term: 1, log: [] }),
  ],
  'a snapshot that ends after the commit index': [
    [...installs({ index: 3, term: 1, log: [] }), at('b', 'InstallSnapshot', { index: 5, term: 1, log: [] })],
    'InstallSnapshot',
    [...installs({ index: 5, term: 1, log: [] }), at('b', 'InstallSnapshot', { index: 4, term: 1, log: [] })],
  ],
  'the end of the log after a snapshot': [
    [...installs({ index: 5, term: 1, log: entries(1, 9) }), state('b', { lastIndex: 6 })],
    'AcceptAppendEntriesRequest',
    [...installs({ index: 5, term: 1, log: entries(1, 9) }), state('b', { lastIndex: 5 })],
  ],
  'a longer log after a snapshot without the log that follows': [
    [...installs({ index: 5, term: 1 }), state('b', { lastIndex: 6 })],
    'AcceptAppendEntriesRequest',
    [...installs({ index: 5, term: 1 }), state('b', { lastIndex: 4 })],
  ],
  'the commit index after a snapshot': [
    [...installs({ index: 5, term: 1, log: entries(1, 9) }), state('b', { commitIndex: 5 })],
    'CommitMonotonic',
    [...installs({ index: 5, term: 1, log: entries(1, 9) }), state('b', { commitIndex: 4 })],
  ],
  'the applied index after a snapshot': [
    [...installs({ index: 5, term: 1, log: [] }), state('b', { applied: 5 })],
    'Apply',
    [...installs({ index: 5, term: 1, log: [] }), state('b', { applied: 4 })],
  ],
  'any applied index after a snapshot without its index': [
    [...installs({ index: 5, term: 1, log: [] }), at('b', 'InstallSnapshot'), state('b', { applied: 9, lastIndex: 9 })],
    'CommitMonotonic',
    [...installs({ index: 5, term: 1, log: [] }), at('b', 'InstallSnapshot'), state('b', { commitIndex: 4 })],
  ],
  'a follower that records its leader': [
    [...replicated, at('c', 'BecomeFollower', { term: 1, leader: 'a' })],
    'ElectionSafety',
    [recorded('starts'), ...replicated, at('c', 'BecomeFollower', { term: 1, leader: 'b' })],
  ],
  'a message of a restarted node, which may not have recorded its last sends': [
    [
      ...replicated,
      at('a', 'InitState', { term: 1, votedFor: 'a' }),
      receive('b', 'a', 'AppendEntries', heartbeat),
      ...passed('b', 'a', 'RequestVoteResponse', { term: 1, granted: false }),
    ],
    'ReceivedWasSent',
    [
      ...replicated,
      receive('b', 'a', 'AppendEntries', heartbeat),
      ...passed('b', 'a', 'RequestVoteResponse', { term: 1, granted: false }),
    ],
  ],
  'a message of a node whose trace begins in the middle': [
    [...starts.slice(1), ...unsent],
    'ReceivedWasSent',
    [...starts, ...unsent],
  ],
};

describe('raftPartial and the cluster', () => {
  it.for(Object.entries(PAIRS))('allows %s, and rejects a similar illegal trace', ([, [legal, rule, wrong]]) => {
    expect(judgePartial(legal).anomalies.map(({ story }) => story)).toEqual([]);
    expect(brokenRules(judgePartial(wrong))).toEqual([rule]);
  });
});

describe('the verdict of raftPartial', () => {
  it('counts the steps by name', () => {
    const { facts, summary, verdict } = judgePartial(replicated);
    expect(verdict).toBe('valid');
    expect(facts).toMatchObject({ consumed: 21 - 1, foreign: 0, 'step InitState': 3, 'step BecomeLeader': 1 });
    expect(summary).toMatch(
      /^All 20 steps of 3 nodes are steps of the specification, as far as the trace records them\./,
    );
  });

  it('lists what is not recorded, and the rules that were not checked', () => {
    const { summary, facts } = judgePartial(election);
    expect(summary).toContain(" Not recorded: roles, the log's length, commit indexes,");
    expect(facts['not recorded: commit indexes']).toBe('');
    expect(summary).toMatch(/ Not checked: .*ClientRequest.*\.$/);
    const wrong = judgePartial([...election, at('b', 'UpdateTerm', { term: 0 }), at('b', 'UpdateTerm', { term: 0 })]);
    expect(wrong.summary).toMatch(
      /^Not steps of Raft \(TermMonotonic\): b was in term 0 .*\. Not recorded: .*Not checked: /,
    );
  });

  it('is unknown if no rule could be checked', () => {
    const { verdict, summary } = judgePartial(NODES.map((node) => at(node, 'Compact', { index: 1 })));
    expect([verdict, summary]).toEqual([
      'unknown',
      expect.stringContaining('has too little information to check any rule'),
    ]);
    const led = judgePartial(
      starts.flatMap((line) => [line, send(line.node as string, 'a', 'RequestVoteResponse', { term: 0 })]),
    );
    expect(led.verdict).toBe('unknown');
  });

  it('counts lines as events, even if a line has several steps', () => {
    const ready = (name: string, term: number): TraceLine => ({
      name,
      nid: '1',
      role: 'StateFollower',
      log: 2,
      state: { term, vote: '0', commit: 1 },
    });
    // The third line records both the state that the second loaded and the node's current state.
    const lines = [ready('InitState', 0), ready('BecomeFollower', 2), ready('Ready', 2), ready('Ready', 1)];
    expect(judgePartial(lines).anomalies.map(({ title }) => title)).toEqual(['n1 was in term 1 (event 3 of n1)']);
  });

  it('names nodes that are not in the cluster', () => {
    const given = judgePartial(
      [...replicated, at('y', 'InitState'), at('x', 'InitState'), at('x', 'InitState')],
      NODES,
    );
    expect(given.summary).toContain('3 of 23 events are not steps of this cluster (their nodes: x, y), so the trace');
    expect(given.facts).toMatchObject({ foreign: 3, consumed: 20 });
  });

  it('counts unreadable lines', () => {
    const line = (name: string): TraceLine => ({
      name,
      nid: '1',
      role: 'StateFollower',
      log: 2,
      state: { term: 0, vote: '0', commit: 1 },
    });
    const { facts, summary, verdict } = judgePartial([line('InitState'), line('Ready'), line('Mystery')]);
    expect(verdict).toBe('unknown');
    expect(facts).toMatchObject({ consumed: 2, foreign: 1 });
    expect(summary).toMatch(/^1 of 3 events is not a step of this cluster, so the trace was not checked completely\./);
  });

  it('shows the possible states before a line, including unrecorded changes', () => {
    const { anomalies } = judgePartial([...hidingLog([], 0), brings(1, 0, 0, [1]), ends(1, 0), ends(1, 2)]);
    expect(anomalies).toHaveLength(1);
    expect(anomalies[0]?.story[0]).toMatch(/it was in one of 2 states: .*log to index 0, .*; or .*log to index 1,/);
  });

  it('shows the time if it is recorded, and the section of the rule', () => {
    const fell = (fields: object) =>
      judgePartial([...election, { ...at('b', 'UpdateTerm', { term: 0 }), ...fields }]).anomalies[0];
    expect(fell({ timeUs: 1_500_000 })).toMatchObject({ fromUs: 1_500_000, toUs: 1_500_000 });
    expect(fell({ timeUs: 1_500_000 })?.story[0]).toMatch(
      /\(trace\.ndjson, line \d+, at 1\.5\d* s by its clock\), it was/,
    );
    expect(fell({})).not.toHaveProperty('fromUs');
    expect(fell({})?.story[0]).toMatch(/\(trace\.ndjson, line \d+\), it was/);
    expect(fell({})?.story[3]).toBe("TermMonotonic (§5.1): A server's term never decreases.");
  });

  it('gives the reason for an unknown verdict', () => {
    expect(judgePartial([]).summary).toMatch(/^The trace is empty, so no step was checked\./);
    const led = [...silent, at('b', 'Append', { from: 1, entries: [{}] }), state('b', { lastIndex: 1 })];
    expect(judgePartial(led).summary).toMatch(
      /^The trace \(5 steps of 3 nodes\) has no leader, so hardly any rule was checked\./,
    );
    expect(judgePartial(led).verdict).toBe('unknown');
    // The summary has no list of missing records if none is missing.
    expect(judgePartial(LEGAL.map(([node, step]) => at(node, step.name, step))).summary).toMatch(
      /^All 37 steps of 3 nodes are steps of the specification, as far as the trace records them\. Not checked: /,
    );
  });
});
