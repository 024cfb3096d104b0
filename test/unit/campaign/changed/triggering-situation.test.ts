import { describe, expect, it } from 'vitest';
import { headlineAndStoryOf, judgeTry, TryWatch } from '../../../../src/campaign/changed/one-try.js';
import {
  compareEvents,
  type PrecedingFault,
  storedFaultSteps,
} from '../../../../src/campaign/changed/triggering-situation.js';
import type { RunEvent } from '../../../../src/core/history/events.js';
import type { DiskLoss } from '../../../../src/core/ports/disk-loss.js';
import type { Fault } from '../../../../src/core/ports/faults.js';
import type { FunctionTracer } from '../../../../src/core/ports/functions.js';
import type { RunRecord } from '../../../../src/results/store/run-record.js';
import type { StateAtFault } from '../../../../src/results/store/schedule.js';
import { RunEvents } from '../../../../src/run/record/run-events.js';
import { anomaly, COUNTS, check, runWith } from '../../results/verdict/sample-runs.js';
import { LOST, RUN } from '../bugs/sample-bugs.js';

const SECOND = 1_000_000;
const power = (...nodes: string[]): Fault => ({ kind: 'power', nodes });
const kill = (...nodes: string[]): Fault => ({ kind: 'kill', nodes });

/** The load begins at 1 s. A write to k runs from 2 s to 3 s, and one to l from 4 s on. */
function eventsOf(...events: RunEvent[]): RunEvents {
  const runEvents = new RunEvents();
  const load: RunEvent[] = [
    { kind: 'phase', phase: 'load', timeUs: SECOND },
    { kind: 'invoke', timeUs: 2 * SECOND, process: 0, f: 'write', key: 'k' },
    { kind: 'ok', timeUs: 3 * SECOND, process: 0, f: 'write', key: 'k' },
    { kind: 'invoke', timeUs: 4 * SECOND, process: 0, f: 'write', key: 'l' },
  ];
  for (const event of [...load, ...events]) runEvents.onEvent(event);
  return runEvents;
}

const [K, L] = [SECOND, 3 * SECOND];

function struck(seconds: number, fault = power('n1'), waitsFrom?: number): RunEvent {
  const at = waitsFrom && { at: { node: 'n1', function: 'put', entry: 1, sinceUs: waitsFrom * SECOND } };
  const probe = { confirmed: true, detail: '' };
  return { kind: 'fault', phase: 'inject', id: seconds, timeUs: seconds * SECOND, nemesis: '', fault, probe, ...at };
}

function elected(seconds: number, node: string): RunEvent {
  return { kind: 'status', timeUs: seconds * SECOND, node, status: { up: true, role: 'leader', term: seconds } };
}

function step(seconds: number, met: StateAtFault = {}, more: Partial<PrecedingFault> = {}): PrecedingFault {
  return { fromUs: (seconds - 1) * SECOND, fault: power('n1'), met, ...more };
}

function compared(steps: PrecedingFault[], events: RunEvent[], byRole?: boolean): string {
  const { isReached, isPlayed, isCutElsewhere, how } = compareEvents(steps, eventsOf(...events), byRole) ?? {};
  return `${isPlayed ? (isReached ? 'reached' : 'diverted') : 'missed'}${isCutElsewhere ? ' elsewhere' : ''}: ${how}`;
}

const FAULT = 'the fault at 5.000 s (power n1)';

it.each<[StateAtFault, string]>([
  [{}, `reached: ${FAULT} was injected`],
  [
    { leader: 'n1', done: [K, K, K], underWay: [L, L, L], later: [K] },
    `reached: at ${FAULT}, n1 was the leader, the write of k from 2.000 s had succeeded and the write of l from 4.000 s was under way`,
  ],
  [{ leader: 'n2' }, `diverted: at ${FAULT}, n1 was the leader instead of n2`],
  [{ done: [K, L] }, `diverted: at ${FAULT}, the write of l from 4.000 s had not succeeded`],
  [{ underWay: [K] }, `diverted: at ${FAULT}, the write of k from 2.000 s was not in progress`],
  [{ later: [0] }, 'diverted: the operation from 1.000 s did not succeed'],
])('a fault that had met %j is %s', (met, result) => {
  expect(compared([step(5, met)], [elected(1, 'n1'), struck(5)])).toBe(result);
});

describe('a step', () => {
  it('is the nearest fault of its kind, on the same nodes if there is one', () => {
    const events = [struck(2), struck(5), struck(6, power('n2')), struck(7, kill('n1')), struck(9)];
    expect(compared([step(6)], events)).toContain(FAULT);
    expect(compared([step(6)], events, true)).toContain('(power n2)');
    expect(compared([step(6)], events.slice(1, 3))).toContain(FAULT);
    expect(compared([step(6, {}, { fault: kill('n3') })], events)).toContain('7.000 s (kill n1)');
    expect(compared([step(5), step(2)], events)).toContain(FAULT);
  });

  it('needs a fault of its own, and the first difference is told', () => {
    expect(compared([step(5), step(6)], [struck(5)])).toBe('missed: the fault "power n1" did not happen');
    expect(compared([step(5, { leader: 'n1' }), step(6)], [struck(5)])).toBe(
      `missed: at ${FAULT}, no node was the leader instead of n1`,
    );
    expect(compareEvents([], eventsOf(struck(5)))).toBeUndefined();
  });

  it('at a function is the fault that began to wait at about its time', () => {
    const aimed = step(4, {}, { at: { node: 'n1', function: 'put' } });
    expect(compared([aimed], [struck(5, power('n1'), 4.05)])).toBe(
      'reached: the fault at 5.000 s (power n1 in `put`) was injected',
    );
    for (const other of [struck(4), struck(5, power('n1'), 4.050001)])
      expect(compared([aimed], [other])).toBe('missed: n1 did not enter `put`');
    expect(compared([step(5)], [struck(5, power('n1'), 5)])).toMatch(/^missed/);
  });

  it('by role needs an election where the leader had changed', () => {
    const twice = (leader: string | undefined, ...events: RunEvent[]) =>
      compared([step(3, { leader: 'n1' }), step(5, { leader })], [struck(3), struck(5), ...events], true);
    expect(twice('n2')).toMatch(/^diverted: at the fault at 3.* no leader had been elected/);
    expect(twice('n2', elected(1, 'n3'), elected(6, 'n1'))).toBe(
      `diverted: at ${FAULT}, no new leader had been elected`,
    );
    for (const seconds of [3, 5]) expect(twice('n2', elected(0, 'n3'), elected(seconds, 'n1'))).toMatch(/^reached/);
    for (const leader of ['n1', undefined]) expect(twice(leader, elected(1, 'n3'))).toMatch(/^reached/);
  });

  it('by role must hit the leader if it had done so', () => {
    const hit = (leader: string, now: string) =>
      compared([step(5, {}, { leader })], [elected(1, now), struck(5)], true);
    expect(hit('n1', 'n2')).toBe(`diverted: ${FAULT} did not hit the leader`);
    for (const result of [hit('n1', 'n1'), hit('n3', 'n2')]) expect(result).toMatch(/^reached/);
  });
});

const WAL = { node: 'n1', path: '/data/wal', bytes: 8, from: 16 };
const bytes = (length: number, from: number): DiskLoss => ({
  ...{ kind: 'bytes', path: WAL.path, bytes: length, from, to: from + length },
  ...{ hasGap: false, hasReplaced: false, isOnlyPosix: false },
});

function eventsLosing(...losses: DiskLoss[]): RunEvents {
  const runEvents = eventsOf(struck(5, power('n2')));
  runEvents.onDiskLoss(5 * SECOND, 'n2', losses);
  return runEvents;
}

describe('a power failure', () => {
  const SAME = [false, 'The power failures truncated the files as in the failing run.'];
  const SOONER = 'So the program now syncs sooner, or writes later.';
  const RENAME = { node: 'n1', path: WAL.path, step: 'rename' } as const;
  const { from: _, ...anywhere } = WAL;
  const nothing = 'At 5.000 s, n2 lost nothing of wal; in the failing run it lost 8 bytes from offset 16.';

  it.each<[string, PrecedingFault['lost'], DiskLoss[], unknown[]]>([
    ['had no loss', [], [], [false]],
    ['cuts at the same offset', [WAL], [bytes(4, 16)], SAME],
    ['loses as much', [anywhere], [bytes(8, 3)], SAME],
    [
      'loses less',
      [anywhere],
      [bytes(4, 3)],
      [true, 'At 5.000 s, n2 lost 4 bytes from offset 3 of wal; in the failing run it lost 8 bytes.'],
    ],
    ['loses nothing', [WAL, WAL, WAL, WAL], [], [false, nothing, nothing, nothing, SOONER]],
    [
      'undoes the same rename',
      [RENAME],
      [{ kind: 'metadata', path: WAL.path, step: 'rename', ageUs: 0, isCommitted: false }],
      SAME,
    ],
    [
      'keeps the rename',
      [RENAME],
      [],
      [false, 'At 5.000 s, n2 kept the rename of wal, which it lost in the failing run.', SOONER],
    ],
  ])('that %s says so', (_name, lost, now, told) => {
    const { isCutElsewhere, losses = [] } = compareEvents([step(5, {}, { lost })], eventsLosing(...now)) ?? {};
    expect([isCutElsewhere, ...losses]).toEqual(told);
  });

  it('is compared by what it did lose, and only if it came before the violation', () => {
    const { met: __, ...late } = { ...step(5, {}, { lost: [RENAME] }), untilUs: null, nemesis: '' };
    expect(
      storedFaultSteps([{ ...late, met: { lost: [WAL] } }, { ...late, met: {} }, late]).map(({ lost }) => lost),
    ).toEqual([[WAL], [RENAME]]);
  });
});

describe('a try', () => {
  const [HELD, CRASHED] = [check(LOST.checker), check('crashes', { anomalies: [anomaly('panic')] })];
  const other = { rule: 'panic', checker: 'crashes' };
  const thin = check('evidence', { verdict: 'unknown', reason: 'thin-evidence' });
  const cutOff = { reason: 'events', events: 1, atUs: 1 } as const;
  const scheduled = (...steps: Partial<PrecedingFault>[]) => ({
    options: {
      ...RUN,
      schedule: {
        faults: steps.map((each) => ({ fromUs: 0, fault: kill('n1'), ...each, untilUs: null, nemesis: '' })),
      },
    },
  });

  it.each<[RunRecord, object]>([
    [runWith([HELD], { error: { code: 'harness', message: 'no engine' } }), { why: 'no engine' }],
    [runWith([HELD], { cutOff }), { why: 'the run was cut off' }],
    [runWith([HELD, CRASHED], { cutOff }), { why: 'the run ended at panic', other }],
    [
      runWith([check(LOST.checker, { anomalies: [anomaly('stale-read')] })]),
      { why: 'the run had stale-read', other: { ...LOST, rule: 'stale-read' } },
    ],
    [runWith([{ ...HELD, verdict: 'unknown' }]), { why: 'the check linearizability could not decide' }],
    [runWith([HELD], { counts: { ...COUNTS, ok: 0 } }), { why: 'no operation succeeded' }],
    [runWith([HELD, { ...thin, reason: 'probe-failed' }]), { why: 'Of evidence' }],
    [runWith([HELD, thin], { options: { ...RUN, schedule: undefined } }), { why: 'Of evidence' }],
    [runWith([CRASHED]), { why: 'the check linearizability did not run', isUnchecked: true, other }],
    [runWith([HELD], scheduled({})), { why: 'the fault "kill n1" did not happen' }],
    [runWith([HELD, thin]), { outcome: 'passed' }],
    [runWith([HELD, CRASHED], scheduled(step(5), {})), { outcome: 'passed', other }],
    [
      runWith([HELD, CRASHED], scheduled(step(5, {}, { lost: [WAL] }))),
      { outcome: 'diverted', why: 'a power failure truncated a file at a different offset', other },
    ],
  ])('%# says why it counts or not', (record, tried) => {
    expect(judgeTry(record, eventsLosing(bytes(8, 3)), LOST)).toEqual({ outcome: 'missed', ...tried });
  });

  it('takes a lost write for a stale read, also after another violation, but not the reverse', () => {
    const having = (kind: string) => runWith([CRASHED, check(LOST.checker, { anomalies: [anomaly(kind)] })]);
    const counts = (rule: string, shown: string) =>
      new TryWatch(RUN, { ...LOST, rule }).conclude(having(shown)).showsRelated;
    expect(counts('stale-read', 'lost-write')).toBe(true);
    expect(counts('stale-read', 'phantom-read')).toBeUndefined();
    expect(counts('lost-write', 'stale-read')).toBeUndefined();
  });

  it("counts beside another sanitizer's report, but not beside another crash", () => {
    const race = { rule: 'sanitizer-report', checker: 'crashes', place: 'put' };
    const beside = (kind: string) => runWith([check('crashes', { anomalies: [anomaly(kind, { place: 'get' })] })]);
    expect([race.rule, 'panic'].map((kind) => judgeTry(beside(kind), new RunEvents(), race).outcome)).toEqual([
      'passed',
      'missed',
    ]);
  });

  it.each([
    ['passed', 'get+1: data race', true],
    ['missed', 'put+2: data race', true],
    ['missed', 'get+1: data race', false],
  ])('is %s beside "%s" (the node survives: %s)', (outcome, place, survives) => {
    const race = { rule: 'sanitizer-report', checker: 'crashes', place: 'put+1: data race' };
    const record = runWith([check('crashes', { anomalies: [anomaly(race.rule, { place })] })]);
    const crash: RunEvent = { kind: 'crash', timeUs: SECOND, node: 'n1', cause: 'panic', log: ['WARNING: DATA RACE'] };
    expect(judgeTry(record, eventsOf(survives ? { ...crash, hasSurvived: true } : crash), race).outcome).toBe(outcome);
  });

  it('gives the present name of a failure that an older version has named', () => {
    const record = runWith([
      check('crashes', { anomalies: [anomaly('panic', { place: 'new', formerPlaces: ['old'] })] }),
    ]);
    const renamed = ['old', 'new'].map((place) => new TryWatch(RUN, { ...other, place }).conclude(record).renamed);
    expect(renamed).toEqual([{ ...other, place: 'new' }, undefined]);
  });

  it('without operations needs none to succeed', () => {
    expect(judgeTry(runWith([HELD], { counts: { ...COUNTS, ok: 0 } }), new RunEvents(), LOST).outcome).toBe('passed');
  });

  it('tells its violation by the best story that the run has', () => {
    const failed = (more = {}) =>
      runWith([check(LOST.checker, { anomalies: [anomaly(LOST.rule, { story: ['Long.'], ...more })] })]);
    const told = (record: RunRecord) => new TryWatch(RUN, LOST).conclude(record).told;
    expect(
      [
        { ...failed(), story: ['Steps.'] },
        failed({ brief: ['Short.'] }),
        failed(),
        runWith([HELD, CRASHED]),
        runWith([HELD]),
      ].map(told),
    ).toEqual([
      { headline: 'A lost-write.', story: ['Steps.'] },
      ...['Short.', 'Long.'].map((text) => ({ headline: 'A lost-write.', story: [text, 'In the end, a lost-write.'] })),
      { headline: 'A panic.', story: ['In the end, a panic.'] },
      undefined,
    ]);
    expect([[], ['Bad.']].map((narrative) => headlineAndStoryOf(runWith([], { narrative }), LOST).headline)).toEqual([
      'lost-write',
      'Bad.',
    ]);
  });

  it('names the neighbours of its functions only if the program has changed', () => {
    const { schedule } = scheduled({ at: { node: 'n1', function: 'put' } }).options;
    const watch = new TryWatch({ ...RUN, schedule: { ...schedule, programHash: 'code:a' } }, LOST);
    watch.listeners.onFunctions?.({ all: () => [{ name: 'set', firstUs: 0 }] } as FunctionTracer, undefined);
    const awaited = ['code:a', 'code:b'].map(
      (programHash) => watch.conclude(runWith([HELD], { facts: { programHash } })).awaited,
    );
    expect(awaited).toEqual([undefined, [{ name: 'put', isEntered: false, neighbours: ['set'] }]]);
    expect(new TryWatch(RUN, LOST).listeners.onFunctions).toBeUndefined();
  });
});
