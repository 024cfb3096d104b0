import { expect } from 'vitest';
import { brokenRules, judgePartial, type TraceLine } from '../../../../support/partial-traces.js';

/** A legal trace, and a similar one that violates a rule. */
export type Pair = readonly [legal: readonly TraceLine[], rule: string, wrong: readonly TraceLine[]];

export function expectPair([legal, rule, wrong]: Pair): void {
  expect(judgePartial(legal).anomalies.map(({ story }) => story)).toEqual([]);
  const found = judgePartial(wrong);
  expect(brokenRules(found)).toEqual([rule]);
  // A violated rule counts as checked, and the story says what is allowed instead.
  expect(found.facts[`checked ${rule}`]).toBeGreaterThan(0);
  for (const { story } of found.anomalies)
    expect(story[1]).toMatch(/^According to the specification, \w+ was expected (not )?to \w/);
}

export const recorded = (...kinds: readonly string[]): TraceLine => ({
  kind: 'header',
  format: 'assay-trace/1',
  recorded: kinds,
});
export const at = (node: string, name: string, fields: object = {}): TraceLine => ({
  kind: 'trace',
  node,
  name,
  ...fields,
});
export const state = (node: string, fields: object) => at(node, 'State', fields);
export const send = (node: string, to: string, type: string, fields: object) =>
  at(node, 'Send', { to, message: { type, ...fields } });
export const receive = (node: string, from: string, type: string, fields: object) =>
  at(node, 'Receive', { from, message: { type, ...fields } });
/** c receives one message of each type from a: some rules are checked only if the trace has all types. */
export const receiveEach = (fields: object) =>
  ['RequestVote', 'RequestVoteResponse', 'AppendEntries', 'AppendEntriesResponse'].map((type) =>
    receive('c', 'a', type, fields),
  );
export const passed = (from: string, to: string, type: string, fields: object) => [
  send(from, to, type, fields),
  receive(to, from, type, fields),
];

export const NODES = ['a', 'b', 'c'];
export const starts = NODES.map((node) =>
  at(node, 'InitState', { term: 0, votedFor: null, snapshotIndex: 0, snapshotTerm: 0, log: [] }),
);
/** The header and starts of a trace that records only changes of roles. */
export const roles = [recorded('starts', 'roles'), ...starts];
/** The header and starts of a trace that records logs and commits, but neither messages nor changes of roles. */
export const silent = [recorded('starts', 'appends', 'commits'), ...starts];
export const entries = (term: number, ...digests: number[]) => digests.map((digest) => ({ term, digest }));

/** a wins term 1 with the vote of b. */
export const election = [
  ...starts,
  at('a', 'BecomeCandidate', { term: 1 }),
  ...passed('a', 'b', 'RequestVote', { term: 1, lastLogIndex: 0, lastLogTerm: 0 }),
  at('b', 'UpdateTerm', { term: 1 }),
  at('b', 'Vote', { term: 1, candidate: 'a' }),
  ...passed('b', 'a', 'RequestVoteResponse', { term: 1, granted: true }),
  at('a', 'BecomeLeader', { term: 1, voters: ['a', 'b'] }),
];
export const first = { term: 1, prevLogIndex: 0, prevLogTerm: 0, entries: entries(1, 7), leaderCommit: 0 };
/** The election, after which a commits an entry with b's acknowledgement. */
export const replicated = [
  ...election,
  at('a', 'Append', { term: 1, from: 1, entries: entries(1, 7) }),
  ...passed('a', 'b', 'AppendEntries', first),
  at('b', 'BecomeFollower', { term: 1, leader: 'a' }),
  at('b', 'Append', { term: 1, from: 1, entries: entries(1, 7) }),
  ...passed('b', 'a', 'AppendEntriesResponse', { term: 1, success: true, matchIndex: 1 }),
  at('a', 'AdvanceCommit', { term: 1, commitIndex: 1, leader: true }),
  at('a', 'Apply', { from: 1, entries: entries(1, 7) }),
];
/** Like {@link replicated}, and b also records its syncs. */
export const synced = replicated.flatMap((line) => [
  line,
  ...(line.node === 'b' && line.name === 'Vote' ? [at('b', 'Durable', { term: 1, votedFor: 'a', lastIndex: 0 })] : []),
  ...(line.node === 'b' && line.name === 'Append' ? [at('b', 'Durable', { lastIndex: 1 })] : []),
]);
export const heartbeat = { term: 1, prevLogIndex: 1, prevLogTerm: 1, entries: [], leaderCommit: 1 };

/** Terms of entries; undefined if they are not recorded. */
export type Terms = readonly (number | undefined)[];

export const ofTerms = (terms: Terms) => terms.map((term) => ({ term }));
export const begins = (node: string, terms: Terms, term: number) =>
  at(node, 'InitState', { term, votedFor: null, snapshotIndex: 0, snapshotTerm: 0, log: ofTerms(terms) });
/** b starts with a log of these terms. The trace records received messages, but not changes of the log. */
export const hidingLog = (terms: Terms, term: number) => [
  recorded('starts', 'roles', 'receives'),
  begins('b', terms, term),
];
/** Like {@link hidingLog}, but the trace records changes of the log. */
export const recordingLog = (terms: Terms, term: number) => [
  recorded('starts', 'roles', 'appends', 'receives'),
  begins('b', terms, term),
];
/** b receives entries of these terms from its leader a. */
export const brings = (term: number, prevLogIndex: number, prevLogTerm: number | undefined, terms: Terms) =>
  receive('b', 'a', 'AppendEntries', { term, prevLogIndex, prevLogTerm, entries: ofTerms(terms), leaderCommit: 0 });
export const ends = (term: number, lastIndex: number, lastTerm?: number) => state('b', { term, lastIndex, lastTerm });
export const puts = (node: string, from: number, terms: Terms) => at(node, 'Append', { from, entries: ofTerms(terms) });
