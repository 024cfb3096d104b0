import { expect, it } from 'vitest';
import pause from '../../../../nemeses/pause.js';
import type { Checker } from '../../../../src/core/contracts/checker.js';
import type { FaultEvent } from '../../../../src/core/history/events.js';
import { simBackend } from '../../../../src/guests/sim-backend.js';
import { executeRun } from '../../../../src/run/execution/execute-run.js';
import { runOptions } from '../../../../src/run/plan/defaults.js';
import raft from '../../../../src/systems/raft.js';
import register from '../../../../workloads/register.js';
import { sized } from '../../../support/nightly.js';

/** Runs with pauses, and returns for how many seconds each of them lasted. */
async function pauseSeconds(duration: string, timeLimitMs: number): Promise<number[]> {
  const faults: FaultEvent[] = [];
  const recorder: Checker = {
    name: 'recorder',
    reads: 'history',
    observe: (event) => {
      if (event.kind === 'fault') faults.push(event);
    },
    conclude: () => ({ checker: 'recorder', verdict: 'valid', summary: '', anomalies: [], facts: {} }),
  };
  const recorded: typeof register = {
    ...register,
    create(context) {
      const run = register.create(context);
      return Object.assign(run, { checkers: () => [recorder] });
    },
  };
  const nemeses = [{ name: 'pause', options: { duration, interval: '500ms' } }];
  const record = await executeRun(runOptions({ system: 'raft', nemeses, timeLimitMs, rate: sized(5, 20), seed: 3 }), {
    catalogue: {
      systems: new Map([['raft', raft]]),
      workloads: new Map([['register', recorded]]),
      nemeses: new Map([['pause', pause]]),
      backends: new Map([['sim', simBackend]]),
    },
    signal: new AbortController().signal,
    onProgress: () => {},
  });
  expect(record.verdict).toBe('valid');
  const began = new Map(faults.filter(({ phase }) => phase === 'inject').map(({ id, timeUs }) => [id, timeUs]));
  // Drop the last round, which the end of the load cuts short.
  return faults
    .filter(({ phase }) => phase === 'heal')
    .slice(0, -1)
    .map(({ id, beganUs = 0 }) => (beganUs - (began.get(id) ?? 0)) / 1e6);
}

it('faults last as long as the user says', async () => {
  expect(new Set(await pauseSeconds('2s', sized(15_000, 120_000)))).toEqual(new Set([2]));
});

it('with any, some faults end within an election timeout and others outlast many', async () => {
  const seconds = await pauseSeconds('any', 120_000);
  expect(seconds.filter((each) => each < 0.5).length).toBeGreaterThan(3);
  expect(seconds.filter((each) => each > 5).length).toBeGreaterThan(3);
  expect(Math.min(...seconds)).toBeGreaterThanOrEqual(0.05);
  expect(Math.max(...seconds)).toBeLessThanOrEqual(15);
});
