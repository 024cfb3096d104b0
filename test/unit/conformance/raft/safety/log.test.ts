import { describe, expect, it } from 'vitest';
import {
  accepted,
  after,
  append,
  appendEntries,
  durable,
  entry,
  follow,
  init,
  judge,
  type Line,
  PROLOGUE,
  receive,
  replicate,
  send,
} from '../trace.js';

const commits = (node: string, term: number, commitIndex: number): Line => [
  node,
  { name: 'AdvanceCommit', term, commitIndex, leader: false },
];
const installs = (index: number, term: number, ...log: { term: number; digest: number }[]): Line => [
  'n3',
  { name: 'InstallSnapshot', index, term, log },
];
const BOTH = [entry(1, 0), entry(1, 11)];
const stray = entry(1, 12);
const holding = (...entries: { term: number; digest: number }[]) => follow('n1', 'n3', 1, 1, ...BOTH, ...entries);

describe('a log', () => {
  it('LogMatching: has no gap; entries after a gap are not checked', async () => {
    const { anomalies, facts } = await judge([...PROLOGUE, append('n3', 1, 2, entry(1, 7))]);
    expect(anomalies.map(({ title }) => title)).toEqual(['n3 has a gap in its log: it appended index 2 after index 0']);
    expect(facts.LogMatching).toBe(1);
  });

  it('LogMatching: the title says whether the entries differ or the logs before them', async () => {
    const titles = async (...entries: { term: number; digest: number }[]) =>
      (await judge([...PROLOGUE, append('n3', 1, 1, ...entries)])).anomalies.map(({ title }) => title);
    expect(await titles(entry(1, 0), entry(1, 99))).toEqual([
      'the logs of n1 and n3 both have index 2 of term 1, but the entries differ',
    ]);
    expect(await titles(entry(0, 98), entry(1, 11))).toEqual([
      'the logs of n1 and n3 both have index 2 of term 1, but the logs differ earlier, at index 1',
    ]);
  });

  it('LogMatching: names a node once if both logs are its own', async () => {
    const { anomalies } = await judge([
      ...PROLOGUE,
      append('n2', 1, 3, entry(1, 98)),
      append('n2', 1, 3, entry(1, 99)),
    ]);
    expect(anomalies.map(({ title }) => title)).toContain(
      'an earlier and a later log of n2 both have index 3 of term 1, but the entries differ',
    );
  });

  it('TruncateOnlyOnConflict: the story says what replaced the removed entries', async () => {
    const story = async (...entries: { term: number; digest: number }[]) =>
      (await judge([...PROLOGUE, append('n2', 1, 3, stray), append('n2', 1, 3, ...entries)])).anomalies[0]?.story[1];
    expect(await story()).toMatch(/^The removed entries were replaced by nothing\./);
    expect(await story(stray)).toMatch(/^The removed entries were replaced by an entry of the same term 1\./);
  });
});

describe('a log after a snapshot', () => {
  it('TruncateOnlyOnConflict: entries are replaced only on a conflict', async () => {
    const twice = [installs(2, 1), append('n3', 0, 3, stray), append('n3', 0, 3, stray)];
    expect(await after(...twice, append('n3', 0, 4, entry(1, 13)))).toEqual(['TruncateOnlyOnConflict']);
    const conflict = [installs(2, 1), append('n3', 0, 3, entry(0, 9)), append('n3', 1, 3, stray)];
    expect(await after(...conflict, append('n3', 1, 4, entry(1, 13)))).toEqual([]);
    expect(await after(...conflict, ...replicate('n1', 'n2', 1, 3, stray), commits('n3', 1, 3))).toEqual([]);
  });

  it('CommittedLogAppendOnly: entries that the snapshot covers are not changed', async () => {
    expect(await after(installs(2, 1), append('n3', 0, 1, entry(0, 5)))).toEqual(['CommittedLogAppendOnly']);
    expect(await after(installs(2, 1), append('n3', 0, 2, entry(0, 5)))).toEqual(['CommittedLogAppendOnly']);
  });

  it('TruncateOnlyOnConflict: the entries after a snapshot stay when the same snapshot is installed again', async () => {
    const behind = [installs(2, 1), append('n3', 0, 3, stray)];
    expect(await after(...behind, installs(2, 1, stray))).toEqual([]);
    expect(await after(...behind, installs(2, 1))).toEqual(['TruncateOnlyOnConflict']);
    const { anomalies } = await judge([...PROLOGUE, ...holding(stray, entry(1, 13)), installs(2, 1)]);
    expect(anomalies[0]?.title).toBe('n3 dropped entries 3 to 4 when it installed a snapshot that ends within its log');
  });

  it('has the entries that were kept after the snapshot', async () => {
    expect(await after(...holding(stray), installs(2, 1, stray), commits('n3', 1, 3))).toEqual([]);
  });
});

describe('an installed snapshot', () => {
  it('AppliedMonotonic: must not end before the last applied entry', async () => {
    const applied: Line[] = [...holding(), commits('n3', 1, 2), ['n3', { name: 'Apply', from: 1, entries: BOTH }]];
    expect(await after(...applied, installs(2, 1))).toEqual([]);
    const goesOn: Line = ['n3', { name: 'Apply', from: 3, entries: [stray] }];
    expect(await after(installs(2, 1), append('n3', 1, 3, stray), commits('n3', 1, 3), goesOn)).toEqual([]);
    expect(await after(...applied, installs(1, 1, entry(1, 11)))).toEqual(['AppliedMonotonic']);
  });

  it('CommittedLogAppendOnly: committed entries after it stay committed', async () => {
    const installed = [...holding(stray), commits('n3', 1, 3), installs(2, 1, stray)];
    const later: Line[] = [['n3', { name: 'UpdateTerm', term: 2 }], receive('n3', 'n2', appendEntries(2))];
    expect(await after(...installed, ...later, append('n3', 2, 3, entry(2, 0)))).toEqual(['CommittedLogAppendOnly']);
    expect(await after(...installed, append('n3', 1, 4, entry(1, 13)))).toEqual([]);
    // Entries that the snapshot covers count as committed.
    expect(await after(installs(2, 1), ['n3', { name: 'Apply', from: 3, entries: [] }])).toEqual([]);
  });

  it('AckImpliesDurable: needs a sync even if the log that it replaces was durable', async () => {
    const old = Array.from({ length: 6 }, (_, position) => entry(0, 41 + position));
    const replaced = [append('n3', 1, 1, ...old), durable('n3', 1, null, 6), installs(4, 1)];
    const answers = send('n3', 'n1', {
      type: 'InstallSnapshotResponse',
      term: 1,
      installed: true,
      lastIncludedIndex: 4,
    });
    expect(await after(...replaced, answers)).toEqual(['AckImpliesDurable']);
    expect(await after(...replaced, durable('n3', 1, null, 4), answers)).toEqual([]);
  });

  it('AckImpliesDurable: durable entries that are kept after it stay durable', async () => {
    expect(await after(...holding(stray), installs(2, 1, stray), send('n3', 'n1', accepted(1, 3)))).toEqual([]);
  });

  it('LogSurvivesRestart: until it is durable, a restart must find the log from before', async () => {
    const longer = [append('n1', 1, 3, stray, entry(1, 13)), ...holding(), installs(4, 1)];
    const restarts = (...log: { term: number; digest: number }[]) => init('n3', { term: 1, log });
    expect(await after(...longer, restarts(...BOTH))).toEqual([]);
    expect(await after(...longer, init('n3', { term: 1, snapshotIndex: 4, snapshotTerm: 1 }))).toEqual([]);
    expect(await after(...longer, restarts(entry(1, 0)))).toEqual(['LogSurvivesRestart']);
  });
});
