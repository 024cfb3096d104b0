import { describe, expect, it } from 'vitest';
import type { RaftBounds } from '../../../../spec/raft/actions.js';
import { raft } from '../../../../spec/raft/raft.js';
import { explore } from '../../../../spec/search/explore.js';
import type { Findings } from '../../../../spec/search/findings.js';

/** One election, one value, no restart: the bounds of standard-raft's small model in Vanlightly/raft-tlaplus. */
const SMALL: RaftBounds = { servers: 3, elections: 1, values: 1, restarts: 0 };

describe('explore', () => {
  it('finds as many states of standard-raft as TLC', () => {
    expect(explore(raft(SMALL))).toMatchObject({ verdict: 'valid', distinct: 37_345, generated: 93_145, depth: 35 });
  });

  it('finds about a sixth of them with symmetry over three nodes', () => {
    const { verdict, distinct, generated, depth } = explore(raft(SMALL), { symmetry: true });
    expect({ verdict, distinct, generated, depth }).toEqual({
      verdict: 'valid',
      distinct: 6247,
      generated: 15_570,
      depth: 35,
    });
  });

  it('counts the steps and the new states of each action', () => {
    const { coverage, generated, distinct } = explore(raft(SMALL));
    // No action led to the initial state.
    expect(total(coverage, 'generated')).toBe(generated - 1);
    expect(total(coverage, 'distinct')).toBe(distinct - 1);
    const never = coverage.filter((action) => action.generated === 0).map(({ name }) => name);
    expect(never).toEqual(['Restart', 'RejectAppendEntriesRequest']);
  });

  it('is unknown if a limit ended the exploration', () => {
    const limited = explore(raft(SMALL), { maxStates: 1000 });
    expect(limited.verdict).toBe('unknown');
    expect(limited.distinct).toBeGreaterThanOrEqual(1000);
    expect(limited.distinct).toBeLessThan(1100);
    const stopped = explore(raft(SMALL), { onProgress: ({ distinct }) => distinct < 500 });
    expect(stopped.verdict).toBe('unknown');
    expect(stopped.distinct).toBeLessThan(37_345);
  });

  it('reports its progress', () => {
    const depths: number[] = [];
    explore(raft(SMALL), {
      onProgress({ depth, distinct, generated, open }) {
        depths.push(depth);
        expect(distinct).toBeLessThanOrEqual(generated);
        expect(open).toBeLessThanOrEqual(distinct);
        return true;
      },
    });
    expect(depths).toEqual([...depths].sort((left, right) => left - right));
    expect(depths.at(-1)).toBe(35);
  });
});

function total(coverage: Findings['coverage'], figure: 'generated' | 'distinct'): number {
  return coverage.reduce((sum, action) => sum + action[figure], 0);
}
