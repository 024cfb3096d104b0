import { describe, expect, it } from 'vitest';
import { judgePartial, type TraceLine } from '../../../../support/partial-traces.js';
import { at, begins, expectPair, type Pair, puts, receive, recorded, starts, state } from './partial-steps.js';

/* Nodes that record their state, their storage and the acknowledgements that they get, but no other message. */

const header = [recorded('starts', 'appends', 'durability', 'acknowledgements'), ...starts];
const synced = (node: string, lastIndex: number) => at(node, 'Durable', { term: 2, votedFor: null, lastIndex });
const leads = (commitIndex: number, voters = [['a', 'b', 'c']]) =>
  state('a', { role: 'leader', term: 2, commitIndex, voters });
const acknowledged = (matchIndex: number, term = 2) =>
  receive('a', 'b', 'AppendEntriesResponse', { term, success: true, matchIndex });
const applies = at('a', 'Apply', { from: 1, entries: [{}] });
/** a leads term 2, and has appended one entry. */
const leading = (...more: TraceLine[]) => [...header, leads(0), puts('a', 1, [2]), ...more];
/** b has synced three entries. */
const stored = (...more: TraceLine[]) => [...header, puts('b', 1, [1, 1, 1]), synced('b', 3), ...more];
const restartsAt = (snapshotIndex: number) =>
  at('b', 'InitState', { term: 2, snapshotIndex, snapshotTerm: 2, log: [] });

const PAIRS: Readonly<Record<string, Pair>> = {
  'a commit against the acknowledgements of its term': [
    leading(synced('a', 1), acknowledged(1), leads(1)),
    'AdvanceCommitIndex',
    leading(synced('a', 1), acknowledged(1, 1), leads(1)),
  ],
  'a commit that the leader applies before it records it': [
    leading(synced('a', 1), acknowledged(1), applies, leads(1)),
    'AdvanceCommitIndex',
    leading(synced('a', 1), applies, leads(1)),
  ],
  "a commit that needs the leader's own sync": [
    leading(acknowledged(1), synced('a', 1), leads(1)),
    'AdvanceCommitIndex',
    leading(acknowledged(1), leads(1)),
  ],
  'a majority only while the voters are known': [
    leading(leads(0, []), leads(1, [])),
    'AdvanceCommitIndex',
    leading(leads(1)),
  ],
  'the entry before an equal one': [
    stored(puts('a', 1, [1, 2, 2]), puts('b', 2, [2, 2])),
    'LogMatching',
    stored(puts('a', 1, [1, 2, 2]), puts('b', 3, [2])),
  ],
  'the entry before an equal one, after a truncation': [
    stored(puts('a', 1, [1, 2, 2]), puts('b', 2, []), puts('b', 2, [2, 2])),
    'LogMatching',
    stored(puts('a', 1, [1, 2, 2]), puts('b', 3, []), puts('b', 3, [2])),
  ],
  'the entry before an equal one, in a recovered log': [
    [...header, puts('a', 1, [1, 2, 2]), begins('b', [1, 2, 2], 2)],
    'LogMatching',
    [...header, puts('a', 1, [1, 2, 2]), begins('b', [1, 1, 2], 2)],
  ],
  'that replaced entries do not come back': [
    stored(puts('b', 3, [2]), begins('b', [1, 1, 1], 2)),
    'DurableSurvivesRestart',
    stored(puts('b', 3, [2]), synced('b', 3), begins('b', [1, 1, 1], 2)),
  ],
  'durable entries only as far as a snapshot has left them': [
    stored(at('b', 'InstallSnapshot', { index: 2, term: 2, log: [] }), restartsAt(2)),
    'DurableSurvivesRestart',
    stored(at('b', 'InstallSnapshot', { index: 2, term: 2, log: [] }), restartsAt(1)),
  ],
  'only committed entries after an installation that has not ended': [
    stored(state('b', { commitIndex: 2 }), at('b', 'InstallSnapshot'), restartsAt(2)),
    'DurableSurvivesRestart',
    stored(state('b', { commitIndex: 2 }), at('b', 'InstallSnapshot'), restartsAt(1)),
  ],
};

describe('raftPartial and the records of a storage', () => {
  it.each(Object.entries(PAIRS))('checks %s', (_, pair) => expectPair(pair));

  it('says that other messages than acknowledgements are not recorded', () => {
    expect(judgePartial(leading(acknowledged(1))).summary).toContain('received messages other than acknowledgements');
  });
});
