import { describe, expect, it, onTestFinished } from 'vitest';
import { check, type Model, useHostMemory } from '../../../../../src/checkers/linearizability-checker/index.js';
import { IsolatedChecker } from '../../../../../src/run/checks/isolated-checker.js';

/** A host whose heap is full from the start. test/e2e/memory.slow.test.ts fills a real one. */
function withFullHeap(): void {
  const before = useHostMemory({ limitBytes: 256 * 2 ** 20, isFull: () => true });
  onTestFinished(() => void useHostMemory(before));
}

describe('a full heap', () => {
  it('stops a search whose states are larger than they are counted', () => {
    withFullHeap();
    let states = 0;
    const model: Model<number, number, number> = {
      name: 'sum',
      init: 0,
      hash: (sum) => sum,
      step: (sum, added, output) => (states++ >= 0 && output === undefined ? sum + added : undefined),
    };
    const adds = Array.from({ length: 20 }, (_, bit) => ({ input: 2 ** bit, call: 0 }));
    const { partitions } = check(model, [...adds, { input: 0, output: -1, call: 1, return: 2 }], { now: () => 0 });
    expect(partitions[0]?.undecided?.reason).toBe('memory');
    expect(states).toBeLessThan(1000);
  });

  it('ends the events for the checker of a run, whose verdict is then unknown', async () => {
    withFullHeap();
    let observed = 0;
    const checker = new IsolatedChecker({
      name: 'mine',
      reads: 'history',
      observe: () => void observed++,
      conclude: () => ({ checker: 'mine', verdict: 'valid', summary: 'Fine.', anomalies: [], facts: {} }),
    });
    for (let timeUs = 0; timeUs < 10_000; timeUs++) checker.observe({ kind: 'note', timeUs, text: '' });
    expect(observed).toBe(4096);
    expect(await checker.conclude(1000)).toMatchObject({
      verdict: 'unknown',
      summary: expect.stringMatching(/memory limit: the check stopped after 4,096 events\. Node may use 256 MB/),
    });
  });
});
