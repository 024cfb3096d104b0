import type { OwnSteps } from '../../core/contracts/own-steps.js';
import type { RunOptions } from '../../results/store/run-record.js';
import type { Catalogue } from './catalogue.js';
import { parseOptions } from './parse-options.js';

/** The user's specification whose steps the nodes of this run record, if their adapter names one. */
export function userSpecificationOf(options: RunOptions, { systems }: Catalogue): OwnSteps | undefined {
  const system = systems.get(options.system);
  return system?.ownSteps?.(parseOptions(`system ${system.name}`, system.options, options.systemOptions));
}
