import { describe, expect, it } from 'vitest';
import type { Configuration, EntryRef } from '../../../../../src/core/history/trace.js';
import {
  accepted,
  after,
  append,
  broken,
  durable,
  elect,
  entry,
  follow,
  init,
  judge,
  type Line,
  NODES,
  PROLOGUE,
  receive,
} from '../trace.js';

const changeTo = (term: number, voters: string[], over: Partial<Configuration> = {}): EntryRef => ({
  term,
  digest: 90 + voters.length,
  configuration: { voters, ...over },
});
const commits = (node: string, term: number, commitIndex: number): Line => [
  node,
  { name: 'AdvanceCommit', term, commitIndex, leader: true },
];

describe('CommitQuorum', () => {
  /** n1 appends the change and commits it after this follower acknowledged it. */
  const change = (configuration: EntryRef, follower: string): Line[] => [
    append('n1', 1, 3, configuration),
    durable('n1', 1, 'n1', 3),
    receive('n1', follower, accepted(1, 3)),
    commits('n1', 1, 3),
  ];

  it('counts the copies of the voters in the latest configuration', async () => {
    expect(await after(...change(changeTo(1, ['n1', 'n3']), 'n3'))).toEqual([]);
    expect(await after(...change(changeTo(1, ['n1', 'n3']), 'n2'))).toEqual(['CommitQuorum']);
  });

  it('needs both majorities in joint consensus', async () => {
    const joint = changeTo(1, NODES, { next: ['n1', 'n3'] });
    expect(await after(...change(joint, 'n3'))).toEqual([]);
    expect(await after(...change(joint, 'n2'))).toEqual(['CommitQuorum']);
  });

  it('counts no copies of learners, and none of a leader that removed itself', async () => {
    expect(await after(...change(changeTo(1, ['n1', 'n3'], { learners: ['n2'] }), 'n2'))).toEqual(['CommitQuorum']);
    expect(await after(...change(changeTo(1, ['n2', 'n3']), 'n2'))).toEqual(['CommitQuorum']);
    expect(await after(...change(changeTo(1, ['n2']), 'n2'))).toEqual([]);
  });

  it('explains which nodes decide', async () => {
    const { anomalies } = await judge([...PROLOGUE, ...change(changeTo(1, ['n1', 'n3']), 'n2')]);
    expect(anomalies[0]?.title).toBe(
      'n1, leader of term 1, committed index 3 with 1 of the 2 durable copies that it needs from n1, n3',
    );
    expect(anomalies[0]?.story[0]).toBe(
      'The latest configuration in the log of n1 had the voters n1, n3. A node uses the latest configuration in its log, committed or not (thesis §4.1).',
    );
  });
});

describe('ElectionQuorum', () => {
  it('counts the votes of the voters in the latest configuration', async () => {
    const changed = [
      append('n1', 1, 3, changeTo(1, ['n2', 'n3'])),
      ...follow('n1', 'n2', 1, 3, changeTo(1, ['n2', 'n3'])),
    ];
    expect(await after(...changed, ...elect('n2', 2, 'n3', { n2: 3 }))).toEqual([]);
    expect(await after(...changed, ...elect('n2', 2, 'n1', { n1: 3, n2: 3 }))).toEqual(['ElectionQuorum']);
  });

  it('is no case of QuorumDistinct if a node outside the configuration voted', async () => {
    const alone = [append('n1', 1, 3, changeTo(1, ['n1', 'n3'])), ...elect('n1', 2, 'n2', { n1: 3, n2: 2 })];
    expect(await after(...alone)).toEqual(['ElectionQuorum']);
  });
});

describe('SnapshotConfiguration', () => {
  const change = changeTo(1, ['n1', 'n2']);
  const { configuration } = change;
  const changed = [append('n1', 1, 3, change, entry(1, 13))];
  const installs = (index: number, over: object): Line => [
    'n3',
    { name: 'InstallSnapshot', index, term: 1, log: [], ...over },
  ];

  it('a snapshot has the latest configuration up to its end', async () => {
    expect(await after(...changed, installs(4, { configuration }))).toEqual([]);
    expect(await after(...changed, installs(4, {}))).toEqual(['SnapshotConfiguration']);
    expect(await after(...changed, installs(2, {}))).toEqual([]);
    expect(await after(...changed, installs(2, { configuration }))).toEqual(['SnapshotConfiguration']);
  });

  it('also if its node is read before the log that has the change', async () => {
    const early = (over: object) => [init('n3'), installs(4, over), ...PROLOGUE.filter(([node]) => node !== 'n3')];
    expect(await broken([...early({ configuration }), ...changed])).toEqual([]);
    expect(await broken([...early({}), ...changed])).toEqual(['SnapshotConfiguration']);
  });

  it('also after a restart', async () => {
    const restarts = (over: object) =>
      init('n1', { term: 1, votedFor: 'n1', snapshotIndex: 4, snapshotTerm: 1, ...over });
    expect(await after(...changed, restarts({ configuration }))).toEqual([]);
    expect(await after(...changed, restarts({}))).toEqual(['SnapshotConfiguration']);
  });

  it('a cluster may begin with another configuration than all nodes', async () => {
    const begins = (over: object) => [
      ...NODES.map((node) => init(node, over)),
      ...elect('n1', 1, 'n2'),
      append('n1', 1, 1, entry(1, 0)),
      durable('n1', 1, 'n1', 1),
      commits('n1', 1, 1),
    ];
    expect(await broken(begins({ configuration: { voters: ['n1'] } }))).toEqual([]);
    expect(await broken(begins({}))).toEqual(['CommitQuorum']);
  });
});

describe('a node that lost its disk while it was no member', () => {
  const restarts = (joinedIndex: number) => init('n2', { joinedIndex });

  it('may have forgotten its term, its vote and its log', async () => {
    expect(await after(restarts(4))).toEqual([]);
    expect((await after(restarts(0))).sort()).toEqual(['LogSurvivesRestart', 'TermMonotonic']);
  });

  it('must keep what its next disk had', async () => {
    const entries = [entry(1, 0), entry(1, 11)];
    const returned = [restarts(4), append('n2', 1, 1, ...entries), durable('n2', 1, null, 2)];
    expect((await after(...returned, restarts(4))).sort()).toEqual(['LogSurvivesRestart', 'TermMonotonic']);
    expect(await after(...returned, restarts(7))).toEqual([]);
  });

  it('may vote again in a term in which it had voted', async () => {
    const again = (joinedIndex: number): Line[] => [
      restarts(joinedIndex),
      ['n2', { name: 'UpdateTerm', term: 1 }],
      ['n2', { name: 'Vote', term: 1, candidate: 'n3' }],
      durable('n2', 1, 'n3', 0),
    ];
    expect(await after(...again(4))).toEqual([]);
    expect(await after(...again(0))).toContain('VoteOnce');
  });
});
