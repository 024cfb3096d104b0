import { syncBuiltinESMExports } from 'node:module';
import os from 'node:os';
import { afterEach, expect, it, vi } from 'vitest';
import { HealthTracker } from '../../../../../src/checkers/liveness/health.js';
import type { Anomaly, CheckResult } from '../../../../../src/core/contracts/checker.js';
import type { Clock } from '../../../../../src/core/ports/clock.js';
import { applyReasons } from '../../../../../src/results/verdict/apply-reasons.js';
import { withLateStartsExcused } from '../../../../../src/results/verdict/slow-service.js';
import { unknownReasonOf } from '../../../../../src/results/verdict/unknown-reason.js';
import { LostTimeMeter } from '../../../../../src/run/context/machine/lost-time.js';

afterEach(() => {
  vi.restoreAllMocks().useRealTimers();
  syncBuiltinESMExports();
});

interface Machine {
  /** How late each timer fires. */
  readonly lagMs?: number;
  /** How late the backend delivers messages. */
  readonly behindMs?: number;
  readonly busyShare?: number;
  readonly isShared?: boolean;
}

/** What a run of 60 s measures on this machine. */
function measured({ lagMs = 0, behindMs = 0, busyShare = 0, isShared = false }: Machine) {
  vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout', 'setInterval', 'clearInterval'] });
  let nowMs = 0;
  vi.spyOn(performance, 'now').mockImplementation(() => nowMs);
  const times = () => ({ user: nowMs * busyShare, sys: 0, irq: 0, nice: 0, idle: nowMs * (1 - busyShare) });
  vi.spyOn(os, 'cpus').mockImplementation(() => [{ model: '', speed: 0, times: times() }]);
  syncBuiltinESMExports();
  const health = new HealthTracker();
  const meter = new LostTimeMeter((event) => health.observe(event), isShared);
  meter.follow({ clock: { nowUs: () => 1000 * nowMs } as Clock, lagUs: () => 1000 * behindMs });
  while (nowMs < 60_000) {
    nowMs += 50 + lagMs;
    vi.advanceTimersByTime(50);
  }
  meter.stop();
  return { health, overload: meter.overload };
}

function violated(...lates: Anomaly['late'][]): CheckResult {
  const anomalies = lates.map((late) => ({ kind: 'x', title: 'x', story: [], operations: [], ...(late && { late }) }));
  return { checker: 'steady-service', verdict: 'invalid', summary: 'No.', anomalies, facts: {} };
}

const excusedByLag = (check: CheckResult, machine: HealthTracker) =>
  applyReasons([check], { machine })[0] as CheckResult;

/** An outage of this length, where the limit is 22 s. */
const outage = (seconds: number) => ({ fromUs: 0, toUs: seconds * 1e6, byUs: (seconds - 22) * 1e6 });

it.each<[Machine, number, string]>([
  [{ lagMs: 25 }, 60, 'invalid'],
  [{ lagMs: 25 }, 30, 'unknown'],
  [{ lagMs: 2 }, 22.1, 'invalid'],
  [{ behindMs: 14_000 }, 60, 'unknown'],
  [{ busyShare: 0.95, isShared: true }, 30, 'unknown'],
  [{ busyShare: 0.95, isShared: true }, 60, 'invalid'],
  [{ busyShare: 0.5, isShared: true }, 23, 'invalid'],
  [{ busyShare: 0.95 }, 23, 'invalid'],
])('on a machine with %j, an outage of %d s is %s', (machine, seconds, verdict) => {
  expect(excusedByLag(violated(outage(seconds)), measured(machine).health).verdict).toBe(verdict);
});

it('an excuse says how much time was lost, and covers no violation that is more than late', () => {
  const { health } = measured({ lagMs: 50 });
  expect(excusedByLag(violated(outage(30)), health)).toMatchObject({
    reason: 'overloaded',
    summary: 'The machine was overloaded (it lost 15.00 s of 30.00 s), which may explain this: No.',
  });
  expect(excusedByLag(violated(outage(30), undefined), health).verdict).toBe('invalid');
  expect(excusedByLag(violated(), health).verdict).toBe('invalid');
});

it.each([
  [40, 'overloaded'],
  [5, 'harness'],
])('with a lag of %i ms, a node that starts too late makes the run unknown for the reason %s', (lagMs, reason) => {
  const error = { code: 'not-ready', message: 'n0 did not answer init' };
  const { overload } = measured({ lagMs });
  const checks = overload === undefined ? [] : withLateStartsExcused({ checks: [], error }, overload);
  expect(unknownReasonOf({ verdict: 'unknown', checks, error })).toMatchObject({
    reason,
    summary: expect.stringContaining(error.message),
  });
});
