import { expect, it } from 'vitest';
import { checkEvents } from '../../../../../src/checkers/common/check-events.js';
import { linearizability } from '../../../../../src/checkers/history/linearizability/checker.js';
import type { Consistency } from '../../../../../src/core/contracts/consistency.js';
import type { Value } from '../../../../../src/core/history/events.js';
import { invoke, ok } from '../../events.js';

/** Twelve clients count to 60 with compare-and-sets. Then another one reads 60, and after that 1. */
async function judged(promise: Consistency) {
  const steps: (readonly [process: number, f: string, asked: Value, answer: Value])[] = [
    [0, 'write', 0, null],
    ...Array.from({ length: 60 }, (_, value) => [value % 12, 'cas', [value, value + 1], null] as const),
    [20, 'read', null, 60],
    [20, 'read', null, 1],
  ];
  const events = steps.flatMap(([process, f, asked, answer], index) => [
    invoke(2 * index, process, f, { value: asked }),
    ok(2 * index + 1, process, f, { value: answer }),
  ]);
  const [result] = await checkEvents([events], [linearizability({ model: 'cas-register', promise })], 600_000);
  return result?.anomalies[0];
}

it('names only the answers that contradict a weaker model, not every update between them', async () => {
  expect((await judged('linearizable'))?.story.at(-1)).toBe(
    'The history also violates sequential consistency of all keys, sequential consistency of each key, monotonic reads. Counterexample: process 20: read() = 60, then read() = 1; 60 more operations are not shown; no order of the updates explains these results.',
  );
});

it('tells briefly how a weaker promise was broken, and keeps the whole proof', async () => {
  const anomaly = await judged('sequential');
  expect([anomaly?.brief?.length, anomaly?.operations.length]).toEqual([3, 62]);
});
