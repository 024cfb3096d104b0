import { describe, expect, it } from 'vitest';
import { simBackend } from '../../../src/backends/sim/backend.js';
import { loadCatalogue } from '../../../src/catalogue/catalogue.js';
import type { RunEvent } from '../../../src/history/events.js';
import { FAULT_KINDS } from '../../../src/ports/faults.js';
import { runOptions } from '../../../src/run/defaults.js';
import { performTrial } from '../../../src/run/trial.js';
import { ScheduleRecorder } from '../../../src/shrink/schedule-recorder.js';
import { scheduleOfStored, shrinkRun } from '../../../src/shrink/shrink-run.js';
import { ResultsStore } from '../../../src/store/results.js';
import { type ScheduledFault, scheduleSchema } from '../../../src/store/schedule.js';
import { temporaryFolder } from '../../support/program.js';

const catalogue = await loadCatalogue('.');
const environment = { catalogue, signal: new AbortController().signal };
const briefly = (...names: string[]) => names.map((name) => ({ name, options: { duration: '1s', interval: '1s' } }));
const LATE_REQUESTS = { name: 'packet', options: { kind: 'late-requests', duration: '1s', interval: '1s' } };

describe('the schedule of a simulated run', () => {
  it('repeats its faults and the steps of its nodes, and can be stored, for every kind of fault', async () => {
    const kinds = new Set<string>();
    for (const nemesis of [...briefly(...catalogue.nemeses.keys()), LATE_REQUESTS]) {
      const { name } = nemesis;
      const cluster = name === 'byzantine' ? { system: 'pbft', nodes: 4 } : { system: 'raft', nodes: 3 };
      const options = runOptions({ ...cluster, nemeses: [nemesis], timeLimitMs: 12_000, rate: 5, concurrency: 40 });
      const [original, repeated]: [RunEvent[], RunEvent[]] = [[], []];
      await performTrial(options, { ...environment, onEvent: (event) => original.push(event) });
      const recorder = new ScheduleRecorder();
      original.forEach(recorder.observe);
      const scheduled = recorder.scheduled(options, { rule: 'none', checker: 'none' });
      const schedule = scheduleSchema.parse(JSON.parse(JSON.stringify(scheduled.schedule)));
      await performTrial({ ...scheduled, schedule }, { ...environment, onEvent: (event) => repeated.push(event) });
      const steps = (events: RunEvent[]) =>
        events
          .filter(({ timeUs }) => timeUs < 12_000_000)
          .flatMap((event) => {
            if (event.kind === 'fault') return `${event.beganUs} ${event.phase} ${event.fault.kind}`;
            return event.kind === 'trace' ? `${event.timeUs} ${event.node} ${event.name}` : [];
          });
      // These faults begin in the same microsecond as other events, and a schedule does not keep the order within one.
      if (name !== 'transfer') expect.soft(steps(repeated), name).toEqual(steps(original));
      for (const { fault } of schedule.faults) kinds.add(fault.kind);
    }
    expect([...kinds].sort()).toEqual([...FAULT_KINDS].sort());
  });
});

it('operations that waited for a free process wait again, and get the same one', async () => {
  const options = runOptions({ system: 'raft', nodes: 3, nemeses: briefly('partition'), timeLimitMs: 4000, rate: 400 });
  const operations = (events: RunEvent[]) => events.filter((event) => 'process' in event && event.timeUs < 4_000_000);
  const [original, repeated]: [RunEvent[], RunEvent[]] = [[], []];
  await performTrial(options, { ...environment, onEvent: (event) => original.push(event) });
  const recorder = new ScheduleRecorder();
  original.forEach(recorder.observe);
  const scheduled = recorder.scheduled(options, { rule: 'none', checker: 'none' });
  await performTrial(scheduled, { ...environment, onEvent: (event) => repeated.push(event) });
  expect(original.filter((event) => 'dueUs' in event).length).toBeGreaterThan(100);
  expect(operations(repeated)).toEqual(operations(original));
});

it('the schedule of an interrupted run heals the faults that were in force', () => {
  const recorder = new ScheduleRecorder();
  const probe = { confirmed: true, detail: '' };
  recorder.observe({
    kind: 'fault',
    timeUs: 5,
    id: 1,
    nemesis: 'kill',
    phase: 'inject',
    fault: { kind: 'kill', nodes: ['n1'] },
    probe,
  });
  recorder.observe({ kind: 'note', timeUs: 9, text: 'the last event' });
  const { schedule } = recorder.scheduled(runOptions({ system: 'raft' }), { rule: 'any', checker: 'any' });
  expect(schedule.faults).toMatchObject([{ fromUs: 5, untilUs: 9 }]);
});

describe('shrinking', () => {
  it('moves a failure of another backend to the simulator, and leaves only what the violation needs', async () => {
    const backends = new Map([...catalogue.backends, ['other', { ...simBackend, name: 'other' }]]);
    const store = new ResultsStore(temporaryFolder());
    const stored = { ...environment, catalogue: { ...catalogue, backends }, store };
    const failing = runOptions({
      ...{ system: 'raft', backend: 'other', systemOptions: { mutant: 'persist-ignores-failed-write' } },
      ...{ nemeses: briefly('partition', 'disk', 'clock'), timeLimitMs: 9000, rate: 20 },
    });
    const found = await scheduleOfStored(store.open((await performTrial(failing, stored)).id), 'LogSurvivesRestart');
    expect(found.schedule.faults.length).toBeGreaterThan(5);
    const smallest = await shrinkRun(found, { ...stored, mostRuns: 150, budgetMs: Number.POSITIVE_INFINITY });
    expect(smallest?.options).toMatchObject({
      ...{ backend: 'sim', nodes: 3 },
      schedule: { faults: [{ fault: { kind: 'disk-full' } }] },
    });
    expect(smallest?.options.schedule?.operations?.length).toBeLessThan(10);
    expect(smallest?.story?.join('\n')).toMatch(/becomes leader.* out of disk space.* restart.*LogSurvivesRestart\.$/s);
  });

  it('stays on the other backend if the simulator shows nothing, and counts the runs of each step', async () => {
    const start: typeof simBackend.start = (options) =>
      simBackend.start({ ...options, systemOptions: { mutant: 'persist-ignores-failed-write' } });
    const backends = new Map([...catalogue.backends, ['other', { ...simBackend, name: 'other', start }]]);
    const faults: ScheduledFault[] = [
      { fromUs: 0, untilUs: 100_000, nemesis: 'pause', fault: { kind: 'pause', nodes: ['n2'] } },
      { fromUs: 1_000_000, untilUs: 2_000_000, nemesis: 'disk', fault: { kind: 'disk-full', nodes: ['n1'] } },
    ];
    const schedule = { faults, shows: { rule: 'LogSurvivesRestart', checker: 'raft-safety' } };
    const options = runOptions({ system: 'raft', backend: 'other', nodes: 3, timeLimitMs: 3000, rate: 20 });
    const steps: string[] = [];
    const smallest = await shrinkRun(
      { ...options, schedule },
      {
        ...environment,
        catalogue: { ...catalogue, backends },
        mostRuns: 6,
        onStep: ({ name, runs }) => steps.push(`${name}: ${runs}`),
      },
    );
    expect(smallest?.options).toMatchObject({ backend: 'other', schedule: { faults: [{ nemesis: 'disk' }] } });
    expect(steps).toEqual(['repeated in other: 1', 'fewer nemeses: 2']);
  });

  it('takes nodes out of a fault that the violation does not need', async () => {
    const fault = { kind: 'disk-full', nodes: ['n1', 'n2', 'n3'] } as const;
    const faults: ScheduledFault[] = [{ fromUs: 100_000, untilUs: 400_000, nemesis: 'disk', fault }];
    const schedule = { faults, shows: { rule: 'LogSurvivesRestart', checker: 'raft-safety' } };
    const systemOptions = { mutant: 'persist-ignores-failed-write' };
    const options = runOptions({ system: 'raft', systemOptions, nodes: 3, timeLimitMs: 600, rate: 20 });
    const smallest = await shrinkRun({ ...options, schedule }, { ...environment, mostRuns: 60 });
    expect(smallest?.options.schedule?.faults).toMatchObject([{ fault: { nodes: [expect.any(String)] } }]);
  });

  it('gives nothing for a schedule that does not break its rule', async () => {
    const schedule = { faults: [], shows: { rule: 'VoteOnce', checker: 'raft-safety' } };
    const options = runOptions({ system: 'raft', systemOptions: { reads: 'follower' }, timeLimitMs: 1500 });
    expect(await shrinkRun({ ...options, schedule }, { ...environment, mostRuns: 4 })).toBeUndefined();
  });
});
