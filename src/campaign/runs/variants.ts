import type { FoundFailure } from '../../results/store/campaign-record.js';
import type { FailureOccurrence } from '../../results/store/occurrences.js';
import { type FailureId, sameFailure } from '../../results/verdict/failure.js';
import { triggerOf } from '../../results/verdict/triggers.js';

// A lost write after a power failure must not hide one after a defragmentation. So a hunt stores a few runs for a failure.

const MOST_VARIANTS = 3;

/** A failure that has a stored run. */
export type StoredFailure = FailureId & Pick<FoundFailure, 'closest' | 'variants'>;

/** The place or the kind of fault that tells this occurrence from others. A failure with a code location needs none. */
export function distinguishingTrigger(seen: FailureOccurrence | undefined): string | undefined {
  return seen && seen.place === undefined ? (seen.places?.[0] ?? triggerOf(seen, 0)) : undefined;
}

export function isNewVariant(seen: FailureOccurrence | undefined, stored: StoredFailure): boolean {
  const { closest, variants = [] } = stored;
  const own = distinguishingTrigger(seen);
  if (!seen || !own || !closest || variants.length >= MOST_VARIANTS || !sameFailure(stored, seen)) return false;
  return [stored, ...variants].every((each) => ![own, ...(seen.places ?? [])].some((name) => name === each.closest));
}

/** The variants of a failure that two shards have found. The run that the other shard shows for it may be one too. */
export function joinedVariants(shown: FoundFailure, other: FoundFailure): FoundFailure['variants'] {
  const { closest, smallest: { runId } = {} } = other;
  const all = [...(shown.variants ?? []), ...(closest && runId ? [{ closest, runId }] : []), ...(other.variants ?? [])];
  const distinct = all.filter((each, index) =>
    [shown, ...all.slice(0, index)].every((earlier) => earlier.closest !== each.closest),
  );
  return distinct.length > 0 ? distinct.slice(0, MOST_VARIANTS) : undefined;
}
