import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { check, ResultsStore, run } from '../../src/index.js';

it('the library runs a cluster, and checks its recorded history with the same verdict', async () => {
  const folder = mkdtempSync(join(tmpdir(), 'assay-library-'));
  try {
    const store = new ResultsStore(folder);
    const record = await run({ system: 'raft', nodes: 3, timeLimitMs: 3000, seed: 1 }, { store });
    expect(record.counts.ok).toBeGreaterThan(100);
    const checked = await check(join(folder, record.id));
    expect(checked.operations).toBeGreaterThan(100);
    expect(checked.verdict).toBe('valid');
  } finally {
    rmSync(folder, { recursive: true });
  }
});
