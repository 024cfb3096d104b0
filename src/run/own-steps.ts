import type { Catalogue } from '../catalogue/catalogue.js';
import { parseOptions } from '../catalogue/parse-options.js';
import type { OwnSteps } from '../contracts/own-steps.js';
import type { RunOptions } from '../store/run-record.js';

/** The user's specification whose steps the nodes of this run record, if their adapter names one. */
export function ownStepsOf(options: RunOptions, { systems }: Catalogue): OwnSteps | undefined {
  const system = systems.get(options.system);
  return system?.ownSteps?.(parseOptions(`system ${system.name}`, system.options, options.systemOptions));
}
