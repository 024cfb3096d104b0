import { createHash } from 'node:crypto';
import type { Bug } from './bug.js';

/** The commit on which the benchmark was begun. */
const SALT = 'daedc3f4';
const SIZE = 8;

/** The names of the bugs on which nobody may tune the search. */
export function setAsideAmong(bugs: readonly Pick<Bug, 'name' | 'wasKnown'>[]): string[] {
  const hashOf = (name: string): string => createHash('sha256').update(`${SALT}${name}`).digest('hex');
  const names = bugs.filter(({ wasKnown }) => !wasKnown).map(({ name }) => name);
  return names.sort((left, right) => (hashOf(left) < hashOf(right) ? -1 : 1)).slice(0, SIZE);
}
