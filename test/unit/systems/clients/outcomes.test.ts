import { describe, expect, it } from 'vitest';
import { linearizability } from '../../../../src/checkers/history/linearizability/checker.js';
import type { Outcome, Value } from '../../../../src/core/history/events.js';
import { attempt } from '../../../../src/systems/clients/attempt.js';
import { outcomes } from '../../../../src/systems/clients/outcomes.js';

/** The verdict on these operations, one after the other. */
async function verdict(model: 'cas-register' | 'bank', ...steps: [f: string, value: Value, outcome: Outcome][]) {
  const checker = linearizability({ model });
  for (const [index, [f, value, outcome]] of steps.entries()) {
    const operation = { process: 0, key: 'k', f, value };
    const { type, ...answer } = outcome;
    checker.observe({ kind: 'invoke', timeUs: 10 * index, ...operation });
    checker.observe({ kind: type, timeUs: 10 * index + 5, ...operation, ...answer });
  }
  return (await checker.conclude(1000)).verdict;
}

describe('outcomes', () => {
  it('tell the checker that a compare-and-set found another value', async () => {
    const write = ['write', 1, outcomes.ok()] as const;
    expect(await verdict('cas-register', [...write], ['cas', [2, 3], outcomes.casMismatch()])).toBe('valid');
    expect(await verdict('cas-register', [...write], ['cas', [1, 3], outcomes.casMismatch()])).toBe('invalid');
    expect(await verdict('cas-register', [...write], ['cas', [1, 3], outcomes.fail('no leader')])).toBe('valid');
  });

  it('tell the checker why a transfer was refused', async () => {
    const open = ['open', { a: 5, b: 5 }, outcomes.ok()] as const;
    const order = (to: string, amount: number) => ({ from: 'a', to, amount });
    expect(await verdict('bank', [...open], ['transfer', order('b', 9), outcomes.insufficient()])).toBe('valid');
    expect(await verdict('bank', [...open], ['transfer', order('b', 1), outcomes.insufficient()])).toBe('invalid');
    expect(await verdict('bank', [...open], ['transfer', order('c', 1), outcomes.noSuchAccount()])).toBe('valid');
    expect(await verdict('bank', [...open], ['transfer', order('b', 1), outcomes.noSuchAccount()])).toBe('invalid');
  });
});

describe('attempt', () => {
  const throwing = (error: unknown) => () => Promise.reject(error);

  it('returns the outcome of work that does not throw', async () => {
    expect(await attempt(async () => outcomes.casMismatch(), ['x'])).toEqual(outcomes.casMismatch());
  });

  it('takes only named errors as proof that nothing happened', async () => {
    const readOnly = throwing(new Error("READONLY You can't write against a read only replica."));
    expect(await attempt(readOnly, ['READONLY'])).toMatchObject({ type: 'fail' });
    expect(await attempt(readOnly)).toMatchObject({ type: 'info' });
    expect(await attempt(throwing(new Error('timeout')), ['READONLY'])).toEqual(outcomes.unknown('timeout'));
    expect(await attempt(throwing({ number: 7 }), (error) => (error as { number: number }).number === 7)).toEqual(
      outcomes.fail('{"number":7}'),
    );
  });

  it("knows an error by its code, as Node's errors with several causes have no message", async () => {
    const refused = Object.assign(new AggregateError([]), { code: 'ECONNREFUSED' });
    expect(await attempt(throwing(refused), ['ECONNREFUSED'])).toEqual(outcomes.fail('ECONNREFUSED'));
  });
});
