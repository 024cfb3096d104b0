import { expect, it } from 'vitest';
import type { RunRequest } from '../../../../../src/campaign/run-request.js';
import { CertificationForecast } from '../../../../../src/campaign/strategies/certify/forecast.js';
import type { Calibration } from '../../../../../src/results/store/calibration.js';
import { runOptions } from '../../../../../src/run/plan/defaults.js';

const KILLS = Array.from({ length: 10 }, () => ({ name: 'kill', options: { after: 'calm' } }));
const RUNS = ['one', 'two', 'three'].map(
  (title): RunRequest => ({
    title,
    keeps: 'always',
    options: runOptions({ system: 'etcd', backend: 'docker', nemeses: KILLS }),
  }),
);

it('a forecast counts the restarts and elections of sequences, and learns from the runs that have ended', () => {
  const record: { calibration?: Calibration } = {};
  const forecast = new CertificationForecast(() => RUNS, record, 1);
  expect(forecast.isSettled()).toBe(false);
  record.calibration = { startMs: 10_000, restartMs: 20_000, electionMs: 7000 };
  expect(forecast.isSettled()).toBe(true);
  // The time limit of each run is a minute.
  expect(forecast.leftMs(0)).toBeGreaterThan(3 * (60_000 + 10 * 27_000));
  const [one, two] = RUNS as [RunRequest, RunRequest];
  forecast.began(one, 0);
  forecast.end(one, 100_000);
  forecast.began(two, 100_000);
  expect(forecast.leftMs(130_000)).toBeCloseTo(170_000);
});
