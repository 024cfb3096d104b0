import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import type { RunEvent } from '../../../src/core/history/events.js';
import { check as checkAgain, run } from '../../../src/library.js';
import { ResultsStore } from '../../../src/results/store/results.js';
import { withAsserting } from '../../support/asserting-system.js';
import { temporaryFolder } from '../../support/program.js';
import { FULL_DISK, runOf } from './assertions.setup.js';

describe("a guest's own assertions", () => {
  it('are not excused by the error of another node', async () => {
    const AT_START = `setTimeout(() => report('Unreachable', false, 'reset', { err: 'ENOSPC' }), 1500)`;
    const { check, events } = await runOf({ AT_START }, { ...FULL_DISK, nodes: 3, timeLimitMs: 3000 });
    expect(events.find(({ kind }) => kind === 'fault')?.timeUs).toBeLessThan(1.5e6);
    expect(check?.verdict).toBe('invalid');
  });
});

it('an excused panic after the end of the history is counted, also in a check of the stored run', async () => {
  const AT_START = `setInterval(() => console.error('Exception in thread "a" java.net.SocketException'), 4)`;
  const [results, catalogue] = [temporaryFolder(), withAsserting({ AT_START })];
  const options = { system: 'asserting', nodes: 1, nemeses: [], timeLimitMs: 300, rate: 20, seed: 1 };
  const history: RunEvent[] = [];
  const record = await run(options, {
    catalogue,
    store: new ResultsStore(results),
    onEvent: (event) => history.push(event),
  });
  for (const { checks } of [record, await checkAgain(join(results, record.id), { catalogue })]) {
    const [mark] = checks.flatMap(({ marked = [] }) => marked);
    expect(mark?.times).toBeGreaterThan(history.filter(({ kind }) => kind === 'note').length);
  }
});
