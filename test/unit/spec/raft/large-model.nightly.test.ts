import { describe, expect, it } from 'vitest';
import type { RaftBounds } from '../../../../spec/raft/actions.js';
import type { Feature } from '../../../../spec/raft/features.js';
import { raft } from '../../../../spec/raft/raft.js';
import { explore } from '../../../../spec/search/explore.js';
import { simulate } from '../../../../spec/search/simulate.js';
import { checkSpecification } from '../../../../src/conformance/model-checker/check-specification.js';
import { Random } from '../../../../src/core/kernel/random.js';
import { expectReplay } from '../expect-replay.js';

describe('the larger model of standard-raft', () => {
  it('has as many states as TLC finds', () => {
    const specification = raft({ servers: 3, elections: 1, values: 2, restarts: 0 });
    expect(explore(specification)).toMatchObject({
      verdict: 'valid',
      distinct: 4_083_889,
      generated: 10_355_413,
      depth: 55,
    });
  });

  it('has the same number with two workers', async () => {
    const checked = await checkSpecification({
      model: { protocol: 'raft', bounds: { nodes: 3, terms: 2, log: 2, restarts: 0 } },
      symmetry: false,
      workers: 2,
      signal: new AbortController().signal,
      onProgress: () => {},
    });
    expect(checked).toMatchObject({ verdict: 'valid', distinct: 4_083_889, generated: 10_355_413, depth: 55 });
  });

  it('violates no invariant with two elections either', async () => {
    const checked = await checkSpecification({
      model: { protocol: 'raft', bounds: { nodes: 3, terms: 3, log: 1, restarts: 0 } },
      symmetry: true,
      workers: 2,
      signal: new AbortController().signal,
      onProgress: () => {},
    });
    expect(checked).toMatchObject({ verdict: 'valid', distinct: 8_870_512, generated: 31_360_842, depth: 49 });
  });

  it('violates an invariant with commits-old-terms on random walks: the whole of Figure 8', () => {
    const random = new Random(3);
    const specification = raft({ servers: 3, elections: 4, values: 2, restarts: 0 }, 'commits-old-terms');
    const options = { walks: 100_000, steps: 80, random: () => random.float() };
    const { violation } = simulate(specification, options);
    expect(violation?.rule).toBe('LeaderCompleteness');
    if (violation) expectReplay(specification, violation);
  });
});

describe('larger models with features', () => {
  it.each<[features: Feature[], bounds: Omit<RaftBounds, 'features'>, distinct: number, generated: number]>([
    [['pre-vote'], { servers: 3, elections: 1, values: 0, restarts: 0 }, 774_400, 3_399_993],
    [['snapshots'], { servers: 3, elections: 1, values: 1, restarts: 1 }, 1_035_180, 4_241_951],
    [['reads'], { servers: 3, elections: 1, values: 1, restarts: 0 }, 41_565, 107_784],
    [['durability'], { servers: 3, elections: 1, values: 1, restarts: 1 }, 58_850, 167_680],
    [['pre-vote', 'durability'], { servers: 2, elections: 2, values: 1, restarts: 1 }, 2_108_572, 6_144_200],
    [['chunks', 'reads'], { servers: 2, elections: 1, values: 1, restarts: 0 }, 149_709, 835_136],
    [['pipelining', 'step-down', 'durability'], { servers: 2, elections: 2, values: 1, restarts: 0 }, 137_529, 426_476],
  ])('are sound up to the names of nodes: %j, %j', (features, bounds, distinct, generated) => {
    const found = explore(raft({ ...bounds, features }), { symmetry: true });
    expect(found).toMatchObject({ verdict: 'valid', distinct, generated });
  });
});
