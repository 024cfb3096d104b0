import { describe, expect, it } from 'vitest';
import { raft } from '../../../../spec/raft/raft.js';
import { simulate } from '../../../../spec/search/simulate.js';
import { Random } from '../../../../src/core/kernel/random.js';
import { expectReplay } from '../expect-replay.js';
import { figure8, startingFrom } from '../raft/starts.js';

const BOUNDS = { servers: 3, elections: 2, values: 1, restarts: 0 };

function walks(count: number, seed: number) {
  const random = new Random(seed);
  return { walks: count, steps: 60, random: () => random.float() };
}

describe('simulate', () => {
  it('takes the requested number of walks and steps if there is no violation', () => {
    const { verdict, walks: walked, depth, generated, distinct, coverage } = simulate(raft(BOUNDS), walks(100, 1));
    expect({ verdict, walked }).toEqual({ verdict: 'valid', walked: 100 });
    expect(depth).toBeLessThanOrEqual(61);
    expect(depth).toBeGreaterThan(20);
    expect(distinct).toBeLessThan(generated);
    expect(coverage.reduce((sum, action) => sum + action.generated, 0)).toBe(generated - 100);
  });

  it('repeats the same walks with the same random numbers, and takes others with others', () => {
    const [one, again, other] = [1, 1, 2].map((seed) => simulate(raft(BOUNDS), walks(20, seed)));
    expect(again).toEqual(one);
    expect(other?.coverage).not.toEqual(one?.coverage);
  });

  it('reports only the steps of a walk that lead to the violation', () => {
    const specification = raft(BOUNDS, 'no-up-to-date-check');
    const { verdict, violation } = simulate(specification, walks(5000, 1));
    expect({ verdict, rule: violation?.rule }).toEqual({ verdict: 'invalid', rule: 'LeaderCompleteness' });
    if (violation === undefined) return;
    expectReplay(specification, violation);
    // A shortest counterexample has 16 steps. The walk had up to 60.
    expect(violation.path.length).toBeLessThanOrEqual(26);
  });

  it('reaches the violation of Figure 8 (d) from (b), two elections later', () => {
    const whole = raft({ servers: 3, elections: 4, values: 2, restarts: 0 }, 'commits-old-terms');
    const specification = startingFrom(whole, figure8(2));
    const { violation } = simulate(specification, walks(10_000, 1));
    expect(violation?.rule).toBe('LeaderCompleteness');
    if (violation) expectReplay(specification, violation);
  });
});
