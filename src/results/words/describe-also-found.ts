import { enumerated } from '../../core/kernel/count.js';
import type { FoundFailure } from '../store/campaign-record.js';
import { nameOf } from '../verdict/failure.js';

/** Names the violations that followed a failure in its first run. Empty if none did. */
export function describeAlsoFound({ alsoFound = [] }: FoundFailure): string[] {
  if (alsoFound.length === 0) return [];
  const names = enumerated(alsoFound.map((each) => `${nameOf(each)} (${each.checker})`));
  return [
    `Its first run also had ${names}, which may be ${alsoFound.length === 1 ? 'a consequence' : 'consequences'}.`,
  ];
}
