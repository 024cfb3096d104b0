import { expect, it } from 'vitest';
import type { FailingRun } from '../../../../src/campaign/shrink/attempt.js';
import * as simpler from '../../../../src/campaign/shrink/simpler-options.js';
import { complexityOf } from '../../../../src/campaign/shrink/size.js';
import type { RunOptions } from '../../../../src/results/store/run-record.js';
import { runOptions } from '../../../../src/run/plan/defaults.js';

const options = runOptions({
  system: 'raft',
  systemOptions: { preVote: false },
  workloadOptions: { keys: 2 },
  nodes: 5,
  timeLimitMs: 5000,
  nemeses: ['kill', 'pause'].map((name) => ({ name, options: {} })),
});
const size = (run: RunOptions, isFirst = true, atUs = 0) =>
  complexityOf({ options: run, isFirst, atUs } as FailingRun, true);

it.each([
  simpler.earlierEnd,
  simpler.fewerNemeses,
  simpler.fewerNodes,
  simpler.fewerOptions('systemOptions'),
  simpler.fewerOptions('workloadOptions'),
  simpler.halved('concurrency', 1),
  simpler.halved('rate', 5),
  simpler.oneRound,
])('$name gives runs that count as smaller, unless they break another rule first', (way) => {
  const candidates = way.candidates({ options, atUs: 1_000_000 }, { keptOptions: [], leastNodes: 1 });
  expect(candidates).not.toEqual([]);
  for (const candidate of candidates) {
    expect(size(candidate)).toBeLessThan(size(options));
    expect(size(candidate, false)).toBeGreaterThan(size(options));
  }
});

it('a shorter run is not smaller if its violation comes long after the load', () => {
  expect(size({ ...options, timeLimitMs: 2500 }, true, 9_000_000)).toBeGreaterThan(size(options));
});
