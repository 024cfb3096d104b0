import { describe, expect, it } from 'vitest';
import type { Checker, CheckResult } from '../../../../src/core/contracts/checker.js';
import { IsolatedChecker } from '../../../../src/run/checks/isolated-checker.js';

const event = { kind: 'note', timeUs: 1, text: 'x' } as const;
const valid: CheckResult = { checker: 'mine', verdict: 'valid', summary: 'Fine.', anomalies: [], facts: {} };

function isolated(own: Partial<Checker>): IsolatedChecker {
  return new IsolatedChecker({ name: 'mine', reads: 'history', observe: () => {}, conclude: () => valid, ...own });
}

describe('IsolatedChecker', () => {
  it("returns the checker's result", async () => {
    expect(await isolated({}).conclude(1000)).toEqual(valid);
  });

  it('keeps an error in observe from the run, and throws it in conclude', async () => {
    const checker = isolated({
      observe: () => {
        throw new Error('boom');
      },
    });
    expect(() => checker.observe(event)).not.toThrow();
    await expect(checker.conclude(1000)).rejects.toThrow(
      expect.objectContaining({ code: 'plugin', message: 'the checker mine threw in observe: boom' }),
    );
  });

  it.each<[string, unknown]>([
    ['nothing', undefined],
    ['an unknown verdict', { ...valid, verdict: 'OK!' }],
    ['no anomalies', { ...valid, anomalies: null }],
  ])('accepts no result with %s', async (_, result) => {
    const checker = isolated({ conclude: () => result as CheckResult });
    if (result === undefined) expect(await checker.conclude(1000)).toMatchObject({ verdict: 'unknown' });
    else await expect(checker.conclude(1000)).rejects.toThrow(expect.objectContaining({ code: 'plugin' }));
  });

  it('gives up a checker that hangs, and can be interrupted', async () => {
    const hanging = isolated({ conclude: () => new Promise<CheckResult>(() => {}) });
    const interrupt = new AbortController();
    setTimeout(() => interrupt.abort(), 20);
    await expect(hanging.conclude(60_000, interrupt.signal)).rejects.toThrow('interrupted');
    expect(await isolated({}).conclude(1000, interrupt.signal)).toEqual(valid);
    expect(await isolated({ conclude: () => new Promise<CheckResult>(() => {}) }).conclude(-4990)).toMatchObject({
      verdict: 'unknown',
      checker: 'mine',
    });
  });
});
