import { type SimulateProgress, type Simulation, simulateInWalks } from '../../../spec/search/simulate.js';
import { Random } from '../../core/kernel/random.js';
import { type BoundedModelId, specificationOf } from './model.js';
import { runWithLimits, type SearchLimits } from './run-with-limits.js';

export interface SimulateSpecificationOptions extends SearchLimits {
  readonly model: BoundedModelId;
  readonly walks: number;
  /** Maximum number of steps of a walk. */
  readonly steps: number;
  readonly seed: number;
  readonly onProgress: (progress: SimulateProgress) => void;
}

export interface RandomWalkResult extends Simulation {
  readonly elapsedMs: number;
}

/**
 * Takes random walks through the states of a bounded model.
 *
 * @throws AssayError `bad-argument` for bounds that are too wide
 */
export async function simulateSpecification(options: SimulateSpecificationOptions): Promise<RandomWalkResult> {
  const { model, walks, steps, seed, onProgress } = options;
  const random = new Random(seed).fork('walks');
  const simulation = simulateInWalks(specificationOf(model), { walks, steps, random: () => random.float() });
  const { result, elapsedMs } = await runWithLimits(simulation, options, onProgress);
  return { ...result, elapsedMs };
}
