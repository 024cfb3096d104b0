import { expect, it } from 'vitest';
import { loadCatalogue } from '../../../src/run/catalogue/catalogue.js';
import { executeRun } from '../../../src/run/execution/execute-run.js';
import { runOptions } from '../../../src/run/plan/defaults.js';

it('eight Raft groups stay correct while their ranges split and move, under crashes and partitions', async () => {
  const options = runOptions({
    system: 'multiraft',
    systemOptions: { groups: 8, rebalanceMs: 500 },
    nemeses: ['partition', 'kill', 'power'].map((name) => ({ name, options: {} })),
    timeLimitMs: 8000,
    seed: 1,
  });
  const record = await executeRun(options, {
    catalogue: await loadCatalogue(process.cwd()),
    signal: new AbortController().signal,
    onProgress: () => {},
  });
  expect(record.verdict, record.narrative.join(' ')).toBe('valid');
  const safety = record.checks.find(({ checker }) => checker === 'raft-safety');
  // Eight data groups, the group of the range map, and one that was created for a moved range.
  expect(safety?.facts.groups).toBe(10);
});
