import { describe, expect, it } from 'vitest';
import { MessageCoverage } from '../../../../../src/conformance/raft/reach/message-coverage.js';
import { replayEvent } from '../../../../../src/core/history/raft/network-trace.js';
import type { PartialMessage, PartialStep } from '../../../../../src/core/history/raft/schema.js';
import { memoized } from '../../../../../src/core/kernel/maps.js';

type Steps = readonly (readonly [node: string, step: PartialStep])[];

const send = (from: string, to: string, message: PartialMessage): Steps => [[from, { name: 'Send', to, message }]];
const pass = (from: string, to: string, message: PartialMessage): Steps => [
  ...send(from, to, message),
  [to, { name: 'Receive', from, message }],
];
const restart = (node: string, fields = {}): Steps => [[node, { name: 'InitState', ...fields }]];

const asks = (from: string, to: string, term: number, [lastLogIndex, lastLogTerm] = [0, 0], preVote = false) =>
  pass(from, to, { type: 'RequestVote', term, lastLogIndex, lastLogTerm, preVote });
const votes = (from: string, to: string, term: number, granted = true, preVote = false) =>
  pass(from, to, { type: 'RequestVoteResponse', term, granted, preVote });
const appends = (from: string, to: string, term: number, prev: number[], terms: number[], leaderCommit = 0) =>
  pass(from, to, {
    type: 'AppendEntries',
    term,
    prevLogIndex: prev[0],
    prevLogTerm: prev[1],
    entries: terms.map((each) => ({ term: each })),
    leaderCommit,
  });
const acks = (from: string, to: string, term: number, matchIndex: number) =>
  pass(from, to, { type: 'AppendEntriesResponse', term, success: true, matchIndex });
const rejects = (from: string, to: string, term: number) =>
  pass(from, to, { type: 'AppendEntriesResponse', term, success: false });

/** n1 leads term 1, and n2 has its three entries. */
const LED = [appends('n1', 'n2', 1, [0, 0], [1, 1, 1]), acks('n2', 'n1', 1, 3)];
const VOTED = [asks('n1', 'n2', 1), votes('n2', 'n1', 1)];
const N3_LEADS = appends('n3', 'n2', 2, [3, 1], [2]);

function coverageOf(steps: readonly Steps[], groupOf = (_at: number) => '') {
  const coverage = new MessageCoverage();
  const group = memoized(() => coverage.ofGroup());
  for (const [at, some] of steps.entries())
    for (const [node, step] of some) replayEvent({ ...step, node, timeUs: at, file: '', line: 0 }, group(groupOf(at)));
  return coverage.conclude();
}

const timesOf = (name: string, steps: readonly Steps[]) => coverageOf(steps).find((each) => each.name === name)?.times;

/** For each situation: the steps before, the steps that prove it, and similar steps that do not. */
// biome-ignore format: a table
const CASES: readonly (readonly [string, Steps[], Steps[], Steps[]])[] = [
  ['leader change', LED, [N3_LEADS], [asks('n3', 'n2', 2)]],
  ['split vote', [asks('n1', 'n2', 1), asks('n3', 'n2', 1)], [N3_LEADS], [...LED, N3_LEADS]],
  ['two leaders at one time', [...LED, N3_LEADS], [appends('n1', 'n2', 1, [3, 1], [])], [appends('n3', 'n1', 2, [3, 1], [])]],
  ['candidate lacks a committed entry', [appends('n1', 'n2', 1, [3, 1], [], 3)], [asks('n3', 'n2', 2, [2, 1])], [asks('n3', 'n2', 2, [3, 1])]],
  ['vote requested from a follower', LED, [asks('n3', 'n2', 1)], [asks('n3', 'n2', 2), asks('n1', 'n2', 1)]],
  ['commit index beyond the compared entry', LED, [appends('n3', 'n2', 2, [1, 1], [], 2)], [appends('n3', 'n2', 2, [3, 1], [], 4)]],
  ["follower behind the leader's snapshot", LED, [send('n1', 'n3', { type: 'InstallSnapshot', term: 1 })], [send('n1', 'n3', { type: 'Other', term: 1 })]],
  ['vote granted', [asks('n1', 'n2', 1)], [votes('n2', 'n1', 1)], [votes('n2', 'n1', 1, true, true)]],
  ['vote refused (lower term)', [asks('n1', 'n2', 1)], [votes('n2', 'n1', 2, false)], [votes('n2', 'n1', 1, false)]],
  ['vote refused (already given)', [...VOTED, asks('n3', 'n2', 1)], [votes('n2', 'n3', 1, false)], [asks('n3', 'n2', 2), votes('n2', 'n3', 2, false)]],
  ['vote refused (stale log)', LED, [asks('n3', 'n2', 2, [2, 1]), votes('n2', 'n3', 2, false)], [asks('n3', 'n2', 3, [2, 2]), votes('n2', 'n3', 3, false)]],
  ['grant too late', [asks('n1', 'n3', 1)], [...LED, votes('n3', 'n1', 1)], [votes('n3', 'n1', 1)]],
  ['election lost to a leader', [], [asks('n2', 'n3', 1), ...LED], [...VOTED, ...LED]],
  ['message of an earlier term', [], [asks('n2', 'n3', 2), asks('n1', 'n2', 1)], [asks('n2', 'n3', 2, [0, 0], true), asks('n1', 'n2', 1)]],
  ['answer to a former leadership', [appends('n1', 'n3', 3, [0, 0], [])], [acks('n2', 'n1', 1, 3)], [acks('n2', 'n1', 3, 0)]],
  ['entries rejected (lower term)', [appends('n1', 'n2', 1, [3, 1], [])], [rejects('n2', 'n1', 2)], [rejects('n2', 'n1', 1)]],
  ['entries rejected (same term)', [appends('n1', 'n2', 1, [3, 1], [])], [rejects('n2', 'n1', 1)], [rejects('n2', 'n1', 2)]],
  ['entries old', LED, [appends('n1', 'n2', 1, [0, 0], [1])], [appends('n1', 'n2', 1, [1, 1], [])]],
  ['conflicting suffix dropped', LED, [appends('n3', 'n2', 2, [2, 1], [2]), acks('n2', 'n3', 2, 3)], [N3_LEADS, acks('n2', 'n3', 2, 4)]],
  ['conflicting suffix dropped', LED, [appends('n3', 'n1', 2, [2, 1], [2]), acks('n1', 'n3', 2, 3)], [restart('n1'), appends('n3', 'n1', 2, [2, 1], [2]), acks('n1', 'n3', 2, 3)]],
  ['leader commits entries of its term', LED, [appends('n1', 'n2', 1, [3, 1], [], 3)], [appends('n3', 'n2', 2, [3, 1], [2], 4)]],
  ['leader commits entries of earlier terms', LED, [N3_LEADS, appends('n3', 'n2', 2, [4, 2], [], 4)], [appends('n1', 'n2', 1, [3, 1], [], 3), N3_LEADS, appends('n3', 'n2', 2, [4, 2], [], 4)]],
  ['restart after voting in the same term', [...VOTED, restart('n2')], LED, [N3_LEADS, acks('n2', 'n3', 2, 4)]],
  ['vote requested again after a restart', VOTED, [restart('n2'), asks('n3', 'n2', 1)], [restart('n2', { joinedIndex: 0 }), asks('n3', 'n2', 1)]],
];

describe('the situations that messages show', () => {
  it.each(CASES)('count "%s" only if the messages prove it', (name, before, proving, similar) => {
    expect([proving, similar].map((steps) => timesOf(name, [...before, ...steps]))).toEqual([1, 0]);
  });

  it('all have a case, and none has a rarity, by which a certification would require it', () => {
    const all = coverageOf([]);
    expect(all.map(({ name }) => name)).toEqual([...new Set(CASES.map(([name]) => name))]);
    expect(all.filter(({ rarity, times }) => rarity ?? times)).toEqual([]);
  });

  it('have the time at which they were first reached', () => {
    const [leaderChange] = coverageOf([...LED, N3_LEADS, appends('n1', 'n2', 3, [3, 1], [])]);
    expect(leaderChange).toMatchObject({ name: 'leader change', times: 2, firstUs: 2 });
  });

  it('never join the messages of two Raft groups', () => {
    const [leaderChange] = coverageOf([...LED, N3_LEADS], (at) => (at < 2 ? 'a' : 'b'));
    expect(leaderChange).toMatchObject({ name: 'leader change', times: 0 });
  });
});
