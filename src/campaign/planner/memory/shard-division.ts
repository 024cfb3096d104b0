import { hash32 } from '../../../core/kernel/hash.js';
import type { Shard } from '../../../results/store/campaign-record.js';
import type { EpisodeSources } from '../../../results/store/sources.js';
import { isOfShard } from '../../loop/campaign.js';
import type { Remembered } from './remembered.js';

/** Another shard's scenario comes after all of this shard's that were tried as often, and before a repeat of one. */
const AS_TRIED = 0.9;

/**
 * Deals each source's scenarios to the shards, the least tried first. Returns those of the other shards, with the tries
 * that they count as. All shards have the same memory, so they agree without talking to each other.
 */
export function leftToOtherShards(
  { bySource }: EpisodeSources,
  shard: Shard | undefined,
  remembered: Remembered,
): EpisodeSources['tried'] {
  // Each source is dealt by itself, because a shard that has seen no functions lacks the scenarios that need them.
  const foreign = Object.entries(bySource).flatMap(([source, { scenarios }]) =>
    scenarios
      .toSorted((left, right) => remembered.tried(left) - remembered.tried(right))
      .filter((_, index) => !isOfShard(hash32(source) + index, shard)),
  );
  return Object.fromEntries(foreign.map((name) => [name, AS_TRIED]));
}
