import { describe, expect, it } from 'vitest';
import { huntFileSchema } from '../../src/results/store/search-files.js';
import { assay, temporaryFolder } from '../support/program.js';
import { lacksDocker } from '../support/requirements.js';

describe.skipIf(await lacksDocker())('a hunt of a server', () => {
  it('runs in Docker without being told, and finishes the run that has begun when its time is up', async () => {
    const { stdout, stderr, exitCode } = await assay(temporaryFolder(), [
      'hunt',
      'etcd',
      '--budget',
      '10s',
      '--seed',
      '7',
      '--json',
    ]);
    // One run is too few for a verdict.
    expect(exitCode, stderr).toBe(2);
    const { backend, runs, faults, operations, error, doubts } = huntFileSchema.parse(JSON.parse(stdout));
    // Any other reason for an unknown verdict, such as a node that did not come back, would show in these fields.
    expect({ error, doubts }).toEqual({ error: undefined, doubts: undefined });
    expect({ backend, runs: runs.valid + runs.unknown }).toEqual({ backend: 'docker', runs: 1 });
    expect(faults).toBeGreaterThan(0);
    expect(operations).toBeGreaterThan(20);
  });
});
