import { expect, it } from 'vitest';
import type { RunOptions, RunRecord } from '../../../src/results/store/run-record.js';
import { loadCatalogue } from '../../../src/run/catalogue/catalogue.js';
import { executeRun } from '../../../src/run/execution/execute-run.js';
import { runOptions } from '../../../src/run/plan/defaults.js';
import { sized } from '../../support/nightly.js';

const FAULTS = ['partition', 'kill', 'pause', 'power', 'clock', 'packet'];

async function run(given: Partial<RunOptions>): Promise<RunRecord> {
  const nemeses = FAULTS.map((name) => ({ name, options: {} }));
  const options = runOptions({
    system: 'pbft',
    nodes: 4,
    nemeses,
    rate: sized(10, 50),
    timeLimitMs: 12_000,
    seed: 1,
    ...given,
  });
  return executeRun(options, {
    catalogue: await loadCatalogue(process.cwd()),
    signal: new AbortController().signal,
    onProgress: () => {},
    hashed: true,
  });
}

it.each<[string, Partial<RunOptions>]>([
  ['with signatures', {}],
  ['with MAC vectors and reads from a quorum', { systemOptions: { authentication: 'macs', reads: 'read-only' } }],
  ['of seven replicas, with appends to lists', { nodes: 7, workload: 'append' }],
  ['of five replicas, which is not 3f+1', { nodes: 5, systemOptions: { authentication: 'macs' } }],
])('PBFT %s stays correct and comes back under crashes, partitions and bad networks', async (_, given) => {
  const record = await run(given);
  expect(record.verdict, record.narrative.join(' ')).toBe('valid');
  expect(record.counts.leaderChanges).toBeGreaterThan(0);
  expect(record.narrative.join(' ')).toMatch(/ \d+ view changes?\./);
  expect(record.checks.map(({ checker }) => checker)).toContain('pbft-safety');
});

it('the seed replays a run of PBFT exactly, including the keys', async () => {
  const short = sized({ timeLimitMs: 4000 }, {});
  const [first, again, other] = [await run(short), await run(short), await run({ ...short, seed: 2 })];
  expect(again.streamHash).toBe(first.streamHash);
  expect(other.streamHash).not.toBe(first.streamHash);
});
