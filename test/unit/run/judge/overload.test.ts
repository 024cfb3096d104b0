import { syncBuiltinESMExports } from 'node:module';
import os from 'node:os';
import { afterEach, expect, it, vi } from 'vitest';
import type { CheckResult } from '../../../../src/core/contracts/checker.js';
import type { RunRecord } from '../../../../src/results/store/run-record.js';
import { doubtOf } from '../../../../src/results/verdict/doubt.js';
import type { RunEnvironment } from '../../../../src/run/environment.js';
import { excusingOverload } from '../../../../src/run/judge/overload.js';

afterEach(() => {
  vi.restoreAllMocks().useRealTimers();
  syncBuiltinESMExports();
});

const violated = (checker: string): CheckResult => ({
  checker,
  verdict: 'invalid',
  summary: 'No.',
  anomalies: [],
  facts: {},
});

/** The checks after a run of 10 s in which each timer fired so late. */
function reviewed(lagMs: number, checks: CheckResult[], error?: RunRecord['error']) {
  vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout'] });
  let nowMs = 0;
  vi.spyOn(performance, 'now').mockImplementation(() => nowMs);
  return excusingOverload({} as RunEnvironment, async ({ review }) => {
    while (nowMs < 10_000) {
      nowMs += 50 + lagMs;
      vi.advanceTimersByTime(50);
    }
    return review?.(checks, error) ?? [];
  });
}

it('an overloaded machine excuses a late recovery, and no stale read', async () => {
  expect(await reviewed(40, [violated('linearizability'), violated('availability')])).toMatchObject([
    { verdict: 'invalid' },
    { verdict: 'unknown', reason: 'overloaded', summary: expect.stringContaining('40 ms late') },
  ]);
});

it.each([
  [0.95, true, 'unknown'],
  [0.5, true, 'invalid'],
  [0.95, false, 'invalid'],
])(
  'with a share of %d of the cores in use, and other servers: %s, a late recovery is %s',
  async (share, isShared, verdict) => {
    vi.useFakeTimers();
    let ms = 0;
    const times = () => ({ user: ms * share, sys: 0, irq: 0, nice: 0, idle: ms * (1 - share) });
    vi.spyOn(os, 'cpus').mockImplementation(() => [{ model: '', speed: 0, times: times() }]);
    syncBuiltinESMExports();
    const perform = async ({ review }: RunEnvironment) => {
      for (ms = 500; ms < 15_000; ms += 500) vi.advanceTimersByTime(500);
      return review?.([violated('availability')], undefined);
    };
    expect(await excusingOverload({} as RunEnvironment, perform, isShared)).toMatchObject([{ verdict }]);
  },
);

it('a machine that keeps up excuses nothing', async () => {
  expect(await reviewed(5, [violated('availability')])).toEqual([violated('availability')]);
});

it.each([
  [40, 'overloaded'],
  [5, 'harness'],
])('with a lag of %i ms, a node that starts too late leaves the doubt %s', async (lagMs, reason) => {
  const error = { code: 'not-ready', message: 'n0 did not answer init' };
  const checks = await reviewed(lagMs, [], error);
  expect(doubtOf({ verdict: 'unknown', checks, error })).toMatchObject({
    reason,
    summary: expect.stringContaining(error.message),
  });
});
