import { describe, expect, it } from 'vitest';
import { brokenRules, judgePartial, type TraceLine } from '../../../../support/partial-traces.js';
import { at, entries, receive, recorded, send, starts, state } from './partial-steps.js';

const leader = (fields: object) => state('a', { role: 'leader', term: 2, ...fields });
const follower = (fields: object) => state('b', { role: 'follower', term: 2, ...fields });
const applies = (node: string, from: number) => at(node, 'Apply', { from, entries: [{}] });
const settled = { lastIndex: 5, commitIndex: 5 };

/** Traces without starts: the violated rule, and the steps after a leader's first state. */
const IMPOSSIBLE: Readonly<Record<string, readonly [rule: string, ...TraceLine[]]>> = {
  'a commit index beyond the log': ['FollowerCommit', follower({ lastIndex: 3, commitIndex: 4 })],
  "a leader's commit index beyond its log": ['AdvanceCommitIndex', leader({ lastIndex: 5, commitIndex: 6 })],
  'applied entries beyond the commit index': ['Apply', follower({ commitIndex: 3, applied: 4 })],
  'applied entries beyond the log': ['Apply', follower({ lastIndex: 3, applied: 4 })],
  'a last term above the current term': ['AcceptAppendEntriesRequest', follower({ lastTerm: 3 })],
  'an empty log with a last term': ['AcceptAppendEntriesRequest', follower({ lastIndex: 0, lastTerm: 1 })],
  'a start with an entry of a later term': [
    'AcceptAppendEntriesRequest',
    at('b', 'InitState', { term: 1, log: entries(2, 7) }),
  ],
  'appended entries of a later term': [
    'AcceptAppendEntriesRequest',
    at('b', 'Append', { term: 1, entries: entries(2, 7) }),
  ],
  'applied entries whose terms fall': ['Apply', at('b', 'Apply', { entries: [{ term: 2 }, { term: 1 }] })],
  'sent entries of a later term': [
    'AppendEntries',
    send('a', 'b', 'AppendEntries', { term: 2, entries: entries(3, 7) }),
  ],
  'a request for votes with a later last term': [
    'RequestVote',
    send('b', 'a', 'RequestVote', { term: 3, lastLogTerm: 4 }),
  ],
  'a leader that voted for another': ['VoteOnce', leader({ votedFor: 'b' })],
  "a leader's log that shrinks": ['ClientRequest', leader({ lastIndex: 8 }), leader({ lastIndex: 7 })],
  "a leader's log that shrinks between two of its states": [
    'ClientRequest',
    ...[leader({ lastIndex: 8 }), state('a', { lastIndex: 7 }), leader({ lastIndex: 9 })],
  ],
  "a leader's log that shrinks after an unrecorded restart": [
    'ClientRequest',
    ...[leader({ term: 3, lastIndex: 8, commitIndex: 4 }), leader({ term: 3, lastIndex: 7 })],
  ],
  "a leader's commit index that falls": ['CommitMonotonic', leader({ commitIndex: 4 })],
  "a leader's applied index that falls": ['Apply', leader({ applied: 5 }), leader({ applied: 4 })],
  'a leader that replaces its last entry': [
    'AcceptAppendEntriesRequest',
    ...[leader({ lastIndex: 5, lastTerm: 2 }), leader({ lastIndex: 5, lastTerm: 1 })],
  ],
  'a leader that gains entries of an earlier term': ['ClientRequest', leader({ lastIndex: 6, lastTerm: 1 })],
  "a snapshot beyond a leader's commit index": [
    'CommitMonotonic',
    ...[leader({ lastIndex: 7 }), at('a', 'TakeSnapshot', { index: 6 }), leader({ commitIndex: 5 })],
  ],
  'a leader that returns in its term': ['BecomeLeader', state('a', { role: 'follower', term: 2 }), leader({})],
  'a leader that returns to an earlier term': ['BecomeLeader', leader({ term: 3 }), leader({})],
  'a leader that names too few voters': ['BecomeLeader', at('b', 'BecomeLeader', { term: 3, voters: ['b'] })],
  'a later leader without committed entries': [
    'LeaderCompleteness',
    state('b', { role: 'leader', term: 3, lastIndex: 4 }),
  ],
  'two entries that are committed at one index': [
    'StateMachineSafety',
    ...[leader({ ...settled, lastTerm: 2 }), follower({ ...settled, lastTerm: 1 })],
  ],
  "a leader's commit index that falls after an election without it": [
    'CommitMonotonic',
    ...[leader({ term: 3 }), leader({ term: 3, commitIndex: 5 }), leader({ term: 3, commitIndex: 4 })],
  ],
  'a leader that skips an entry': ['Apply', applies('a', 1), applies('a', 3), leader({})],
  'a skipped entry, if snapshots are recorded': [
    'Apply',
    ...[at('c', 'InstallSnapshot'), at('b', 'InitState'), applies('b', 1), applies('b', 3)],
  ],
};

/**
 * Steps after a leader's first state that only an unrecorded event can explain. Each case has the rule, and the words
 * that the result must contain.
 */
const EXCUSED: Readonly<Record<string, readonly [rule: string, words: string, ...TraceLine[]]>> = {
  'a term that falls': [
    'TermMonotonic',
    'b was in term 1 (trace.ndjson, line 3), which an unrecorded restart would explain; otherwise b was expected to be in term 2 or later',
    ...[follower({}), follower({ term: 1 })],
  ],
  'a commit index that falls twice': [
    'CommitMonotonic',
    'at 5 (and 1 more step)',
    ...[follower(settled), follower({ commitIndex: 3 }), follower({ commitIndex: 2 })],
  ],
  'a second vote': ['VoteOnce', 'b voted for c (', follower({ votedFor: 'a' }), follower({ votedFor: 'c' })],
  'a term below the durable one': [
    'TermMonotonic',
    'line 4), which joining again with an empty disk would explain',
    ...[follower({}), at('b', 'Durable', { term: 2 }), follower({ term: 0 })],
  ],
  'another vote than the durable one': [
    'VoteOnce',
    'line 4), which joining again with an empty disk would explain',
    ...[follower({ votedFor: 'a' }), at('b', 'Durable', { term: 2, votedFor: 'a' }), follower({ votedFor: 'c' })],
  ],
  'a candidate that still has its vote for another': [
    'RequestVote',
    'b was a candidate although it had voted for a (trace.ndjson, line 3), which a request for pre-votes would explain',
    ...[follower({ votedFor: 'a' }), follower({ role: 'candidate', votedFor: 'a' })],
  ],
  'entries that are applied after a gap': [
    'Apply',
    'b skipped entries up to index 3 (trace.ndjson, line 4), which an unrecorded InstallSnapshot would explain',
    ...[at('b', 'InitState'), applies('b', 1), applies('b', 4), applies('b', 5)],
  ],
  'an applied index beyond the recorded commits': [
    'Apply',
    'line 4), which an unrecorded InstallSnapshot would explain',
    ...[at('b', 'InitState'), at('b', 'AdvanceCommit', { commitIndex: 1 }), follower({ applied: 4 })],
  ],
  'a new leader whose commit index is below its old one': [
    'CommitMonotonic',
    'line 3), which an unrecorded restart before its election would explain',
    ...[at('a', 'BecomeLeader', { term: 3 }), leader({ term: 3, lastIndex: 6, commitIndex: 0 })],
  ],
  'a new leader that applies its log again': [
    'Apply',
    'line 5), which an unrecorded restart before its election would explain',
    ...[applies('a', 1), applies('a', 2), leader({ term: 3 }), applies('a', 1), applies('a', 2), leader({ term: 3 })],
  ],
  'a new leader that has lost the end of its log': [
    'ClientRequest',
    'line 4), which an unrecorded restart before its election would explain',
    at('a', 'Append', { term: 2, from: 6, entries: [{}, {}] }),
    ...[leader({ term: 3 }), at('a', 'Append', { term: 3, from: 6, entries: [{}] }), leader({ term: 3 })],
  ],
  'a term that falls at a recorded restart': [
    'TermMonotonic',
    'b was in term 2 before a restart, and in term 1 after the restart (trace.ndjson, line 4)',
    ...[follower({}), at('b', 'InitState'), follower({ term: 1 })],
  ],
  'a second vote after a recorded restart': [
    'VoteOnce',
    'b voted for a and then for c in term 2 (trace.ndjson, line 4)',
    ...[follower({ votedFor: 'a' }), at('b', 'InitState'), follower({ votedFor: 'c' })],
  ],
  'a leader that goes on after a recorded restart': [
    'BecomeLeader',
    'a led term 2 again after a restart (trace.ndjson, line 3)',
    ...[at('a', 'InitState'), leader({ commitIndex: 0 })],
  ],
};

const joins = at('b', 'InitState', { term: 0, votedFor: null, snapshotIndex: 0, log: [], joinedIndex: 4 });
const synced = [at('b', 'InitState', { term: 2 }), at('b', 'Durable', { term: 2, votedFor: 'a', lastIndex: 0 })];

/** Steps after a leader's first state that are legal without any unrecorded event. */
const LEGAL: Readonly<Record<string, readonly TraceLine[]>> = {
  'a log that the leader of a later term cuts': [leader({ lastIndex: 8 }), state('a', { term: 3, lastIndex: 6 })],
  'a pre-candidate that has voted for another': [follower({ role: 'pre-candidate', votedFor: 'a' })],
  'a leader that does not record its own vote': [leader({ votedFor: null })],
  'a start in term 0 from a snapshot of a later term': [
    ...[leader({ lastIndex: 6, commitIndex: 6 }), at('b', 'InitState')],
    ...[follower({ term: 0, lastIndex: 6, lastTerm: 2, commitIndex: 6 }), follower({ term: 1, commitIndex: 6 })],
    send('b', 'a', 'RequestVote', { term: 1, lastLogIndex: 6, lastLogTerm: 2 }),
  ],
  'a start in term 0 that records its snapshot': [
    at('b', 'InitState', { term: 0, snapshotIndex: 5, snapshotTerm: 2, log: [] }),
  ],
  'a start with applied entries and the commit index 0': [
    at('b', 'InitState', { snapshotIndex: 3 }),
    ...[follower({ commitIndex: 0, applied: 4 }), follower({ commitIndex: 0, applied: 4 }), follower(settled)],
  ],
  'a commit index that a leader records only after it has stepped down': [
    ...[at('a', 'InitState'), leader({ term: 3, commitIndex: 5 })],
    receive('a', 'b', 'AppendEntriesResponse', { term: 3, success: true, matchIndex: 6 }),
    receive('c', 'a', 'AppendEntries', { term: 3 }),
    state('a', { role: 'follower', term: 3, commitIndex: 6 }),
  ],
  'a node that joins again with an empty disk': [...synced, joins],
  'a vote that is recorded after the log has grown': [
    at('b', 'InitState', { term: 1, votedFor: null, snapshotIndex: 0, log: [] }),
    receive('b', 'a', 'RequestVote', { term: 2, lastLogIndex: 0, lastLogTerm: 0 }),
    receive('b', 'a', 'AppendEntries', { term: 2, prevLogIndex: 0, entries: entries(2, 7) }),
    ...[at('b', 'BecomeFollower', { term: 2 }), at('b', 'Append', { term: 2, from: 1, entries: entries(2, 7) })],
    ...[follower({ votedFor: null }), follower({ votedFor: 'a' })],
  ],
};

const judge = (lines: readonly TraceLine[]) =>
  judgePartial([leader(settled), ...lines, state('b', {}), state('c', {})]);

describe('raftPartial and restarts', () => {
  it.for(Object.entries(IMPOSSIBLE))('finds %s, which no restart explains', ([, [rule, ...lines]]) => {
    expect(brokenRules(judge(lines))).toEqual([rule]);
  });

  it.for(Object.entries(EXCUSED))('excuses %s, and says so', ([, [rule, words, ...lines]]) => {
    const { verdict, caveat, facts, summary } = judge(lines);
    expect({ verdict, caveat }).toEqual({ verdict: 'valid', caveat: 'warning' });
    expect(facts[`excused: ${rule}`]).toContain(words);
    expect(summary).toContain(`Possible violation of ${rule}: ${facts[`excused: ${rule}`]}.`);
    expect(facts[`not checked: ${rule}`]).toMatch(/^needs /);
    expect(facts).not.toHaveProperty(`checked ${rule}`);
  });

  it.for(Object.entries(LEGAL))('allows %s', ([, lines]) => {
    const { verdict, caveat, summary } = judge(lines);
    expect({ verdict, caveat }, summary).toEqual({ verdict: 'valid', caveat: undefined });
  });

  it('says in its first sentence that a commit index is beyond the log', () => {
    expect(judge([follower({ lastIndex: 3, commitIndex: 4 })]).summary).toContain(
      '(FollowerCommit): b had the commit index 4, beyond the end of its log at index 3 (event 1 of b).',
    );
  });

  it("says in its first sentence that a leader's log shrank", () => {
    expect(judge([leader({ lastIndex: 8 }), leader({ lastIndex: 7 })]).summary).toContain(
      '(ClientRequest): a had a log that shrank from index 8 to 7 (event 3 of a).',
    );
  });

  it('finds a sole voter that has lost an entry which it committed before its sync', () => {
    const alone = [leader({ lastIndex: 5, commitIndex: 4 }), leader(settled), at('a', 'InitState')];
    expect(brokenRules(judgePartial([...alone, leader({ term: 3, lastIndex: 4 })]))).toEqual(['LeaderCompleteness']);
  });

  it('allows applied entries beyond the commit index, if they are those of an installed snapshot', () => {
    const installed = [at('b', 'InstallSnapshot', { index: 4 }), follower({ commitIndex: 2, applied: 4 })];
    expect(judge(installed).verdict).toBe('valid');
  });

  it('holds a node to its disk again after it has joined', () => {
    const written = at('b', 'Durable', { term: 2, votedFor: 'a', lastIndex: 0 });
    expect(brokenRules(judge([...synced, joins, written, joins]))).toEqual(['DurableSurvivesRestart']);
  });

  it('finds a snapshot beyond the commit index or the log, if starts are recorded', () => {
    const snapshot = (kind: string) => [recorded('starts', kind), ...starts, at('b', 'TakeSnapshot', { index: 1 })];
    for (const kind of ['commits', 'appends'])
      expect(brokenRules(judgePartial(snapshot(kind)))).toEqual(['TakeSnapshot']);
  });
});

describe('a restart before the sync', () => {
  const start = at('a', 'InitState');
  const leads = (term: number) => at('a', 'BecomeLeader', { term });
  const inTerm = (term: number, votedFor?: string) => state('a', { term, votedFor });
  const acknowledged = receive('a', 'b', 'AppendEntriesResponse', { term: 16, success: true });
  const termless = at('a', 'BecomeFollower');

  it.each<[string, string[], TraceLine[]]>([
    ['explains the loss of a term that was just won', [], [leads(15), leads(16), start, inTerm(15)]],
    ['explains the loss of terms that were only seen', [], [inTerm(15), inTerm(16), start, inTerm(1)]],
    ['does not explain the loss of an earlier leadership', ['TermMonotonic'], [leads(15), leads(16), start, inTerm(1)]],
    [
      'does not explain the loss of a term with followers',
      ['TermMonotonic'],
      [leads(16), acknowledged, start, inTerm(15)],
    ],
    [
      'is not needed after a wipe',
      [],
      [leads(15), leads(16), { ...start, joinedIndex: 4 }, inTerm(2), start, inTerm(1)],
    ],
    ['explains a second vote after it', [], [inTerm(2, 'b'), start, inTerm(2, 'c')]],
    ['does not explain two votes of one process', ['VoteOnce'], [start, inTerm(2, 'b'), termless, inTerm(2, 'c')]],
  ])('%s', (_, rules, lines) => {
    expect(brokenRules(judgePartial([recorded('starts'), start, ...lines]))).toEqual(rules);
  });
});
