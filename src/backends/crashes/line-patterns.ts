import type { Observation } from '../../core/contracts/system-groups.js';

/** The lines that an adapter calls fatal or harmless. */
export type LinePatterns = Pick<Observation<never>, 'fatalLines' | 'harmlessLines'>;

export function matchesAnyPattern(patterns: LinePatterns['fatalLines'], line: string): boolean {
  // Unlike `test`, `search` keeps no state in a pattern with the flag `g`.
  return patterns?.some((each) => (typeof each === 'string' ? line.includes(each) : line.search(each) >= 0)) === true;
}
