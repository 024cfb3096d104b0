import { linksBetween } from 'assay/plugin';
import { expect, it } from 'vitest';
import { guestRanges } from '../../../../src/campaign/drawing/draw-ranges.js';
import { TimingMeter } from '../../../../src/campaign/runs/observers/timing.js';
import type { RunEvent } from '../../../../src/core/history/events.js';
import type { Fault } from '../../../../src/core/ports/faults.js';

const operation = (f: string, fromMs: number, toMs: number): RunEvent[] => [
  { kind: 'invoke', timeUs: 1000 * fromMs, process: fromMs, f },
  { kind: 'ok', timeUs: 1000 * toMs, process: fromMs, f },
];

const cut = (fromMs: number, toMs: number): RunEvent[] =>
  (['inject', 'heal'] as const).map((phase) => ({
    kind: 'fault',
    id: fromMs,
    nemesis: 'partition',
    phase,
    timeUs: 1000 * (phase === 'inject' ? fromMs : toMs),
    fault: { kind: 'cut', links: [] },
    probe: { confirmed: true, detail: '' },
  }));

function timingOf(...parts: RunEvent[][]) {
  const meter = new TimingMeter();
  meter.onEvent({ kind: 'phase', phase: 'load', timeUs: 0 });
  for (const event of parts.flat().sort((left, right) => left.timeUs - right.timeUs)) meter.onEvent(event);
  const { rate: _, ...timing } = meter.calibration();
  return timing;
}

const START = [...operation('write', 100, 150), ...operation('write', 200, 240)];

it('an election lasts from the cut to the first update that began after it', () => {
  const during = [...operation('write', 990, 1010), ...operation('read', 1100, 1110), ...operation('cas', 3400, 3500)];
  expect(timingOf(START, cut(1000, 7000), during, cut(9000, 9200))).toEqual({ electionMs: 2500, answerMs: 40 });
});

it('nodes that do not serve during a cut take at least as long', () => {
  expect(timingOf(START, cut(1000, 7000))?.electionMs).toBe(6000);
});

it('a cut before the first success is no measure, so the first election counts', () => {
  expect(timingOf(cut(2500, 8500), operation('write', 2900, 3000))?.electionMs).toBe(3000);
});

it('nodes are leaderless if no leader could be cut off, and unmeasured if they never serve', () => {
  expect(timingOf(START)?.leaderless).toBe(true);
  expect(timingOf(cut(1000, 7000))).toEqual({});
});

it('nodes whose followers refuse get three times the load in a hunt', () => {
  const writes = (kind: 'ok' | 'fail', node: string, fromMs: number): RunEvent[] =>
    [0, 1, 2].map((index) => ({ kind, node, timeUs: 1000 * (fromMs + index), process: index, f: 'write' }));
  const most = (...others: RunEvent[][]) => {
    const timing = timingOf(writes('ok', 'n1', 100), cut(1000, 2000), ...others);
    return guestRanges(timing).mostOperations;
  };
  expect(most(writes('fail', 'n2', 200))).toBe(750);
  expect(most(writes('fail', 'n2', 200), writes('ok', 'n2', 300))).toBe(250);
  expect(most(writes('fail', 'n2', 10), writes('fail', 'n2', 1100))).toBe(250);
});

it("a server's figures are its start, its restart, its rate before the first fault, and the time until another node serves", () => {
  const probe = { confirmed: true, detail: '' };
  const fault = (of: Fault, phase: 'inject' | 'heal', beganMs: number, atMs: number): RunEvent => ({
    kind: 'fault',
    id: 1,
    nemesis: '',
    phase,
    fault: of,
    probe,
    beganUs: 1000 * beganMs,
    timeUs: 1000 * atMs,
  });
  const isolated: Fault = { kind: 'cut', links: linksBetween(['n2'], ['n1', 'n3']) };
  const killed: Fault = { kind: 'kill', nodes: ['n1'] };
  const writeAt = (node: string, atMs: number) =>
    operation('write', atMs, atMs + 10).map((event) => ({ ...event, node }));
  const events: RunEvent[] = [
    ...(['setup', 'load'] as const).map((phase) => ({ kind: 'phase', phase, timeUs: 4_000_000 }) as const),
    ...Array.from({ length: 100 }, (_, index) => writeAt('n2', 4000 + 20 * index)).flat(),
    fault(isolated, 'inject', 6010, 6100),
    ...[...writeAt('n2', 6200), ...writeAt('n3', 9000)],
    fault(isolated, 'heal', 9100, 9200),
    ...[fault(killed, 'inject', 9300, 9400), fault(killed, 'heal', 9500, 11_000)],
  ];
  const meter = new TimingMeter();
  for (const event of events) meter.onEvent(event);
  expect(meter.calibration()).toEqual({ startMs: 4000, restartMs: 1500, electionMs: 3000, answerMs: 10, rate: 50 });

  // A new leader is reported while the old one still serves, as with Redis, whose clients stay with a master that is
  // cut off.
  const successor: RunEvent = { kind: 'status', timeUs: 8_000_000, node: 'n1', status: { up: true, role: 'leader' } };
  const split = new TimingMeter();
  const inOrder = [...events, successor, ...writeAt('n2', 8000)].sort((left, right) => left.timeUs - right.timeUs);
  for (const event of inOrder) split.onEvent(event);
  expect(split.calibration().electionMs).toBe(2000);
});
