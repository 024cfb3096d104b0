import { expect, it } from 'vitest';
import { missedScriptsOf } from '../../../src/campaign/runs/missed-scripts.js';
import type { RunOptions } from '../../../src/results/store/run-record.js';

it('a script counts as missed unless it has passed or failed', () => {
  const nemeses = [
    { name: 'kill', options: { episode: '1' } },
    { name: 'raft-script', options: { episode: '2', script: 'S1 crashes', name: 'mine' } },
    { name: 'raft-script', options: { episode: '3', script: 'S2 resumes; S1 crashes' } },
    { name: 'raft-script', options: { episode: '4', script: 'S3 pauses' } },
  ];
  const cases = [
    { name: 'mine', result: 'passed', elections: 0 } as const,
    { name: 'S2 resumes', result: 'not-reached', step: 'S2 resumes', reason: 'S2 runs', elections: 0 } as const,
  ];
  expect(missedScriptsOf({ options: { nemeses } as unknown as RunOptions, cases })).toEqual([
    { episode: 3, reason: 'it stalled at "S2 resumes": S2 runs' },
    { episode: 4, reason: 'its run ended first' },
  ]);
});
