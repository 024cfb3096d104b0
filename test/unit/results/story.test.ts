import { describe, expect, it } from 'vitest';
import type { RunEvent } from '../../../src/core/history/events.js';
import type { Fault } from '../../../src/core/ports/faults.js';
import { renderAbridgedStory } from '../../../src/results/report/terminal.js';
import { faultEvents } from '../../../src/results/story/fault-events.js';
import { GuestStory } from '../../../src/results/story/guest-story.js';
import { stepsByImportance } from '../../../src/results/story/key-steps.js';
import { Storyteller } from '../../../src/results/story/storyteller.js';
import { AnomalyAnnotator } from '../../../src/run/checks/anomaly-annotator.js';

const cut = (text: string): Fault => ({
  kind: 'cut',
  links: text.split(' ').map(([from, to]) => ({ from: `n${from}`, to: `n${to}` })),
});

it.each([
  ['12 21 13 31', 'n1 is cut off from n2 and n3'],
  ['12 13', 'the network begins to lose all messages from n1 to n2 and n3'],
  ['12 13 23 32', 'the network begins to lose all messages from n1 to n2 and n3, from n2 to n3, from n3 to n2'],
  ['12 21 13 31 23 32', 'n1, n2 and n3 are cut off from each other'],
  ['13 31 14 41 23 32 24 42 15 51 25 52 35 53 45 54', 'n5 is cut off from n1, n2, n3 and n4; n1 and n2 from n3 and n4'],
])('a story tells the cut of %s with its direction', (links, text) => {
  const event = { kind: 'fault', id: 1, nemesis: 'partition', phase: 'inject', timeUs: 9, beganUs: 5 } as const;
  expect(faultEvents([{ ...event, fault: cut(links), probe: { confirmed: true, detail: '' } }])).toEqual([
    { timeUs: 5, text },
  ]);
});

it('the story of a system without traces has the leaders that nodes report, up to the violation', () => {
  const teller = new Storyteller({ rule: 'lost-write', checker: 'c' });
  for (const [seconds, node] of [
    [1, 'n1'],
    [2, 'n1'],
    [3, 'n2'],
    [9, 'n3'],
  ] as const) {
    teller.observe({ kind: 'status', timeUs: seconds * 1e6, node, status: { up: true, role: 'leader' } });
  }
  const anomalies = [{ kind: 'lost-write', title: 'a write is gone', story: [], operations: [], toUs: 4e6 }];
  expect(teller.tell([{ checker: 'c', verdict: 'invalid', summary: '', facts: {}, anomalies }])).toEqual([
    '1.000 s: n1 reports that it is the leader.',
    '3.000 s: n2 reports that it is the leader.',
    '4.000 s: a write is gone.',
  ]);
});

it('a story has the requests of the last phase up to the violation, also one that has no answer yet', () => {
  const anomalies = [{ kind: 'r', title: 'n1 leads alone', story: [], operations: [], toUs: 8e6 }];
  const story = new Storyteller({ rule: 'r', checker: 'c' }).tell(
    [{ checker: 'c', verdict: 'invalid', summary: '', facts: {}, anomalies }],
    undefined,
    [
      { kind: 'request', timeUs: 5e6, node: 'n2', what: 'transfer leadership to n3' },
      { kind: 'try', timeUs: 6e6, exam: 'changes' },
      { kind: 'request', timeUs: 6e6, node: 'n3', what: 'transfer leadership to n1' },
      { kind: 'request', timeUs: 7e6, node: 'n1', what: 'remove n3' },
      { kind: 'request', timeUs: 9e6, node: 'n1', what: 'add n3' },
    ],
  );
  expect(story).toEqual([
    '5.000 s: in the idle cluster, Assay asks n2 to transfer leadership to n3.',
    '6.000 s: in the idle cluster, Assay asks n3 to transfer leadership to n1; at 7.000 s, n1 to remove n3.',
    '8.000 s: n1 leads alone.',
  ]);
});

it.each([
  [{ kind: 'ok', value: 3, node: 'n1' }, 'read x → 3, answered by n1 at 2.000 s'],
  [{ kind: 'fail', error: 'no-leader' }, 'read x, which fails: no-leader'],
  [{ kind: 'info', error: 'timeout' }, 'read x, whose outcome is unknown: timeout'],
  [undefined, 'read x, which never completes'],
] as const)('a story tells an operation that ends with %j', (ending, text) => {
  const teller = new Storyteller({ rule: 'r', checker: 'c' });
  const read = { process: 0, f: 'read', key: 'x' };
  teller.observe({ ...read, kind: 'invoke', timeUs: 1e6 });
  if (ending) teller.observe({ ...read, ...ending, timeUs: 2e6 });
  const anomalies = [{ kind: 'r', title: 't', story: [], operations: [{ process: 0, invokeUs: 1e6 }], toUs: 4e6 }];
  expect(teller.tell([{ checker: 'c', verdict: 'invalid', summary: '', facts: {}, anomalies }])).toContain(
    `1.000 s: process 0 invokes ${text}.`,
  );
});

const SECOND = 1e6;

/** Faults of 100 ms, one each second. */
function faultsFrom(seconds: number, length: number, fault: Fault): RunEvent[] {
  return Array.from({ length }, (_, id) => {
    const event = { kind: 'fault', id, nemesis: fault.kind, fault, probe: { confirmed: true, detail: '' } } as const;
    const timeUs = (seconds + id) * SECOND;
    return [
      { ...event, phase: 'inject', timeUs },
      { ...event, phase: 'heal', timeUs: timeUs + 100_000 },
    ] as const;
  }).flat();
}

/** The story and the triggers of a violation at 100 s. A power failure undoes a rename. */
function told(events: readonly RunEvent[], checker: string, hasWitness = false) {
  const [teller, circumstances] = [new Storyteller({ rule: 'r', checker }), new AnomalyAnnotator()];
  const witness = new GuestStory();
  for (const event of events) {
    teller.observe(event);
    circumstances.observe(event);
    if (event.kind !== 'fault' || event.phase !== 'inject' || event.fault.kind !== 'power') continue;
    const rename = {
      kind: 'metadata',
      step: 'rename',
      path: '/data/snapshot',
      ageUs: SECOND,
      isCommitted: false,
    } as const;
    for (const each of [witness, circumstances]) each.onDiskLoss(event.timeUs, 'n1', [rename]);
  }
  const anomalies = [{ kind: 'r', title: 'it fails', story: [], operations: [], fromUs: 90e6, toUs: 100e6 }];
  const checks = circumstances.addTo([{ checker, verdict: 'invalid', summary: '', facts: {}, anomalies }]);
  const story = teller.tell(checks, hasWitness ? witness : undefined) ?? [];
  return { story, triggers: checks[0]?.anomalies[0]?.circumstances?.triggers };
}

it('faults that hit a cluster which had long served nobody are one step of its story, and no trigger', () => {
  const read = { process: 0, f: 'read', key: 'x' };
  const refused = [1, 2, 3].map((at): RunEvent => ({ ...read, kind: 'fail', error: 'no', timeUs: at * SECOND }));
  const served = (at: number): RunEvent => ({ ...read, kind: 'ok', timeUs: at * SECOND });
  const pauses = faultsFrom(60, 22, { kind: 'pause', nodes: ['n1'] });
  expect(told([...refused, ...pauses], 'availability')).toEqual({
    story: [
      '60.000 s: the cluster has served no client for 60.00 s without a fault, so 22 later faults (pause) are left out here.',
      '100.000 s: it fails.',
    ],
    triggers: undefined,
  });
  const whole = { story: { length: 45 }, triggers: ['pause'] };
  expect(told([...refused, served(55), ...pauses], 'availability')).toMatchObject(whole);
  expect(told([...refused, ...pauses, served(85)], 'availability')).toMatchObject(whole);
  expect(told(pauses, 'availability')).toMatchObject(whole);
  expect(told([...refused, ...pauses], 'crashes')).toMatchObject(whole);
});

it('a story that is told from stored events still has the rename that a power failure undid', () => {
  const { story } = told(faultsFrom(60, 1, { kind: 'power', nodes: ['n1'] }), 'c');
  expect(story.at(-1)).toMatch(
    /it fails. In the power failure at 60.000 s, the disk of n1 lost the rename to snapshot/,
  );
});

it('an abridged story keeps the step in which a disk lost something', () => {
  const kills = (from: number) => faultsFrom(from, 10, { kind: 'kill', nodes: ['n2'] });
  const { story } = told(
    [...kills(1), ...faultsFrom(20, 1, { kind: 'power', nodes: ['n1'] }), ...kills(30)],
    'c',
    true,
  );
  expect(renderAbridgedStory(story, 200)).toMatch(
    /… 15 more steps, in campaign.json\n 21. 20.000 s: n1 loses power; the disk of n1 loses the rename.*\n +… 7 more steps/,
  );
});

it('the acknowledged write that a read has missed comes before any fault on a short screen', () => {
  const kills = (from: number) =>
    Array.from({ length: 20 }, (_, index) => `${from + index}.000 s: n2 ${index % 2 ? 'restarts' : 'is killed'}.`);
  const write = '21.000 s: process 1 invokes write k1 5, answered by n1 at 21.010 s.';
  const story = [...kills(1), write, ...kills(22), '50.000 s: process 2 read k1 = 4 (answered by n2).'];
  expect(stepsByImportance(story).slice(0, 2)).toEqual([story.length - 1, story.indexOf(write)]);
});

describe('an abridged story of a crash of n2', () => {
  const leaders = (from: number, length: number): RunEvent[] =>
    Array.from({ length }, (_, index) => ({
      kind: 'status',
      timeUs: (from + index) * SECOND,
      node: 'n1',
      status: { up: true, role: 'leader', term: from + index },
    }));
  const kills = (from: number, length: number, node: string) =>
    faultsFrom(from, length, { kind: 'kill', nodes: [node] });

  /** The crash is at 80 s. With `endsInOutage`, the story is that of a later violation. */
  function abridged(events: readonly RunEvent[], endsInOutage = false): string {
    const teller = new Storyteller({ rule: endsInOutage ? 'outage' : 'panic', checker: 'c' });
    for (const event of events) teller.observe(event);
    const anomalies = [
      { kind: 'panic', title: 'n2 exited by itself with code 1', story: [], operations: [], toUs: 80e6 },
      { kind: 'outage', title: 'nobody was served', story: [], operations: [], toUs: 100e6 },
    ];
    const story = teller.tell([{ checker: 'c', verdict: 'invalid', summary: '', facts: {}, anomalies }]) ?? [];
    expect(story.length).toBeGreaterThan(30);
    return renderAbridgedStory(story, 200);
  }

  it('has its pause, and only the last report of a leader', () => {
    const pause = faultsFrom(20, 1, { kind: 'pause', nodes: ['n2'] });
    const text = abridged([...kills(1, 8, 'n3'), ...pause, ...kills(30, 10, 'n2'), ...leaders(60, 13)]);
    expect(text).toMatch(/20.000 s: n2 is paused.\n.*20.100 s: n2 resumes/);
    expect(text.match(/leader of term \d+/g)).toEqual(['leader of term 72']);
    expect(text.split('\n').filter((line) => !line.includes('more step')).length).toBeLessThanOrEqual(20);
  });

  it('has the crash, and no report of a leader after it', () => {
    const text = abridged([...kills(1, 10, 'n3'), ...leaders(81, 18)], true);
    expect(text).toContain('n2 exited by itself');
    expect(text).not.toContain('leader');
  });

  const nodes = ['n1'];
  const links = [{ from: 'n1', to: 'n3' }];
  it.each<Fault>([
    { kind: 'kill', nodes },
    { kind: 'kill', nodes, graceMs: 100 },
    { kind: 'power', nodes },
    { kind: 'pause', nodes },
    { kind: 'pause', nodes, oneThread: true },
    { kind: 'disk-full', nodes },
    { kind: 'disk-slow', nodes, byMs: 5 },
    { kind: 'slow-apply', nodes, byMs: 5 },
    { kind: 'disk-unreadable', nodes },
    { kind: 'clock-jump', nodes, byMs: 5 },
    { kind: 'clock-rate', nodes, rate: 2 },
    { kind: 'remove-member', nodes, wipe: true },
    { kind: 'remove-member', nodes, wipe: false, staysAt: 'learner' },
    { kind: 'remove-member', nodes, wipe: false, staysAt: 'joint' },
    { kind: 'upgrade', nodes, options: { release: '2' } },
    { kind: 'late-requests', nodes, byMs: 5, probability: 1 },
    { kind: 'loss', links, probability: 0.5 },
    cut('13 31'),
  ])('has an early %j only if that is still active', (fault) => {
    const [inject, heal] = faultsFrom(20, 1, fault).map((event) => ({ ...event, id: 99 })) as [RunEvent, RunEvent];
    const others = [...kills(1, 8, 'n4'), ...kills(30, 10, 'n4')];
    expect(abridged([...others, inject])).toContain('20.000 s');
    expect(abridged([...others, inject, heal])).not.toContain('20.000 s');
  });
});

it('a story of guests with a few steps too many joins the closest, and a long one joins none', () => {
  const storyOf = (faults: number) => told(faultsFrom(60, faults, { kind: 'kill', nodes: ['n1'] }), 'c', true).story;
  expect(storyOf(7).slice(2, 5)).toEqual([
    '62.000 s: n1 is killed; at 62.100 s, n1 restarts.',
    '63.000 s: n1 is killed.',
    '63.100 s: n1 restarts.',
  ]);
  expect([5, 7, 20].map((faults) => storyOf(faults).length)).toEqual([11, 12, 41]);
});

it('a story leaves out the lines that a node had logged often before the first fault', () => {
  const linesWith = (events: readonly RunEvent[]) => {
    const witness = new GuestStory();
    for (const [at, line] of ['request', 'snapshot', 'request', 'done', 'request'].entries())
      witness.onLogLine(at * SECOND, 'n1', line);
    events.forEach(witness.onEvent);
    return witness.tell({ kind: 'r', title: 't', story: [], operations: [], toUs: 9e6 }).map(({ text }) => text);
  };
  const pause = faultsFrom(0, 1, { kind: 'pause', nodes: ['n1'] });
  expect(linesWith(pause)).toEqual(['n1 logs “snapshot”', 'n1 logs “done”']);
  expect(linesWith([])).toContain('n1 logs “request”');
});
