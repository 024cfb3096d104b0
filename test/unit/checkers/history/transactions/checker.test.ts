import { describe, expect, it } from 'vitest';
import { checkEvents } from '../../../../../src/checkers/common/check-events.js';
import { transactions } from '../../../../../src/checkers/history/transactions/index.js';
import type { CheckResult } from '../../../../../src/core/contracts/checker.js';
import type { RunEvent, Value } from '../../../../../src/core/history/events.js';
import { fail, info, invoke, ok } from '../../events.js';

async function judge(options: Parameters<typeof transactions>[0], ...events: RunEvent[]): Promise<CheckResult> {
  const ordered = events.sort((left, right) => left.timeUs - right.timeUs);
  const [result] = await checkEvents([ordered], [transactions(options)], 10_000);
  if (!result) throw new Error('no result');
  return result;
}

const LISTS = { model: 'list-append' } as const;

function committed(fromMs: number, toMs: number, process: number, asked: Value, found: Value = asked): RunEvent[] {
  return [invoke(fromMs, process, 'txn', { value: asked }), ok(toMs, process, 'txn', { value: found })];
}

describe('the checker of transactions', () => {
  it('accepts a history that one order explains, and counts only transactions', async () => {
    const result = await judge(
      LISTS,
      ...committed(0, 10, 1, [['append', 'x', 1]]),
      ...committed(20, 30, 2, [['r', 'x', null]], [['r', 'x', [1]]]),
      invoke(0, 9, 'read', { key: 'z' }),
      ok(5, 9, 'read', { key: 'z', value: 7 }),
    );
    expect(result.verdict).toBe('valid');
    expect(result.summary).toBe('Nothing in 2 transactions over 1 key contradicts strict serializable.');
    expect(result.facts).toMatchObject({ transactions: 2, microOperations: 2, reads: 1, unknownOutcomes: 0 });
  });

  it('reports a stale read, which violates only strict serializability', async () => {
    const result = await judge(
      LISTS,
      ...committed(0, 10, 1, [['append', 'x', 1]]),
      ...committed(20, 30, 2, [['r', 'x', null]], [['r', 'x', null]]),
    );
    expect(result.verdict).toBe('invalid');
    expect(result.summary).toBe(
      'Not strict serializable (G-single-realtime): no order of T1 (p1, 0.000–0.010 s) and T2 (p2, 0.020–0.030 s) is possible: T1 must come before T2, and T2 before T1. The history violates strict serializable; no violation of read uncommitted, read committed, repeatable read (PL-2.99), snapshot isolation, serializable, strong session serializable.',
    );
    expect(result.anomalies).toHaveLength(1);
    expect(result.anomalies[0]).toMatchObject({ kind: 'G-single-realtime', fromUs: 0, toUs: 30_000 });
    expect(result.anomalies[0]?.operations).toEqual([
      { process: 1, invokeUs: 0 },
      { process: 2, invokeUs: 20_000 },
    ]);
    expect(result.anomalies[0]?.story).toContain('T1 had completed 0.010 s before T2 began.');
  });

  it('is valid if the requested level allows the anomaly, and the summary names it', async () => {
    const result = await judge(
      { ...LISTS, isolation: 'strong-session-serializable' },
      ...committed(0, 10, 1, [['append', 'x', 1]]),
      ...committed(20, 30, 2, [['r', 'x', null]], [['r', 'x', null]]),
    );
    expect(result.verdict).toBe('valid');
    expect(result.anomalies).toEqual([]);
    expect(result.summary).toMatch(/Anomalies that this level allows: 1 G-single-realtime\.$/);
  });

  it('counts no edge for an element that nobody appended', async () => {
    const append = committed(0, 10, 1, [['append', 'x', 1]]);
    const reading = (list: Value) =>
      judge(LISTS, ...append, ...committed(0, 10, 2, [['r', 'x', null]], [['r', 'x', list]]));
    expect((await reading([9, 1])).facts.edges).toBe((await reading([8, 9, 1])).facts.edges);
  });

  it('knows that an aborted transaction has no effect, and that one with an unknown outcome may have', async () => {
    const value = [['append', 'x', 1]];
    const read = committed(20, 30, 5, [['r', 'x', null]], [['r', 'x', [1]]]);
    const aborted = await judge(
      LISTS,
      invoke(0, 1, 'txn', { value }),
      fail(9, 1, 'txn', { value, error: 'no' }),
      ...read,
    );
    expect(aborted.anomalies.map(({ kind }) => kind)).toEqual(['G1a']);
    const unknown = await judge(
      LISTS,
      invoke(0, 1, 'txn', { value }),
      info(9, 1, 'txn', { value, error: '?' }),
      ...read,
    );
    expect(unknown.verdict).toBe('valid');
    expect((await judge(LISTS, invoke(0, 1, 'txn', { value }), ...read)).verdict).toBe('valid');
  });

  it('is unknown for a run without reads, and rejects a history of another kind', async () => {
    const blind = await judge(LISTS, ...committed(0, 10, 1, [['append', 'x', 1]]));
    expect(blind).toMatchObject({ verdict: 'unknown', anomalies: [] });
    expect(blind.summary).toMatch(/^Undecided: no committed transaction read anything/);
    await expect(judge(LISTS, ...committed(0, 10, 1, [['w', 'x', 1]]))).rejects.toThrow(
      /may contain "r" and "append", but not "w"/,
    );
    await expect(judge(LISTS, ...committed(0, 10, 1, 7))).rejects.toThrow(/a txn needs a list of/);
    await expect(judge(LISTS, ...committed(0, 10, 1, [['r', 'x', 7]]))).rejects.toThrow(/must return a list, not 7/);
  });
});
