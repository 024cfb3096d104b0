import { describe, expect, it } from 'vitest';
import { lostElements } from '../../../../../src/checkers/history/guarantees/lost-elements.js';
import type { CheckResult } from '../../../../../src/core/contracts/checker.js';

/** n1 acknowledges 1 and 3, n2 acknowledges 2; then the set is read for the last time. */
function check(final: readonly number[] | undefined): CheckResult {
  const checker = lostElements();
  const invoke = (timeUs: number, f: string, value?: number) =>
    checker.observe({ kind: 'invoke', timeUs, process: 0, key: 'k', f, ...(value !== undefined && { value }) });
  for (const [value, node] of [
    [1, 'n1'],
    [2, 'n2'],
    [3, 'n1'],
  ] as const) {
    invoke(value * 1e6, 'add', value);
    checker.observe({ kind: 'ok', timeUs: value * 1e6 + 5, process: 0, key: 'k', f: 'add', node });
  }
  invoke(4e6, 'add', 4);
  checker.observe({ kind: 'info', timeUs: 4.1e6, process: 0, key: 'k', f: 'add', error: 'no answer' });
  checker.observe({ kind: 'phase', timeUs: 5e6, phase: 'final' });
  invoke(6e6, 'read');
  if (final) checker.observe({ kind: 'ok', timeUs: 6e6 + 5, process: 0, key: 'k', f: 'read', value: final });
  return checker.conclude(1000) as CheckResult;
}

describe('lostElements', () => {
  it('names the acknowledged elements that the final read lacks, and the nodes that acknowledged them', () => {
    const { verdict, summary, anomalies, facts } = check([3]);
    expect(verdict).toBe('invalid');
    expect(summary).toBe('2 of 3 acknowledged elements were lost: the final reads do not return them.');
    expect(anomalies[0]?.story).toEqual([
      'From 1.000 s to 1.000 s, n1 acknowledged 1; no final read returns it.',
      'From 2.000 s to 2.000 s, n2 acknowledged 2; no final read returns it.',
    ]);
    expect(facts).toEqual({ acknowledged: 3, lost: 2 });
  });

  it('does not miss an element that was never acknowledged', () => {
    expect(check([1, 2, 3])).toMatchObject({
      verdict: 'valid',
      summary: 'The final reads return all 3 acknowledged elements.',
    });
  });

  it('decides nothing without a final read', () => {
    expect(check(undefined).verdict).toBe('unknown');
  });
});
