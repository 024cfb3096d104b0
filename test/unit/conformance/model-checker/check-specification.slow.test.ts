import { describe, expect, it } from 'vitest';
import {
  checkSpecification,
  type ModelCheckResult,
} from '../../../../src/conformance/model-checker/check-specification.js';
import type { CheckSpecificationOptions } from '../../../../src/conformance/model-checker/explore-in-parallel.js';
import type { BoundedModelId } from '../../../../src/conformance/model-checker/model.js';
import { nightly, sized } from '../../../support/nightly.js';

const SMALL: BoundedModelId = { protocol: 'raft', bounds: { nodes: 3, terms: 2, log: 1, restarts: 0 } };
/** A model with so many states that the memory for visited states has to grow. */
const GROWING: BoundedModelId = { protocol: 'raft', bounds: { nodes: 2, terms: 4, log: 1, restarts: 1 } };

function check(model: BoundedModelId, options: Partial<CheckSpecificationOptions> = {}): Promise<ModelCheckResult> {
  const signal = new AbortController().signal;
  return checkSpecification({ model, symmetry: false, workers: 1, signal, onProgress: () => {}, ...options });
}

/** The results that do not depend on time. */
function figures({ elapsedMs: _, ...figures }: ModelCheckResult) {
  return figures;
}

describe('the exploration with several workers', () => {
  it.each(sized([2], [2, 3]))('finds the same states as one worker: %i workers', async (workers) => {
    const { verdict, distinct, generated, depth, coverage } = await check(SMALL, { workers });
    expect({ verdict, distinct, generated, depth }).toEqual({
      verdict: 'valid',
      distinct: 37_345,
      generated: 93_145,
      depth: 35,
    });
    const total = (figure: 'generated' | 'distinct') => coverage.reduce((sum, action) => sum + action[figure], 1);
    expect([total('distinct'), total('generated')]).toEqual([distinct, generated]);
  });

  it('finds the same states as one worker with symmetry', async () => {
    const { distinct, generated } = await check(SMALL, { workers: 2, symmetry: true });
    expect({ distinct, generated }).toEqual({ distinct: 6247, generated: 15_570 });
  });

  nightly(it)('finds the same states as one worker in a model with traitors', async () => {
    const bounds = { nodes: 4, views: 1, log: 1, traitors: [1] };
    const { distinct, generated } = await check({ protocol: 'pbft', bounds }, { workers: 2, symmetry: true });
    expect({ distinct, generated }).toEqual({ distinct: 13_586, generated: 52_726 });
  });

  nightly(it)('finds the same states as one worker if the memory has to grow', async () => {
    const [one, two] = await Promise.all([check(GROWING), check(GROWING, { workers: 2 })]);
    expect(one.distinct).toBeGreaterThan(2 ** 16);
    for (const figure of ['verdict', 'distinct', 'generated', 'depth'] as const) expect(two[figure]).toBe(one[figure]);
  });

  it('finds a path to a violation that is as short as with one worker', async () => {
    const model: BoundedModelId = {
      protocol: 'raft',
      bounds: { nodes: 3, terms: 3, log: 1, restarts: 0 },
      defect: 'no-up-to-date-check',
    };
    const found = await check(model, { workers: 2 });
    expect(found).toMatchObject({ verdict: 'invalid', violation: { rule: 'LeaderCompleteness' } });
    expect(found.violation?.path).toHaveLength(17);
    expect(found.violation?.path.at(-1)?.action).toBe('BecomeLeader');
  });
});

describe.each([1, 2])('limits with %i worker(s)', (workers) => {
  const large: BoundedModelId = { protocol: 'raft', bounds: { nodes: 3, terms: 4, log: 3, restarts: 0 } };

  it('end the exploration after a number of states', async () => {
    const { verdict, endedBy, distinct } = await check(large, { workers, maxStates: 20_000 });
    expect({ verdict, endedBy }).toEqual({ verdict: 'unknown', endedBy: 'max-states' });
    expect(distinct).toBeGreaterThanOrEqual(20_000);
  });

  it('end the exploration after a time', async () => {
    const { verdict, endedBy } = await check(large, { workers, timeoutMs: 300 });
    expect({ verdict, endedBy }).toEqual({ verdict: 'unknown', endedBy: 'timeout' });
  });

  it('end the exploration on a signal, after it has reported its progress', async () => {
    const abort = new AbortController();
    let distinct = 0;
    const ended = await check(large, {
      workers,
      signal: abort.signal,
      onProgress(progress) {
        distinct = progress.distinct;
        if (distinct > 1000) abort.abort();
      },
    });
    expect(ended).toMatchObject({ verdict: 'unknown', endedBy: 'signal' });
    expect(ended.distinct).toBeGreaterThanOrEqual(distinct);
  });
});

describe('one worker', () => {
  it('finds the same every time', async () => {
    expect(figures(await check(SMALL))).toEqual(figures(await check(SMALL)));
  });
});
