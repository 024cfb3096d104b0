import { describe, expect, it } from 'vitest';
import { linearizability } from '../../../../../src/checkers/history/linearizability/checker.js';
import type { Consistency } from '../../../../../src/core/contracts/consistency.js';
import type { Value } from '../../../../../src/core/history/events.js';

type Step = readonly [process: number, f: 'read' | 'write', value: Value];

/** Checks these operations, one after the other, against a register that promises this consistency. */
async function judge(promise: Consistency, steps: readonly Step[]) {
  const checker = linearizability({ model: 'cas-register', promise });
  for (const [index, [process, f, value]] of steps.entries()) {
    const operation = { process, key: 'k', f };
    checker.observe({ kind: 'invoke', timeUs: 10 * index, ...operation, ...(f === 'write' && { value }) });
    checker.observe({ kind: 'ok', timeUs: 10 * index + 5, ...operation, value });
  }
  return checker.conclude(1000);
}

const STALE: readonly Step[] = [
  [0, 'write', 1],
  [0, 'write', 2],
  [1, 'read', 1],
];
const BACKWARDS: readonly Step[] = [...STALE.slice(0, 2), [1, 'read', 2], [1, 'read', 1]];
const INVENTED: readonly Step[] = [...STALE, [1, 'read', 7]];

describe('a register is judged by the promise of its system', () => {
  it.each([
    ['a stale read', STALE, 'invalid', 'valid', 'valid'],
    ['a client that reads an older value than before', BACKWARDS, 'invalid', 'invalid', 'valid'],
    ['a value that nobody wrote', INVENTED, 'invalid', 'invalid', 'invalid'],
  ] as const)('%s', async (_, steps, linearizable, sequential, eventual) => {
    expect((await judge('linearizable', steps)).verdict).toBe(linearizable);
    expect((await judge('sequential', steps)).verdict).toBe(sequential);
    expect((await judge('eventual', steps)).verdict).toBe(eventual);
  });

  it('the verdict names the promise', async () => {
    const kept = await judge('sequential', STALE);
    expect(kept.summary).toBe(
      'The history satisfies sequential consistency, which the system promises. It is not linearizable.',
    );
    const broken = await judge('sequential', BACKWARDS);
    expect(broken.summary).toMatch(
      /^The history violates sequential consistency, which the system promises: .*[^.]\.$/,
    );
    expect(broken.anomalies).toMatchObject([{ kind: 'not-sequential' }]);
    expect(broken.anomalies[0]?.operations).toContainEqual({ process: 1, invokeUs: 30 });
  });
});
