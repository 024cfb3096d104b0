import { describe, expect, it } from 'vitest';
import type { RunRequest } from '../../../../../src/campaign/runs/run-request.js';
import { TimeBudget } from '../../../../../src/campaign/runs/time-budget.js';
import { timeForecastOf } from '../../../../../src/campaign/runs/time-range.js';
import { CertificationForecast } from '../../../../../src/campaign/strategies/certify/forecast.js';
import { REAL_TIME_TRAITS } from '../../../../../src/core/contracts/traits.js';
import { Random } from '../../../../../src/core/kernel/random.js';
import type { RunOptions } from '../../../../../src/results/store/run-record.js';
import { runOptions } from '../../../../../src/run/plan/defaults.js';

type Timed = RunRequest & { readonly wallMs: number };

function runsOf(name: string, length: number, given: Partial<RunOptions>, wallMs: (index: number) => number): Timed[] {
  const options = runOptions({ system: 'raft', ...given });
  const keeps = name === 'varied' ? 'failed' : 'always';
  return Array.from({ length }, (_, index) => ({ title: `${name} ${index}`, keeps, options, wallMs: wallMs(index) }));
}

const random = new Random(1);
const about = (ms: number) => () => ms * (0.6 + 0.8 * random.float());

/** A varied run costs ten times as much for its length as a long one, and the first ones also compile the code. */
const varied = (length: number) =>
  runsOf('varied', length, { nodes: 3, rate: 40, timeLimitMs: 2000 }, (index) => about(120)() + 3000 / (index + 1));
const long = (length: number) => runsOf('long', length, {}, about(2300));

const KILLS = Array.from({ length: 10 }, () => ({ name: 'kill', options: { after: 'calm' } }));
const CALIBRATION = { startMs: 3000, restartMs: 1500, electionMs: 1000 };
/** By the calibration, such a run takes 43 s. */
const inDocker = (length: number, wallMs: () => number) =>
  runsOf('docker', length, { backend: 'docker', nemeses: KILLS, timeLimitMs: 6000 }, wallMs);

/**
 * Plays lanes that begin together, each with its runs on `width` threads.
 *
 * @returns for each second, the time left that is shown divided by the true one
 */
function errorsOf(...lanes: { runs: Timed[]; width: number }[]): (number | undefined)[] {
  const events = lanes.flatMap(({ runs, width }) => {
    const freeMs = Array.from({ length: width }, () => 0);
    return runs.flatMap((run) => {
      const atMs = Math.min(...freeMs);
      freeMs[freeMs.indexOf(atMs)] = atMs + run.wallMs;
      return [
        { run, atMs, ends: false },
        { run, atMs: atMs + run.wallMs, ends: true },
      ];
    });
  });
  events.sort((left, right) => left.atMs - right.atMs);
  const endMs = events.at(-1)?.atMs ?? 0;
  const planned = lanes.flatMap(({ runs }) => runs);
  const forecast = new CertificationForecast(() => planned, { calibration: CALIBRATION }, 2);
  return Array.from({ length: Math.floor(endMs / 1000) }, (_, second) => {
    const nowMs = 1000 * second;
    const due = events.findIndex(({ atMs }) => atMs > nowMs);
    for (const { run, atMs, ends } of events.splice(0, due)) {
      if (ends) forecast.end(run, run.wallMs);
      else forecast.began(run, atMs);
    }
    const outlook = timeForecastOf(nowMs, forecast.left(nowMs));
    return outlook.isSettled ? outlook.leftMs / (endMs - nowMs) : undefined;
  });
}

describe('the time left of a certification is never wrong by more than a factor of two', () => {
  it.each([
    ['after varied runs that are slow for their length', 0.5, [{ runs: [...varied(600), ...long(200)], width: 2 }]],
    ['with one run in Docker that takes longer than expected', 0.1, [{ runs: inDocker(1, () => 61_000), width: 1 }]],
    ['with many runs in Docker at a time', 0.4, [{ runs: inDocker(60, about(70_000)), width: 6 }]],
    [
      'with Docker beside the simulator',
      0.4,
      [
        { runs: [...varied(100), ...long(46)], width: 1 },
        { runs: inDocker(12, about(50_000)), width: 1 },
      ],
    ],
  ])('%s, and is shown for at least %d of the time', (_, share, lanes) => {
    const errors = errorsOf(...lanes);
    const shown = errors.filter((error) => error !== undefined);
    expect(shown.length / errors.length).toBeGreaterThan(share);
    expect(shown.filter((error) => error < 1 / 2 || error > 2)).toEqual([]);
  });
});

it('the time left of a search is that of its budget, unless one run in Docker could double it', () => {
  let nowMs = 0;
  const budget = new TimeBudget({ budgetMs: 300_000, nowMs: () => nowMs });
  const endless = { leastMs: Number.POSITIVE_INFINITY, mostMs: Number.POSITIVE_INFINITY };
  const outlook = () => timeForecastOf(nowMs, budget.capped(endless));
  expect(outlook()).toEqual({ spentMs: 0, leftMs: 0, isSettled: false });
  nowMs = 50_000;
  budget.took(runOptions({ system: 'raft', backend: 'docker' }), nowMs, REAL_TIME_TRAITS);
  expect(outlook()).toMatchObject({ leftMs: expect.closeTo(245_000, -3), isSettled: true });
  nowMs = 260_000;
  expect(outlook()).toEqual({ spentMs: 260_000, leftMs: 0, isSettled: false });
});

it('a certification has a rough estimate before it has made a run of each kind', () => {
  const planned = [...varied(600), ...inDocker(1, () => 0)];
  const forecast = new CertificationForecast(() => planned, {}, 2);
  for (const run of planned.slice(0, 100)) {
    forecast.began(run, 0);
    forecast.end(run, 400);
  }
  expect(timeForecastOf(20_000, forecast.left(20_000)).isSettled).toBe(false);
  // The varied runs take 100 s more on two threads, and the one in Docker about 48 s.
  expect(forecast.roughly(20_000) / 1000).toSatisfy((seconds: number) => seconds > 100 && seconds < 150);
});
