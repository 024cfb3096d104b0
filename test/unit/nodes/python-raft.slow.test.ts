import { join } from 'node:path';
import { execa } from 'execa';
import { describe, expect, it } from 'vitest';
import { sized } from '../../support/nightly.js';
import { PACKAGE_ROOT } from '../../support/program.js';
import { PYTHON_RAFT_BUGS } from '../../support/python-raft.js';

async function trials(wanted: readonly string[]): Promise<string[]> {
  return (
    await execa('python3', ['-B', join(PACKAGE_ROOT, 'test/nodes/python/raft_trial.py'), ...wanted], { lines: true })
  ).stdout;
}

describe.concurrent('the Raft in Python, judged without Assay', () => {
  it('breaks safety with each of its ten bugs', async () => {
    const results = await trials(Object.entries(PYTHON_RAFT_BUGS).map(([bug, seed]) => `${bug}:${seed}:1`));
    const harm = expect.stringMatching(/two different entries were applied|a read was stale/);
    expect(results).toEqual(Array(10).fill(harm));
  });

  it('is safe without a bug', async () => {
    expect(await trials([`correct:0:${sized(4, 1000)}`])).toEqual([
      expect.stringMatching(/^safe, with \d{3,} answers/),
    ]);
  });
});
