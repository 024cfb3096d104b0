import type { FailureId } from './failure.js';

/** A read that misses a write is the first if no later operation finds that write, and the second if one does. */
const MISSED_WRITE = ['lost-write', 'stale-read'];

/** The failure that one bug shows in place of this one if other operations follow. Undefined if there is none. */
export function relatedFailure({ rule, checker }: FailureId): FailureId | undefined {
  const other = MISSED_WRITE.find((each) => each !== rule);
  return other && checker === 'linearizability' && MISSED_WRITE.includes(rule) ? { rule: other, checker } : undefined;
}

/**
 * The related failure, if a proof counts it as this one. A lost write counts as a stale read, but not the reverse: stale
 * reads of another bug would make a rare lost write seem common, and the proof would stop too early.
 */
export function alsoCountedAs(failure: FailureId): FailureId | undefined {
  return failure.rule === 'stale-read' ? relatedFailure(failure) : undefined;
}

/** Tells the user that a run was shrunk to the related failure. */
export function describeRelated(wanted: FailureId, shown: FailureId): string {
  const difference = 'The two violations differ only in whether a later operation sees the write.';
  return `Shrinking gave up on ${wanted.rule}, because the short runs show ${shown.rule} instead. ${difference}`;
}
