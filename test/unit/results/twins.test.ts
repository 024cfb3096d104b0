import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, expect, it, onTestFinished } from 'vitest';
import type { RunEvent } from '../../../src/core/history/events.js';
import { TraitorTracker } from '../../../src/core/history/traitors.js';
import { twinLifetimes } from '../../../src/core/history/twins.js';
import { nodeIds } from '../../../src/core/kernel/ids.js';
import { ineffectiveByzantineTimes } from '../../../src/results/report/fault-effect.js';
import { traitorsSection } from '../../../src/results/report/page/traitors-section.js';
import { buildRunView } from '../../../src/results/report/run-view/build-run-view.js';
import { traitorBarRows } from '../../../src/results/report/traitor-strips.js';
import { GuestStory } from '../../../src/results/story/guest-story.js';
import { Storyteller } from '../../../src/results/story/storyteller.js';
import { describeFault } from '../../../src/results/words/describe-fault.js';
import { describeTraitors } from '../../../src/results/words/describe-traitors.js';
import { copied, LIE, TWIN_FAULTS, writeTwinRun } from './report/sample-twins.js';

function periodsOf(events: readonly RunEvent[]) {
  const traitors = new TraitorTracker();
  for (const event of events) traitors.observe(event);
  return traitors.list();
}

/** The steps before a violation at 20 s, in a cluster of five. */
function storyOf(events: readonly RunEvent[], witness?: GuestStory): string[] | undefined {
  const teller = new Storyteller({ rule: 'split', checker: 'c' });
  for (const node of nodeIds(5)) teller.observe({ kind: 'status', timeUs: 0, node, status: { up: true } });
  for (const event of events) teller.observe(event);
  const anomaly = { kind: 'split', title: 'digests differ', story: [], operations: [], fromUs: 20e6, toUs: 20e6 };
  return teller
    .tell([{ checker: 'c', verdict: 'invalid', summary: '', facts: {}, anomalies: [anomaly] }], witness)
    ?.slice(0, -1);
}

describe('a story', () => {
  it('tells a chain of faults as one twin whose sides change, and amnesia as a copy and a restart', () => {
    expect(storyOf(TWIN_FAULTS)).toEqual([
      '2.000 s: n1′, a twin of n1, starts from a copy of its disk: n2, n3, n4 and n5 reach n1′, and no other node reaches n1.',
      '6.000 s: the sides change: n2 and n3 reach n1′, and n4 and n5 reach n1.',
      '7.000 s: n1 tells n4 one thing, and n1′ tells n2 and n3 another.',
      '10.000 s: the sides change: n4 reaches n1′, and n2, n3 and n5 reach n1.',
      '14.001 s: n1′ ends, and all nodes reach n1 again.',
      '16.000 s: the disk of n1 is copied.',
      '18.000 s: n1 is killed, and restarts with its disk as it was at 16.000 s.',
    ]);
  });

  it('returns to the sides of a fault that outlasts a later one, and starts a twin anew after a gap', () => {
    const faults = [...copied(1, 9, { against: ['n2'] }), ...copied(3, 5, { against: ['n3'] }), ...copied(10, 30)];
    expect(storyOf(faults)?.map((step) => step.replace(/, and .*/, ''))).toEqual([
      '1.000 s: n1′, a twin of n1, starts from a copy of its disk: n2 reaches n1′',
      '3.000 s: the sides change: n3 reaches n1′',
      '5.001 s: the sides change: n2 reaches n1′',
      '9.001 s: n1′ ends',
      '10.000 s: n1′, a twin of n1, starts from a copy of its disk: no other node reaches n1′',
    ]);
  });

  it('tells the twins of several traitors together', () => {
    expect(storyOf(copied(1, 2, { nodes: ['n1', 'n2'], against: ['n3'] }))).toEqual([
      '1.000 s: n1′ and n2′, twins of n1 and n2, start from copies of their disks: n3 reaches n1′ and n2′, and n4 and n5 reach n1 and n2.',
      '2.001 s: n1′ and n2′ end, and all nodes reach n1 and n2 again.',
    ]);
  });

  it('says which twin has sent a message, and which has got one', () => {
    const witness = new GuestStory();
    for (const to of ['n2', 'n3', 'n4']) witness.onSend(2e6, { from: 'n1', to }, { type: 'propose' });
    witness.onSend(3e6, { from: 'n2', to: 'n1' }, { type: 'vote' });
    witness.onSend(5e6, { from: 'n1', to: 'n2' }, { type: 'commit' });
    const story = storyOf(copied(1, 4, { against: ['n2', 'n3'] }), witness)?.join('\n');
    expect(story?.match(/n\d′? sends \w+ to [^.;]*/g)).toEqual([
      'n1′ sends propose to n2 and n3',
      'n1 sends propose to n4',
      'n2 sends vote to n1′',
      'n1 sends commit to n2',
    ]);
  });

  it('claims no copy of a disk for the scripted twin, whether it is healed or not', () => {
    for (const to of [2, undefined]) {
      const scripted = copied(1, to, { against: ['n2'] }).filter(({ kind }) => kind !== 'note');
      expect(storyOf(scripted)?.[0]).toBe('1.000 s: n1 becomes a traitor (twin against n2).');
    }
    const fault = { kind: 'byzantine', nodes: ['n1'], behaviour: 'twin', against: ['n2'] } as const;
    expect(describeFault(fault, new Set())).toBe('n1: twin against n2');
  });

  it('says that a twin has ended by itself, where the next fault starts it again and where none does', () => {
    const against = ['n2', 'n3'];
    const faults = [
      ...copied(1, 3, { against }),
      ...copied(3, 5, { against, endedAt: 'inject' }),
      ...copied(5, 7, { against: ['n4', 'n5'], endedAt: 'heal' }),
    ];
    expect(storyOf(faults)?.slice(1)).toEqual([
      '3.000 s: n1′ has ended by itself, and starts again from a new copy of the disk: n2 and n3 reach n1′, and n4 and n5 reach n1.',
      '5.000 s: the sides change: n4 and n5 reach n1′, and n2 and n3 reach n1.',
      '7.001 s: n1′ has ended by itself, and all nodes reach n1 again.',
    ]);
    expect(describeTraitors(periodsOf(faults))).toContain('(1 change of sides, the twin ended by itself 2 times, ');
  });
});

describe('the summary of traitors', () => {
  it('says whether the twins differed, and whether amnesia lost something', () => {
    expect(describeTraitors(periodsOf(TWIN_FAULTS))).toBe(
      'n1 had the twin n1′ from 2.00 s to 14.00 s (2 changes of sides, the two copies said different things to different nodes), and restarted once from an older copy of its disk (it lost writes once).',
    );
  });

  it('gives a hit only to its traitor', () => {
    const text = describeTraitors(periodsOf(copied(1, 9, { nodes: ['n1', 'n2'], hits: [LIE] })));
    expect(text).toMatch(/^n1 .*the two copies said .*; n2 .*the two copies were not seen to say/);
  });

  it('does not call a twin idle that was never probed', () => {
    const periods = periodsOf(copied(1, undefined));
    expect(describeTraitors(periods)).toBe(
      'n1 had the twin n1′ from 1.00 s on (the run ended before Assay could confirm the effect).',
    );
    expect(ineffectiveByzantineTimes(periods).size).toBe(0);
  });
});

describe('the page of a run', () => {
  it('shows each node the twins that it heard, and not those that it only reaches as a twin itself', () => {
    const traitors = periodsOf([
      ...copied(1, 9, { against: ['n3'] }),
      ...copied(4, 6, { nodes: ['n2'], against: ['n4'] }),
    ]);
    const view = { traitors, twins: twinLifetimes(traitors, nodeIds(4)) };
    const titles = (node: string) => traitorBarRows(view, node).map(({ strips }) => strips.map(({ title }) => title));
    expect(titles('n3')).toEqual([['n3: hears n1′', 'n3: hears n1′ n2', 'n3: hears n1′']]);
    expect(titles('n2')).toEqual([['n2: hears n1', 'n2: hears n1', 'n2: heard by n3'], ['n2′: heard by n4']]);
  });

  it('has the sides, what the probes found, and the log of the twin', async () => {
    const folder = mkdtempSync(join(tmpdir(), 'assay-twins-'));
    onTestFinished(() => rmSync(folder, { recursive: true }));
    const view = await buildRunView(writeTwinRun(folder));
    expect(view.logs).toMatchObject([{ node: 'n1′', text: 'the twin leads' }]);
    const faults = view.faults.filter(({ kind }) => kind === 'byzantine');
    expect(faults.map(({ description, idle }) => [description, idle])).toEqual([
      ['n1: twin n1′ for n2 n3 n4 n5', 'hit nothing'],
      ['n1: twin n1′ for n2 n3', undefined],
      ['n1: twin n1′ for n4', 'hit nothing'],
      ['n1: amnesia', undefined],
    ]);
    const section = String(traitorsSection(view)?.text);
    expect(section).toMatch(/heard n1">n4 n5<.*\n.*heard n1′">n2 n3<[\s\S]*?7\.000 s: n1 tells n4 one thing/);
    expect(section).toContain('it lost writes');
    expect(section).not.toContain('misdeed');
  });
});
