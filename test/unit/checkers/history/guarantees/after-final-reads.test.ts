import { describe, expect, it } from 'vitest';
import { afterFinalReads } from '../../../../../src/checkers/history/guarantees/after-final-reads.js';
import { guarantee } from '../../../../../src/checkers/history/guarantees/checker.js';

/**
 * The verdict for a set to which 1 and 2 were added, and whose last read returns only 1. That read happens in `phase`.
 */
async function verdict(phase: 'load' | 'final') {
  const checker = afterFinalReads(guarantee('set-full'));
  const steps = [
    ['add', 1],
    ['add', 2],
    ['read', [1]],
  ] as const;
  for (const [index, [f, value]] of steps.entries()) {
    const timeUs = 10 * index;
    if (f === 'read') checker.observe({ kind: 'phase', timeUs, phase });
    checker.observe({ kind: 'invoke', timeUs, process: 0, key: 'k', f, ...(f === 'add' && { value }) });
    checker.observe({ kind: 'ok', timeUs: timeUs + 5, process: 0, key: 'k', f, value });
  }
  return (await checker.conclude(1000)).verdict;
}

describe('a set whose reads may be stale', () => {
  it('has lost an element that its final read lacks', async () => {
    expect(await verdict('final')).toBe('invalid');
  });

  it('may still return a missing element if the run ended before the final reads', async () => {
    expect(await verdict('load')).toBe('unknown');
  });
});
