import type { RunEvent } from '../../../src/core/history/events.js';
import { run } from '../../../src/library.js';
import type { RunOptions } from '../../../src/results/store/run-record.js';
import { failureIn } from '../../../src/results/verdict/failure.js';
import { findingsOf } from '../../../src/results/verdict/findings.js';
import { withAsserting } from '../../support/asserting-system.js';

export async function runOf(env: Record<string, string>, options: Partial<RunOptions> = {}) {
  const events: RunEvent[] = [];
  const record = await run(
    { system: 'asserting', nodes: 1, nemeses: [], timeLimitMs: 2000, rate: 20, seed: 1, ...options },
    { catalogue: withAsserting(env), onEvent: (event) => events.push(event) },
  );
  const check = record.checks.find(({ checker }) => checker === 'own-assertions');
  return { record, events, check, failures: findingsOf(record.checks).map(failureIn) };
}
export const FULL_DISK = {
  nemeses: [{ name: 'disk', options: { kind: 'full', interval: '500ms', duration: '500ms' } }],
};
