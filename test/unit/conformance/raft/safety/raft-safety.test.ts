import { describe, expect, it } from 'vitest';
import type { RaftStep } from '../../../../../src/core/history/trace.js';
import { matches } from '../../../../../src/results/verdict/matching.js';
import {
  accepts,
  answersVote,
  applies,
  asksVote,
  become,
  commits,
  E1,
  E2,
  enters,
  entriesAfter,
  LEGAL,
  n2Leads,
  snapshot,
  votes,
} from '../judge-steps.js';
import { append, durable, entry, init, judge, type Line, receive, send } from '../trace.js';

const after = (...lines: readonly Line[]) => judge([...LEGAL, ...lines]);
const broken = async (...lines: readonly Line[]) => [
  ...new Set((await after(...lines)).anomalies.map(({ kind }) => kind)),
];

const n1Restarts = (over: Partial<RaftStep & { name: 'InitState' }> = {}) =>
  init('n1', { term: 1, votedFor: 'n1', log: [E1, E2], ...over });

/** n3 has an empty log, and becomes leader without any vote but its own. */
const n3Usurps = (term: number): Line[] => [
  ...Array.from({ length: term }, (_, before) => [
    become.candidate('n3', before + 1),
    votes('n3', before + 1, 'n3'),
  ]).flat(),
  durable('n3', term, 'n3', 0),
  become.leader('n3', term, 'n3'),
];

it('a legal trace is valid, and each property has its evidence', async () => {
  const { verdict, properties = [] } = await after(...n2Leads);
  expect(verdict).toBe('valid');
  expect(properties.map(({ name, evidence }) => `${name}: ${evidence.count} ${evidence.unit}`)).toEqual([
    'Election Safety: 2 election',
    'Leader Append-Only: 2 committed entry',
    'Log Matching: 2 committed entry',
    'Leader Completeness: 1 leader log',
    'State Machine Safety: 2 committed entry',
    'Conformance to the spec: 0 step',
  ]);
  expect((await after()).properties?.[3]?.lacks).toBe('the leader never changed; try --nemesis kill:target=leader');
});

describe('after a refused step', () => {
  it("the specification's invariants are still checked", async () => {
    const { anomalies } = await after(...n3Usurps(1), append('n3', 1, 1, entry(1, 99)));
    expect(anomalies.find(({ kind }) => kind === 'LogMatching')).toMatchObject({
      title: 'logs of n1 and n3 have the same term at index 1, but differ at index 1',
      nodes: ['n1', 'n3'],
      place: 'Append',
    });
  });

  it('two leaders of a term are found, even if the first has restarted', async () => {
    const [anomaly] = (await after(n1Restarts(), ...n3Usurps(1))).anomalies;
    expect(anomaly?.story.slice(0, 2)).toEqual([
      '0.013 s: n1 became leader of term 1.',
      '0.041 s: n3 became leader of term 1, with votes from n3.',
    ]);
    const known = { checker: 'raft-safety', rule: 'ElectionSafety', place: 'BecomeLeader' };
    expect(anomaly && matches(known, { checker: 'raft-safety', anomaly }, 'exact')).toBe(true);
  });

  it('commits are remembered when their nodes have restarted', async () => {
    const forgotten = [n1Restarts(), init('n2', { term: 1, votedFor: 'n1', log: [E1, E2] })];
    const overwrites = [append('n3', 2, 1, entry(2, 0)), commits('n3', 2, 1, true)];
    expect(await broken(...forgotten, ...n3Usurps(2), ...overwrites)).toEqual([
      ...['StateMachineSafety', 'LeaderCompleteness', 'ElectionQuorum', 'CommitQuorum'],
    ]);
  });

  it('an invariant that the step breaks matches a known failure that names the refusal', async () => {
    const { anomalies } = await after(durable('n2', 1, null, 2));
    const known = { checker: 'raft-steps', rule: 'Durable', place: 'Durable' };
    expect(
      anomalies.map((anomaly) => [anomaly.kind, matches(known, { checker: 'raft-safety', anomaly }, 'exact')]),
    ).toEqual([['VoteOnce', true]]);
  });
});

const hears = (node: string, from: string, message: object): Line[] => [
  send(from, node, message),
  receive(node, from, message),
];
const n3Campaigns = [become.candidate('n3', 1), votes('n3', 1, 'n3'), durable('n3', 1, 'n3', 0)];
const n3CampaignsAgain = [...n3Campaigns, become.candidate('n3', 2), votes('n3', 2, 'n3'), durable('n3', 2, 'n3', 0)];
const n2Asks = [...n2Leads.slice(0, 3), ...hears('n3', 'n2', asksVote(2, 2, 1))];
const E3 = entry(1, 12);
const n2GetsE3 = [append('n1', 1, 3, E3), ...hears('n2', 'n1', entriesAfter(1, 2, 1, [E3], 1)), append('n2', 1, 3, E3)];

it.each<[string, string, Line[]]>([
  [
    'VoteOnce',
    'n2 voted for n1 and for n3 in term 1',
    [...n3Campaigns, ...hears('n2', 'n3', asksVote(1, 0, 0)), votes('n2', 1, 'n3')],
  ],
  [
    'VoteImpliesUpToDate',
    'whose log was less up-to-date',
    [...n3CampaignsAgain, ...hears('n2', 'n3', asksVote(2, 0, 0)), enters('n2', 2), votes('n2', 2, 'n3')],
  ],
  [
    'VoteImpliesDurable',
    'before the vote was durable',
    [...n2Asks, enters('n3', 2), votes('n3', 2, 'n2'), send('n3', 'n2', answersVote(2, true))],
  ],
  [
    'VoteRefused',
    'n3 refused its vote in term 2 to n2',
    [...n2Asks, enters('n3', 2), send('n3', 'n2', answersVote(2, false))],
  ],
  ['CandidateLog', 'misreported where its log ends', [...n3Campaigns, send('n3', 'n1', asksVote(1, 5, 1))]],
  ['ElectionQuorum', 'with 1 of the 2 votes that it needs', n3Usurps(1)],
  ['QuorumDistinct', 'counting a vote more than once', [...n3Campaigns, become.leader('n3', 1, 'n3', 'n3')]],
  [
    'HigherTermEntered',
    'n1 stayed in term 1',
    [...n2Leads, ...hears('n1', 'n2', entriesAfter(2, 2, 1, [])), append('n1', 1, 3, E3)],
  ],
  ['TermMonotonic', 'restarted in term 0', [n1Restarts({ term: 0, votedFor: null })]],
  ['VoteSurvivesRestart', 'forgot that it had voted for n1', [n1Restarts({ votedFor: null })]],
  ['LogSurvivesRestart', 'n1 lost the durable entry 2', [n1Restarts({ log: [E1] })]],
  ['LogMatching', 'the same term at index 2', [n1Restarts({ log: [E1, E3] })]],
  ['LeaderAppendOnly', 'n1 removed entry 3', [append('n1', 1, 3, E3), append('n1', 1, 3, entry(1, 13))]],
  ['CommitRule', 'of the earlier term 1', [...n2Leads, commits('n2', 2, 2, true)]],
  ['CommitQuorum', 'with 0 of the 2 durable copies', [append('n1', 1, 3, E3), commits('n1', 1, 3, true)]],
  ['AckImpliesDurable', 'durable only up to 2', [...n2GetsE3, send('n2', 'n1', accepts(1, 3))]],
  ['AckedEntryNotTruncated', 'acknowledged everything up to 2', [append('n2', 1, 2)]],
  ['TruncateOnlyOnConflict', 'without a conflict', [...n2GetsE3, append('n2', 1, 3)]],
  ['CommittedLogAppendOnly', 'its commit index was 1', [append('n2', 1, 1)]],
  ['AppliedMonotonic', 'applied index 2 after index 2', [applies('n1', 2, E2)]],
  ['StateMachineSafety', 'but its commit index was 1', [applies('n2', 2, E2)]],
  ['PreVoteAnswered', 'n2 did not answer', [0, 1].map(() => receive('n2', 'n3', asksVote(2, 0, 0, true)))],
  [
    'SnapshotConfiguration',
    'with a different configuration',
    [n1Restarts({ snapshotIndex: 2, snapshotTerm: 1, log: [], configuration: { voters: ['n1'] } })],
  ],
  [
    'ConfigurationInUse',
    'n2 used a configuration other',
    [['n2', { name: 'UseConfiguration', configuration: { voters: ['n2'] } }], ...n2GetsE3],
  ],
])('%s: "%s"', async (rule, words, lines) => {
  expect((await after(...lines)).anomalies.find(({ kind }) => kind === rule)?.title).toContain(words);
});

describe('what no consistent cut shows', () => {
  it('a node restarts with an altered entry that no other node has', async () => {
    const synced = [append('n1', 1, 3, E3), durable('n1', 1, 'n1', 3)];
    expect(await broken(...synced, n1Restarts({ log: [E1, E2, E3] }))).toEqual([]);
    expect((await after(...synced, n1Restarts({ log: [E1, E2, entry(1, 13)] }))).anomalies).toMatchObject([
      { kind: 'LogMatching', place: 'InitState', title: expect.stringContaining('an earlier and a later log of n1') },
    ]);
  });

  it('an entry is altered on its way to a follower', async () => {
    const arrivesAs = (arrived: typeof E3) => [
      append('n1', 1, 3, E3),
      receive('n2', 'n1', entriesAfter(1, 2, 1, [arrived], 1)),
      append('n2', 1, 3, arrived),
    ];
    expect(await broken(...arrivesAs(E3))).toEqual([]);
    expect(await broken(...arrivesAs(entry(1, 13)))).toEqual(['LogMatching']);
  });

  it('a node drops a committed entry before the snapshot that replaces it is durable', async () => {
    const installs: Line[] = [
      append('n1', 1, 3, E3),
      ...hears('n2', 'n1', snapshot(1, 3, 1)),
      ['n2', { name: 'InstallSnapshot', index: 3, term: 1, log: [] }],
    ];
    const restarts = (...log: (typeof E3)[]) => init('n2', { term: 1, votedFor: 'n1', log });
    expect(await broken(...installs, restarts(E1, E2))).not.toContain('LogSurvivesRestart');
    expect(await broken(...installs, restarts(E1))).toContain('LogSurvivesRestart');
  });
});

it('a snapshot is not blamed for a configuration that a corrupt log lacks', async () => {
  const configuration = { voters: ['n1', 'n2'] };
  const recovers = init('n3', { term: 1, snapshotIndex: 2, snapshotTerm: 1, configuration });
  expect(await broken(recovers)).toContain('SnapshotConfiguration');
  expect(await broken(n1Restarts({ log: [entry(1, 5), E2] }), recovers)).not.toContain('SnapshotConfiguration');
});

it('LeaderStickiness lasts for the election timeout after a message from the leader', async () => {
  const lines = [...LEGAL, ...n3CampaignsAgain, ...hears('n2', 'n3', asksVote(2, 0, 0)), enters('n2', 2)];
  expect((await judge(lines, 17_000)).anomalies[0]?.story[0]).toBe('0.028 s: n2 heard from the leader of term 1.');
  expect((await judge(lines, 16_000)).anomalies).toEqual([]);
});

describe('a read that bypasses the log', () => {
  const arrives: Line = ['n1', { name: 'ReadRequest', term: 1, read: 1, readIndex: 2, round: 2 }];
  const served = (how: 'lease' | 'read-index' | 'follower'): Line => [
    'n1',
    { name: 'ServeRead', term: 1, how, reads: [1], index: 2 },
  ];
  const n2Commits = [
    ...n2Leads,
    durable('n2', 2, 'n2', 3),
    ...hears('n3', 'n2', entriesAfter(2, 0, 0, [E1, E2, entry(2, 0)])),
    append('n3', 2, 1, E1, E2, entry(2, 0)),
    durable('n3', 2, 'n2', 3),
    ...hears('n2', 'n3', accepts(2, 3)),
    commits('n2', 2, 3, true),
  ];

  it('sees what any leader had committed when it arrived', async () => {
    expect(await broken(arrives, ...n2Commits, served('read-index'))).toEqual([]);
    expect(await broken(...n2Commits, arrives, served('read-index'))).toEqual(['ReadFreshness']);
    expect(await broken(...n2Commits, served('follower'))).toEqual([]);
  });

  it('is not served by lease once a later term has a leader', async () => {
    expect(await broken(served('lease'), ...n2Leads)).toEqual([]);
    expect(await broken(...n2Leads, served('lease'))).toEqual(['LeaseDisjoint']);
  });
});
