import { describe, expect, it } from 'vitest';
import { parallelRaft } from '../../../../spec/parallel-raft/parallel-raft.js';
import { parallelRaftCheckers } from '../../../../src/conformance/parallel-raft/checkers.js';
import type { CheckResult } from '../../../../src/core/contracts/checker.js';
import type { TraceEvent } from '../../../../src/core/history/trace.js';

/** Judges the trace of node a in a cluster of a, b and c, whose look-behind window has one entry. */
function judge(steps: readonly object[]): CheckResult {
  const [, checker] = parallelRaftCheckers({ nodes: ['a', 'b', 'c'], inOrder: false }, { lookBehind: 1 });
  for (const [timeUs, step] of steps.entries())
    checker.observe({ kind: 'trace', timeUs, node: 'a', ...step } as TraceEvent);
  return checker.conclude(0) as CheckResult;
}

const noOp = (index: number, term = 1) => ({ index, term, digest: 0, touches: [], conflicts: [] });
const entry = (index: number, key = `k${index}`, conflicts: number[] = []) => ({
  index,
  term: 1,
  digest: index,
  touches: [key],
  conflicts,
});
const other = (index: number) => ({ ...entry(index), digest: 99 });

const start = (state: object = {}) => ({
  name: 'StartNode',
  term: 0,
  votedFor: null,
  mergeTerm: 0,
  snapshotIndex: 0,
  entries: [],
  ...state,
});
const receive = (message: object, from = 'b') => ({ name: 'Receive', from, message });
const send = (message: object, to = 'b') => ({ name: 'Send', to, message });
const enter = (term: number) => ({ name: 'UpdateTerm', term });
const campaign = (term: number) => ({ name: 'BecomeCandidate', term });
const vote = (candidate: string) => ({ name: 'Vote', candidate });
const merge = (term: number, ...entries: object[]) => ({
  name: 'MergeLogs',
  term,
  voters: ['a', 'b'],
  from: 1,
  entries,
});
const adopt = (...entries: object[]) => ({ name: 'AdoptLog', term: 1, snapshot: null, from: 1, entries });
const accept = (...entries: object[]) => ({ name: 'AcceptEntries', entries });
const commit = (...indexes: number[]) => ({ name: 'CommitEntries', indexes });
const execute = (...indexes: number[]) => ({ name: 'ExecuteEntries', indexes });
const snapshot = (index: number) => ({ name: 'TakeSnapshot', index });
const SERVE = { name: 'BecomeLeader' };

const ask = (term: number, mergeTerm = 0, completeTo = 0) => ({ type: 'AskForVote', term, mergeTerm, completeTo });
const granted = (term: number, ...placed: object[]) => ({ type: 'AnswerVote', term, granted: true, placed });
const news = (placed: object[], committedTo = 0, term = 1) => ({
  type: 'SendEntries',
  term,
  committedTo,
  committedBeyond: [],
  placed,
});
const log = (placed: object[], from = 1) => ({ ...news(placed), type: 'SendLog', snapshot: null, from });
const report = (completeTo: number, beyond: number[] = [], term = 1) => ({
  type: 'ReportEntries',
  term,
  merged: true,
  completeTo,
  beyond,
});

const CANDIDATE = [start(), campaign(1), vote('a')];
const MERGING = [...CANDIDATE, receive(granted(1)), merge(1, noOp(1))];
const LEADER = [...MERGING, receive(report(1)), commit(1), execute(1), SERVE];
const INVITED = [start(), receive(log([noOp(1)])), enter(1)];
const FOLLOWER = [...INVITED, adopt(noOp(1))];
const gets = (...entries: object[]) => [receive(news(entries)), accept(...entries)];
const learns = (...indexes: number[]) => [receive(news([], indexes.at(-1))), commit(...indexes)];
const HAS_THREE = [...FOLLOWER, ...gets(entry(2)), ...gets(entry(3))];
const VOTED = [start(), receive(ask(1)), enter(1), vote('b')];
const RESTARTED = { term: 1, mergeTerm: 1 };
const SNAPSHOT = [start({ ...RESTARTED, snapshotIndex: 5 })];
const SECOND_TERM = [...FOLLOWER, campaign(2), receive(granted(2, entry(3)))];

/** The kind of the anomaly, the guard that fails, a legal trace, and one that is only just illegal. */
const CASES: readonly (readonly [kind: string, guard: string | undefined, legal: object[], illegal: object[]])[] = [
  ['AskForVote', 'IsNotElected', [...CANDIDATE, campaign(2)], [...MERGING, campaign(2)]],
  ['AskForVote', undefined, CANDIDATE, [start(), campaign(2)]],
  ['AskForVote', undefined, [...CANDIDATE, send(ask(1))], [...CANDIDATE, send(ask(1, 1))]],
  ['UpdateTerm', 'IsLater', INVITED, [...INVITED, enter(1)]],
  ['UpdateTerm', undefined, INVITED, [start(), receive(ask(1)), enter(2)]],
  ['HandleAskForVote', 'InTerm', VOTED, [start(), receive(ask(1)), vote('b')]],
  [
    'HandleAskForVote',
    'HasNotVoted',
    [...VOTED, send(granted(1)), receive(ask(1)), send(granted(1))],
    [...VOTED, receive(ask(1), 'c'), vote('c')],
  ],
  [
    'HandleAskForVote',
    'MayLead',
    [...FOLLOWER, receive(ask(1, 1)), vote('b')],
    [...FOLLOWER, receive(ask(1, 0)), vote('b')],
  ],
  [
    'HandleAskForVote',
    'MayLead',
    [...SNAPSHOT, receive(ask(1, 1, 5)), vote('b')],
    [...SNAPSHOT, receive(ask(1, 1, 4)), vote('b')],
  ],
  [
    'HandleAskForVote',
    undefined,
    [...FOLLOWER, receive(ask(1, 1)), vote('b'), send(granted(1, noOp(1)))],
    [...FOLLOWER, receive(ask(1, 1)), vote('b'), send(granted(1))],
  ],
  [
    'Reject',
    'ReachedTerm',
    [...VOTED, send({ type: 'RejectTerm', term: 1 })],
    [...VOTED, send({ type: 'RejectTerm', term: 2 })],
  ],
  ['MergeLogs', 'HasMajority', MERGING, [...CANDIDATE, receive(granted(0)), merge(1, noOp(1))]],
  [
    'MergeLogs',
    'IsMerged',
    [...SECOND_TERM, merge(2, noOp(2, 2), entry(3), noOp(4, 2))],
    [...SECOND_TERM, merge(2, noOp(2, 2))],
  ],
  ['MergeLogs', 'IsMerged', MERGING, [...CANDIDATE, receive(granted(1)), merge(1)]],
  ['BecomeLeader', 'IsMerging', LEADER, [...CANDIDATE, SERVE]],
  ['BecomeLeader', 'MergeIsExecuted', LEADER, [...MERGING, receive(report(1)), commit(1), SERVE]],
  ['ClientRequest', 'IsLeader', [...LEADER, accept(entry(2))], [...MERGING, accept(entry(2))]],
  ['ClientRequest', 'IsNext', [...LEADER, accept(entry(2))], [...LEADER, accept(entry(3))]],
  [
    'ClientRequest',
    'ListsConflicts',
    [...LEADER, accept(entry(2), entry(3, 'k2', [2]), entry(4, 'k2', [3]))],
    [...LEADER, accept(entry(2), entry(3, 'k2'))],
  ],
  ['Replicate', 'IsElected', [...MERGING, send(news([]))], [...CANDIDATE, send(news([]))]],
  [
    'Replicate',
    'SendsOwnEntries',
    [...LEADER, accept(entry(2)), send(news([entry(2)]))],
    [...LEADER, accept(entry(2)), send(news([other(2)]))],
  ],
  ['Replicate', 'SendsWholeLog', [...MERGING, send(log([noOp(1)]))], [...MERGING, send(log([]))]],
  ['Replicate', 'TellsOnlyCommits', [...LEADER, send(news([], 1))], [...MERGING, send(news([], 1))]],
  [
    'CommitEntry',
    'MajorityHasIt',
    [...LEADER, accept(entry(2), entry(3)), receive(report(1, [3])), commit(3)],
    [...LEADER, accept(entry(2), entry(3)), receive(report(1, [3])), commit(2)],
  ],
  ['CommitEntry', 'MajorityHasIt', LEADER, [...MERGING, receive({ ...report(1), merged: false }), commit(1)]],
  ['HandleSendLog', 'NeedsLog', FOLLOWER, [start(), receive(log([entry(2)], 2)), enter(1), adopt(entry(2))]],
  ['HandleSendLog', undefined, FOLLOWER, [...INVITED, adopt(other(1))]],
  ['HandleSendEntry', 'HasAdopted', [...FOLLOWER, ...gets(entry(2))], [...INVITED, ...gets(entry(2))]],
  ['HandleSendEntry', 'AcceptsInWindow', [...FOLLOWER, ...gets(entry(3))], [...FOLLOWER, ...gets(entry(4))]],
  [
    'HandleSendEntry',
    undefined,
    [...FOLLOWER, receive(news([entry(2), entry(9)])), accept(entry(2))],
    [...FOLLOWER, receive(news([entry(2)])), accept(other(2))],
  ],
  ['HandleCommit', 'TellsNewCommits', [...FOLLOWER, ...learns(1)], [...FOLLOWER, receive(news([])), commit(1)]],
  ['HandleCommit', undefined, [...FOLLOWER, ...learns(1, 2)], [...FOLLOWER, receive(news([], 1)), commit(1, 2)]],
  [
    'ReportEntries',
    undefined,
    [...FOLLOWER, ...gets(entry(3)), send(report(1)), send(report(1, [3]))],
    [...FOLLOWER, ...gets(entry(3)), send(report(3))],
  ],
  [
    'ReportEntries',
    undefined,
    [...FOLLOWER, receive(news([])), send(report(1)), send(report(1))],
    [...INVITED, send(report(0))],
  ],
  ['ExecuteEntry', 'IsDue', [...FOLLOWER, ...learns(1), execute(1)], [...FOLLOWER, execute(1)]],
  ['ExecuteEntry', 'IsDue', [...HAS_THREE, ...learns(1, 2), execute(2)], [...FOLLOWER, ...learns(1, 2), execute(2)]],
  [
    'ExecuteEntry',
    'IsDue',
    [...HAS_THREE, ...learns(1, 2), execute(2, 1)],
    [...HAS_THREE, ...learns(1, 2), execute(2, 2)],
  ],
  [
    'ExecuteEntry',
    'ExecutesInWindow',
    [...HAS_THREE, ...learns(1, 2, 3), execute(1, 3)],
    [...HAS_THREE, ...learns(1, 2, 3), execute(3)],
  ],
  [
    'ExecuteEntry',
    'AfterConflicts',
    [...FOLLOWER, ...gets(entry(2, 'k', [1])), ...learns(1, 2), execute(1, 2)],
    [...FOLLOWER, ...gets(entry(2, 'k', [1])), ...learns(1, 2), execute(2)],
  ],
  [
    'TakeSnapshot',
    'CoversExecuted',
    [...LEADER, snapshot(1)],
    [...HAS_THREE, ...learns(1, 2, 3), execute(1, 3), snapshot(1)],
  ],
  ['Restart', 'KeepsVote', [...VOTED, start()], [...VOTED, send(granted(1)), start({ term: 1 })]],
  ['Restart', 'KeepsVote', [...MERGING, start({ term: 1, votedFor: 'a' })], [...MERGING, start()]],
  [
    'Restart',
    'KeepsEntries',
    [...HAS_THREE, send(report(2)), start({ ...RESTARTED, snapshotIndex: 2 })],
    [...HAS_THREE, send(report(3)), start({ ...RESTARTED, snapshotIndex: 2 })],
  ],
];

describe('the steps of ParallelRaft', () => {
  it.for(CASES)('%s refuses a step (guard: %s)', ([kind, guard, legal, illegal]) => {
    const accepted = judge(legal);
    expect(accepted).toMatchObject({ anomalies: [], facts: { consumed: legal.length } });
    expect(accepted.reason).not.toBe('harness');
    const [anomaly] = judge(illegal).anomalies;
    expect(anomaly?.kind).toBe(kind);
    expect(anomaly?.title).toContain(`(event ${illegal.length} of ${anomaly?.nodes?.[0]})`);
    expect(anomaly?.story[4]?.match(/^The guard that failed is (\w+):/)?.[1]).toBe(guard);
  });

  it('are tested with each guard that can refuse an event', () => {
    const { actions, handlers } = parallelRaft({ nodes: 3, window: 1 });
    const names = [...actions, ...handlers]
      .flatMap((rule) => ('guards' in rule ? rule.guards : []))
      .map(({ name }) => name);
    expect(names.filter((name) => !CASES.some(([, guard]) => guard === name))).toEqual(['IsCandidate', 'HasEntries']);
  });

  it('are refused in words', () => {
    const steps = [...FOLLOWER, ...gets(entry(2, 'k', [1])), ...learns(1, 2), execute(2)];
    expect(judge(steps).anomalies[0]?.story).toEqual([
      'Before event 9 of a, at 0.000 s, it was a follower in term 1 with the merged log of term 1 (entries: 1 to 2; committed: 1 to 2; executed: none).',
      'According to the specification, a was expected to execute entry 2 after entry 1, with which it conflicts.',
      'What happened: a executed entry 2.',
      'ExecuteEntry (§4.2): A node executes a committed entry, perhaps before entries that precede it.',
      'The guard that failed is AfterConflicts: All entries that the entry conflicts with are executed.',
    ]);
  });

  it('take the conflicts of an entry from the event only if the stored message lacks them', () => {
    const trace = (sent: object, kept: object) => [
      ...FOLLOWER,
      receive(news([sent])),
      accept(kept),
      ...learns(1, 2),
      execute(2),
    ];
    const [whole, without] = [entry(2, 'k', [1]), entry(2, 'k')];
    const short = { index: 2, term: 1, digest: 2 };
    const refusals = [trace(whole, without), trace(short, whole), trace(short, without)].map(
      (steps) => judge(steps).anomalies.length,
    );
    expect(refusals).toEqual([1, 1, 0]);
  });

  it('allow a report that waited for the disk while the node adopted a later log', () => {
    const later = [receive({ ...log([noOp(1, 2)]), term: 2 }, 'c'), enter(2), { ...adopt(noOp(1, 2)), term: 2 }];
    expect(judge([...HAS_THREE, ...later, send(report(3))]).anomalies).toEqual([]);
    expect(judge([...HAS_THREE, ...later, send(report(4))]).anomalies[0]?.kind).toBe('ReportEntries');
  });

  it('count a message that cannot be read, and do not fill the holes before a huge index', () => {
    const unreadable = [null, { type: 'Gossip' }, { type: 'SendEntries', term: 1 }, granted(1, null as never)];
    expect(judge([start(), ...unreadable.map((message) => receive(message as object))]).facts.unobserved).toBe(4);
    expect(judge([...CANDIDATE, receive(granted(1, entry(9e15))), merge(1, noOp(1))]).anomalies[0]?.kind).toBe(
      'MergeLogs',
    );
  });
});
