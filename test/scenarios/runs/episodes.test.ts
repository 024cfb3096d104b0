import { expect, it } from 'vitest';
import type { RunEvent } from '../../../src/core/history/events.js';
import { countEpisodes } from '../../../src/results/store/run-record.js';
import { runOptions } from '../../../src/run/plan/defaults.js';
import { played } from './played.js';

const FAULTS = [
  { name: 'partition', options: { shape: 'isolate-leader', duration: '1500ms' } },
  { name: 'kill', options: { target: 'majority', duration: '100ms', rounds: '2' } },
  { name: 'pause', options: { target: 'leader', after: 'calm', until: 'served', duration: '100ms' } },
];

const RUN = runOptions({
  system: 'raft',
  nodes: 3,
  rate: 3,
  timeLimitMs: 3000,
  nemeses: [...FAULTS, ...FAULTS].map(({ name, options }, index) => ({
    name,
    options: { ...options, interval: '200ms', episode: String(index + 1) },
  })),
});

const whole = await played(RUN);

it('each episode begins once the cluster has served a read and an update after the one before', () => {
  expect(whole.record.verdict, whole.record.narrative.join(' ')).toBe('valid');
  const faults = whole.events.filter((event) => event.kind === 'fault');
  const starts = faults.filter((fault, index) => fault.nemesis !== faults[index - 1]?.nemesis);
  expect(starts.map(({ nemesis }) => nemesis)).toEqual([...FAULTS, ...FAULTS].map(({ name }) => name));
  for (const start of starts.slice(1)) {
    const healed = faults[faults.indexOf(start) - 1] as RunEvent;
    const between = whole.events.slice(whole.events.indexOf(healed), whole.events.indexOf(start));
    const reads = between.flatMap((event) => (event.kind === 'ok' ? [event.f === 'read'] : []));
    expect(new Set(reads).size).toBe(2);
    expect(start.timeUs - healed.timeUs).toBeLessThan(4e6);
  }
});

it('a run with episodes asks for less than half the usual statuses, and has operations just before its faults', () => {
  const { events, record } = whole;
  expect(events.filter(({ kind }) => kind === 'status').length).toBeLessThan((12 * record.durationUs) / 1e6 / 2);
  const invokedUs = events.filter(({ kind }) => kind === 'invoke').map(({ timeUs }) => timeUs);
  const kills = events.flatMap((event) =>
    event.kind === 'fault' && event.phase === 'inject' && event.nemesis === 'kill' ? (event.beganUs ?? []) : [],
  );
  expect(kills).toHaveLength(4);
  for (const killUs of kills)
    expect(invokedUs.filter((us) => us <= killUs && us > killUs - 61_000).length).toBeGreaterThanOrEqual(2);
});

it('the schedule of a run with episodes gives the same events', async () => {
  const scheduled = whole.recorder.scheduled(whole.record.options, { rule: 'any', checker: 'any' });
  expect((await played(scheduled)).events).toEqual(whole.events);
});

it('a run that is short of time leaves out its later episodes, and its record repeats it', async () => {
  const short = await played(RUN, { episodes: { leftMs: () => 0 } });
  expect(countEpisodes(short.record.options)).toBe(1);
  expect(short.record.cutOff).toBeUndefined();
  expect((await played(short.record.options)).events).toEqual(short.events);
});

it('the record of a run that ends before its first episode repeats it', async () => {
  const firstAnswer = whole.events.find(({ kind }) => kind === 'ok');
  const isBeforeAnswer = ({ timeUs }: RunEvent) => timeUs <= (firstAnswer?.timeUs ?? 0);
  const limits = { mostEvents: whole.allEvents.filter(isBeforeAnswer).length };
  const early = await played(RUN, limits);
  expect(early.events.at(-1)?.kind).toBe('ok');
  expect(countEpisodes(early.record.options)).toBe(1);
  expect((await played(early.record.options, limits)).events).toEqual(early.events);
});

it('a run whose episodes inject nothing is unknown', async () => {
  const waits = { name: 'kill', options: { cue: 'rare', order: 'No/Such', episode: '1' } };
  const { record } = await played({ ...RUN, nemeses: [waits] });
  expect(record.verdict).toBe('unknown');
  expect(record.narrative.join(' ')).toContain('kill never injected a fault');
});

it('a fault that is never healed cannot be in an episode', async () => {
  const nemeses = [{ name: 'byzantine', options: { stay: 'true', episode: '1' } }];
  await expect(played(runOptions({ system: 'pbft', nodes: 4, nemeses }))).rejects.toThrow('cannot run in an episode');
});
