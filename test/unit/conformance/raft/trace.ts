import { raftCheckers } from '../../../../src/conformance/raft/checkers.js';
import type { CheckResult } from '../../../../src/core/contracts/checker.js';
import type { RaftStep, TraceEvent } from '../../../../src/core/history/trace.js';

/** A step of a node. Its time follows from its position in the trace. */
export type Line = readonly [node: string, step: RaftStep];

export const NODES = ['n1', 'n2', 'n3'];

export const entry = (term: number, digest: number) => ({ term, digest });

export const init = (node: string, over: Partial<RaftStep & { name: 'InitState' }> = {}): Line => [
  node,
  { name: 'InitState', term: 0, votedFor: null, snapshotIndex: 0, snapshotTerm: 0, log: [], ...over },
];

export const durable = (node: string, term: number, votedFor: string | null, lastIndex: number): Line => [
  node,
  { name: 'Durable', term, votedFor, lastIndex },
];

export const append = (
  node: string,
  term: number,
  from: number,
  ...entries: { term: number; digest: number }[]
): Line => [node, { name: 'Append', term, from, entries }];

export const send = (node: string, to: string, message: object): Line => [node, { name: 'Send', to, message }];
export const receive = (node: string, from: string, message: object): Line => [
  node,
  { name: 'Receive', from, message },
];

export const granted = (term: number) => ({ type: 'RequestVoteResponse', term, preVote: false, granted: true });
export const accepted = (term: number, matchIndex: number) => ({
  type: 'AppendEntriesResponse',
  term,
  success: true,
  matchIndex,
});
export const appendEntries = (term: number) => ({ type: 'AppendEntries', term, prevLogIndex: 0, entries: [] });

/** `candidate` wins `term` with the vote of `voter`, in legal steps. */
export function elect(candidate: string, term: number, voter: string, logs: Record<string, number> = {}): Line[] {
  return [
    [candidate, { name: 'BecomeCandidate', term }],
    [candidate, { name: 'Vote', term, candidate }],
    durable(candidate, term, candidate, logs[candidate] ?? 0),
    [voter, { name: 'UpdateTerm', term }],
    [voter, { name: 'Vote', term, candidate }],
    durable(voter, term, candidate, logs[voter] ?? 0),
    send(voter, candidate, granted(term)),
    receive(candidate, voter, granted(term)),
    [candidate, { name: 'BecomeLeader', term, voters: [candidate, voter] }],
  ];
}

/** `leader` and `follower` append these entries at `from` and sync them; then the leader commits and applies them. */
export function replicate(
  leader: string,
  follower: string,
  term: number,
  from: number,
  ...entries: { term: number; digest: number }[]
): Line[] {
  const last = from + entries.length - 1;
  return [
    append(leader, term, from, ...entries),
    durable(leader, term, leader, last),
    ...follow(leader, follower, term, from, ...entries),
    [leader, { name: 'AdvanceCommit', term, commitIndex: last, leader: true }],
    [leader, { name: 'Apply', from, entries }],
  ];
}

/**
 * The follower's part of {@link replicate}, until the leader receives the acknowledgement. n3 has not voted in term 1.
 */
export function follow(
  leader: string,
  follower: string,
  term: number,
  from: number,
  ...entries: { term: number; digest: number }[]
): Line[] {
  const last = from + entries.length - 1;
  return [
    receive(follower, leader, appendEntries(term)),
    append(follower, term, from, ...entries),
    durable(follower, term, term === 1 && follower === 'n3' ? null : leader, last),
    send(follower, leader, accepted(term, last)),
    receive(leader, follower, accepted(term, last)),
  ];
}

/** Of three nodes, n1 leads term 1 and has committed entries 1 and 2 with n2. */
export const PROLOGUE: readonly Line[] = [
  ...NODES.map((node) => init(node)),
  ...elect('n1', 1, 'n2'),
  ...replicate('n1', 'n2', 1, 1, entry(1, 0), entry(1, 11)),
];

export async function judge(lines: readonly Line[], stickToLeaderUs?: number): Promise<CheckResult> {
  const settings = { preVote: false, stickToLeader: true, stickToLeaderUs };
  const checker = raftCheckers({ nodes: NODES, inOrder: true, steadyClocks: true }, settings)[0];
  lines.forEach(([node, step], index) => {
    checker.observe({ ...step, kind: 'trace', timeUs: index * 1000, node } as TraceEvent);
  });
  return checker.conclude(1000);
}
