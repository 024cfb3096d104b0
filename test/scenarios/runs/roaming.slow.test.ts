import { loadCatalogue, runOptions } from 'assay';
import { expect, it } from 'vitest';
import { performHunted } from '../../support/campaign-runs.js';

const catalogue = await loadCatalogue('.');

/** Counts in how many of five runs the clients' history alone shows a violation. */
async function seenBy(options: Record<string, string>): Promise<number> {
  const systemOptions = { electionTimeoutMs: '100ms', heartbeatMs: '25ms', checkQuorum: 'false', ...options };
  const nemeses = [{ name: 'partition', options: { shape: 'isolate-leader', duration: '250ms', interval: '200ms' } }];
  const load = { timeLimitMs: 3000, rate: 100, concurrency: 20, operationTimeoutMs: 2000 };
  let seen = 0;
  for (let seed = 1; seed <= 5; seed++) {
    const run = runOptions({ system: 'raft', nodes: 3, systemOptions, nemeses, seed, ...load });
    if ((await performHunted(run, catalogue, false)).failure) seen++;
  }
  return seen;
}

it('roaming clients notice the stale reads of a deposed leader, which others mostly miss', async () => {
  expect(await seenBy({ mutant: 'read-leader-local', roaming: 'true' })).toBeGreaterThan(3);
  expect(await seenBy({ mutant: 'read-leader-local' })).toBeLessThan(3);
  expect(await seenBy({ roaming: 'true' })).toBe(0);
});

it('a roaming client that keeps meeting a paused node is no outage', async () => {
  const systemOptions = { electionTimeoutMs: '150ms', heartbeatMs: '40ms', roaming: 'true' };
  const nemeses = [{ name: 'pause', options: { target: 'one', duration: '60s', interval: '1s' } }];
  const load = { timeLimitMs: 20_000, rate: 50, concurrency: 1, operationTimeoutMs: 200 };
  const run = runOptions({ system: 'raft', nodes: 3, systemOptions, nemeses, seed: 1, ...load });
  const { failure, counts } = await performHunted(run, catalogue);
  expect([failure, counts.faults.pause?.injected]).toEqual([undefined, 1]);
});
