import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { runChaos } from './chaos.js';

describe('a Raft cluster under loss, duplication, reordering, cuts, power failures and transfers of leadership', () => {
  it('keeps every safety property, loses no acknowledged append, and serves again when healed', () => {
    const sum = {
      leaders: 0,
      committed: 0,
      acknowledged: 0,
      reads: 0,
      snapshotsInstalled: 0,
      truncations: 0,
      crashes: 0,
      transfers: 0,
    };
    fc.assert(
      fc.property(
        fc.nat(),
        fc.constantFrom(3, 4, 5),
        fc.constantFrom('read-index' as const, 'log' as const, 'lease' as const),
        fc.boolean(),
        fc.boolean(),
        (seed, nodes, reads, preVote, checkQuorum) => {
          const options = { reads, preVote, checkQuorum: checkQuorum || reads === 'lease' };
          const report = runChaos(seed, nodes, 3000, options, true);
          expect(report.violations).toEqual([]);
          for (const name of Object.keys(sum) as (keyof typeof sum)[]) sum[name] += report[name];
        },
      ),
      { numRuns: 25 },
    );
    // All of these events must have happened, or the test proves nothing.
    expect(sum.leaders).toBeGreaterThan(40);
    expect(sum.acknowledged).toBeGreaterThan(1000);
    expect(sum.reads).toBeGreaterThan(700);
    expect(sum.snapshotsInstalled).toBeGreaterThan(5);
    expect(sum.truncations).toBeGreaterThan(5);
    expect(sum.crashes).toBeGreaterThan(100);
    expect(sum.transfers).toBeGreaterThan(30);
  });
});
