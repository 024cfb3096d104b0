import { exploreInSlices } from '../../../spec/search/explore.js';
import type { Findings } from '../../../spec/search/findings.js';
import { type CheckSpecificationOptions, exploreInParallel } from './explore-in-parallel.js';
import { specificationOf } from './model.js';
import { type LimitedResult, runWithLimits } from './run-with-limits.js';

export interface ModelCheckResult extends Findings {
  readonly elapsedMs: number;
  /** The limit that ended the exploration. Absent if it was completed. */
  readonly endedBy?: 'timeout' | 'max-states' | 'signal';
}

/**
 * Explores all reachable states of a bounded model.
 *
 * @throws AssayError `bad-argument` for bounds that are too wide
 */
export async function checkSpecification(options: CheckSpecificationOptions): Promise<ModelCheckResult> {
  const { result, elapsedMs, endedBy } = await (options.workers > 1
    ? exploreInParallel(options)
    : exploreHere(options));
  return {
    ...result,
    elapsedMs,
    ...(result.verdict === 'unknown' && !result.isStuck && { endedBy: endedBy ?? 'max-states' }),
  };
}

function exploreHere(options: CheckSpecificationOptions): Promise<LimitedResult<Findings>> {
  const { model, symmetry, maxStates, onProgress } = options;
  const exploration = exploreInSlices(specificationOf(model), { symmetry, ...(maxStates && { maxStates }) });
  return runWithLimits(exploration, options, onProgress);
}
