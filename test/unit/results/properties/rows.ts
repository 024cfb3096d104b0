import type { JudgedRun } from '../../../../src/results/properties/claim.js';
import { propertiesOfRun } from '../../../../src/results/properties/table.js';

/** Each row of a run's table as "holds: 3 operations", by the name of its property. */
export function rowsOf(run: JudgedRun): Record<string, string> {
  return Object.fromEntries(propertiesOfRun(run).map(({ name, status, summary }) => [name, `${status}: ${summary}`]));
}
