import { describe, expect, it } from 'vitest';
import { raftSafety } from '../../../../../src/conformance/raft/safety/raft-safety.js';
import type { CheckResult } from '../../../../../src/core/contracts/checker.js';
import {
  accepted,
  after,
  append,
  appendEntries,
  durable,
  entry,
  init,
  judge,
  type Line,
  NODES,
  PROLOGUE,
  receive,
  requestVote,
  send,
} from '../trace.js';

const enters = (node: string, term: number): Line => [node, { name: 'UpdateTerm', term }];
const votes = (node: string, term: number, candidate: string): Line => [node, { name: 'Vote', term, candidate }];
const commits = (node: string, term: number, commitIndex: number): Line => [
  node,
  { name: 'AdvanceCommit', term, commitIndex, leader: false },
];
const BOTH = [entry(1, 0), entry(1, 11)];

describe('a restart', () => {
  it('is counted; the first start of a node is not', async () => {
    expect((await judge(PROLOGUE)).facts.restarts).toBe(0);
    expect((await judge([...PROLOGUE, init('n3'), init('n3')])).facts.restarts).toBe(2);
  });

  it('TermMonotonic: the term continues from the recovered one', async () => {
    expect(await after(enters('n3', 5), init('n3', { term: 1 }), enters('n3', 2))).toEqual([]);
    expect(await after(init('n3', { term: 3 }), enters('n3', 2))).toEqual(['TermMonotonic']);
  });

  it('TermMonotonic: a recovered term is durable', async () => {
    expect(await after(enters('n3', 2), init('n3', { term: 2 }), init('n3', { term: 1 }))).toEqual(['TermMonotonic']);
  });

  it('VoteOnce: a recovered vote counts', async () => {
    expect(await after(init('n3', { term: 2, votedFor: 'n1' }), votes('n3', 2, 'n2'))).toEqual(['VoteOnce']);
    const free = [init('n3', { term: 2 }), votes('n3', 2, 'n2'), durable('n3', 2, 'n2', 0)];
    expect(await after(enters('n3', 2), votes('n3', 2, 'n1'), ...free)).toEqual([]);
  });

  it('VoteSurvivesRestart: a recovered vote is durable', async () => {
    const again = [init('n3', { term: 2, votedFor: 'n1' }), init('n3', { term: 2 })];
    expect(await after(...again)).toEqual(['VoteSurvivesRestart']);
    const other = [votes('n3', 2, 'n2'), durable('n3', 2, 'n2', 0)];
    expect(await after(...again, ...other)).toEqual(['VoteOnce', 'VoteSurvivesRestart']);
  });

  it('VoteSurvivesRestart: a restart may find a vote whose sync is not recorded, or a later term without a vote', async () => {
    expect(await after(init('n3', { term: 1, votedFor: 'n1' }))).toEqual([]);
    expect(await after(init('n2', { term: 2, log: BOTH }))).toEqual([]);
  });

  it('VoteSurvivesRestart: the story says which vote the node found', async () => {
    const story = async (votedFor: string | null) =>
      (await judge([...PROLOGUE, init('n2', { term: 1, votedFor, log: BOTH })])).anomalies
        .filter(({ kind }) => kind === 'VoteSurvivesRestart')
        .map((anomaly) => anomaly.story[1]);
    expect(await story(null)).toEqual(['0.021 s: it restarted in the same term with no vote, so it may vote twice.']);
    expect(await story('n3')).toEqual([
      '0.021 s: it restarted in the same term with a vote for n3, so it may vote twice.',
    ]);
  });

  it('LogSurvivesRestart: a recovered log is durable', async () => {
    const unsynced = [enters('n3', 1), append('n3', 1, 1, ...BOTH)];
    expect(await after(...unsynced, init('n3', { term: 1, log: BOTH }), send('n3', 'n1', accepted(1, 2)))).toEqual([]);
    const shorter = [init('n3', { term: 1, log: BOTH }), init('n3', { term: 1, log: [entry(1, 0)] })];
    expect(await after(...unsynced, ...shorter)).toEqual(['LogSurvivesRestart']);
  });

  it('LogSurvivesRestart: the title says which entries are lost', async () => {
    const { anomalies } = await judge([...PROLOGUE, init('n2', { term: 1, votedFor: 'n1' })]);
    expect(anomalies[0]?.title).toBe('n2 lost the durable entries 1 to 2 in a restart');
    const one = await judge([...PROLOGUE, init('n2', { term: 1, votedFor: 'n1', log: BOTH.slice(0, 1) })]);
    expect(one.anomalies[0]?.title).toBe('n2 lost the durable entry 2 in a restart');
  });

  it('resets the commit index, because uncommitted entries may be lost', async () => {
    const former = [enters('n3', 1), append('n3', 1, 1, ...BOTH), commits('n3', 1, 2), init('n3')];
    const others = [receive('n3', 'n2', appendEntries(0)), append('n3', 0, 1, entry(0, 5), entry(0, 6))];
    const repairs = [enters('n3', 1), receive('n3', 'n1', appendEntries(1)), append('n3', 1, 1, ...BOTH)];
    expect(await after(...former, ...others, ...repairs)).toEqual([]);
  });

  it('StateMachineSafety: no entry is applied before the commit index has advanced again', async () => {
    const restart = init('n1', { term: 1, votedFor: 'n1', log: BOTH });
    const applies: Line = ['n1', { name: 'Apply', from: 1, entries: BOTH }];
    expect(await after(restart, applies)).toEqual(['StateMachineSafety']);
    expect(await after(restart, commits('n1', 1, 2), applies)).toEqual([]);
  });

  it('ends a leadership, so a candidate may move the node to a later term', async () => {
    const asked: Line[] = [receive('n1', 'n3', requestVote(2, 2, 1)), enters('n1', 2), votes('n1', 2, 'n3')];
    const restart = init('n1', { term: 1, votedFor: 'n1', log: BOTH });
    const sticky = async (...lines: Line[]) =>
      (await judge([...PROLOGUE, ...lines], NODES, 500_000)).anomalies.map(({ kind }) => kind);
    expect(await sticky(...asked)).toEqual(['LeaderStickiness']);
    expect(await sticky(restart, ...asked)).toEqual([]);
  });

  it('may hide that the node has just renewed a lease, so it waits for a whole timeout if its clock is known', () => {
    const titles = (afterUs: number, context: { steadyClocks: boolean; leases: boolean }) => {
      const checker = raftSafety({ nodes: NODES, stickToLeaderUs: 500_000, ...context });
      const steps = [init('n1', { term: 1 }), receive('n1', 'n3', requestVote(2, 2, 1)), enters('n1', 2)];
      for (const [position, [node, step]] of steps.entries())
        checker.observe({ kind: 'trace', node, timeUs: position === 0 ? 0 : afterUs, ...step });
      return (checker.conclude(1000) as CheckResult).anomalies.map(({ title, place }) => `${place}: ${title}`);
    };
    expect(titles(499_999, { steadyClocks: true, leases: true })).toEqual([
      'UpdateTerm: n1 entered term 2 for the candidate n3, though it had just restarted',
    ]);
    expect(titles(500_000, { steadyClocks: true, leases: true })).toEqual([]);
    expect(titles(1, { steadyClocks: true, leases: false })).toEqual([]);
    expect(titles(1, { steadyClocks: false, leases: true })).toEqual([]);
  });
});

describe('a node whose start is not in the trace', () => {
  it('is checked from its first event on, and the verdict is unknown', async () => {
    const { anomalies, verdict, summary } = await judge(PROLOGUE.slice(NODES.length));
    expect(anomalies).toEqual([]);
    expect(verdict).toBe('unknown');
    expect(summary).toMatch(/^n1, n2, n3 recorded no start/);
  });
});
