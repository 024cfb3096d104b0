import { afterAll, expect, it, vi } from 'vitest';
import type { RunEvent } from '../../../src/core/history/events.js';
import { Random } from '../../../src/core/kernel/random.js';
import { createWorkloadAndCheckers } from '../../../src/run/checks/run-checkers.js';
import { ViolationWatch } from '../../../src/run/checks/violation-watch.js';
import { runOptions } from '../../../src/run/plan/defaults.js';
import { planRun } from '../../../src/run/plan/plan-run.js';
import { CATALOGUE } from './played.js';

const plan = await planRun(runOptions({ system: 'raft', nodes: 3, workload: 'register' }), CATALOGUE);

// An interim check has a short time budget, which a busy machine must not use up.
const now = vi.spyOn(performance, 'now').mockReturnValue(0);
afterAll(() => now.mockRestore());

function watched() {
  const { checkers } = createWorkloadAndCheckers(plan, new Random(1));
  const watch = new ViolationWatch({
    plan,
    checkers,
    awaitsSilence: true,
    memberChanges: () => undefined,
    onViolation: () => {},
  });
  const examined = new Set<string>();
  let timeUs = 0;
  const record = (event: RunEvent) => {
    for (const checker of checkers) if (checker.reads === 'history') checker.observe(event);
    watch.observe(event);
  };
  return {
    record,
    perform(f: 'read' | 'write', key: string, value: number) {
      for (const kind of ['invoke', 'ok'] as const)
        record({
          kind,
          timeUs: ++timeUs,
          process: 0,
          f,
          key,
          get value() {
            examined.add(key);
            return value;
          },
        });
    },
    async check(ignored: string[] = []) {
      let isInvalid = false;
      examined.clear();
      watch.findViolation(ignored, () => (isInvalid = true));
      await new Promise(setImmediate);
      return { isInvalid, keys: [...examined] };
    },
  };
}

it('an interim check examines only the keys with new operations, and all operations of those', async () => {
  const { perform, check } = watched();
  perform('write', 'a', 1);
  perform('write', 'a', 2);
  perform('write', 'b', 3);
  expect(await check()).toEqual({ isInvalid: false, keys: ['a', 'b'] });
  perform('read', 'b', 3);
  expect(await check()).toEqual({ isInvalid: false, keys: ['b'] });
  perform('read', 'a', 1);
  expect(await check(['linearizability'])).toEqual({ isInvalid: false, keys: [] });
  expect(await check()).toEqual({ isInvalid: true, keys: ['a'] });
  expect(await check()).toEqual({ isInvalid: true, keys: ['a'] });
});

it('an interim check compares a status with those from before the last one', async () => {
  const { record, check } = watched();
  const report = (second: number, term: number) =>
    record({
      kind: 'status',
      timeUs: 1e6 * second,
      node: 'n1',
      status: { up: true, role: 'leader', leader: 'n1', term },
    });
  for (const second of [1, 2, 3]) report(second, 5);
  expect((await check()).isInvalid).toBe(false);
  for (const second of [4, 5, 6]) report(second, 4);
  expect((await check()).isInvalid).toBe(true);
});
