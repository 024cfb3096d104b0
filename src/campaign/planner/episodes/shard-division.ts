import type { Shard } from '../../../results/store/campaign-record.js';
import type { EpisodeSources } from '../../../results/store/sources.js';
import { isOfShard } from '../../loop/campaign.js';
import type { Remembered } from './remembered.js';

/** Another shard's scenario comes after all of this shard's that were tried as often, and before a repeat of one. */
const AS_TRIED = 0.9;

/**
 * Deals each source's scenarios to the shards, the least tried first. Returns those of the other shards, with the tries
 * that they count as. All shards have the same survey and memory, so they agree without a word.
 */
export function leftToOtherShards(
  { bySource }: EpisodeSources,
  shard: Shard | undefined,
  remembered: Remembered,
): EpisodeSources['tried'] {
  const dealt = Object.values(bySource).flatMap(({ scenarios }) =>
    scenarios.toSorted((left, right) => remembered.tried(left) - remembered.tried(right)),
  );
  return Object.fromEntries(dealt.flatMap((name, index) => (isOfShard(index, shard) ? [] : [[name, AS_TRIED]])));
}
