import type { Tally } from '../memory/tally.js';
import { type Offer, type SharedSource, type Slot, type Source, tallyNamesOf } from '../source.js';

/** Sorts the sources by their work per share. */
export function furthestBehindFirst(sources: readonly SharedSource[], tally: Tally): SharedSource[] {
  const used = new Map(sources.map((source) => [source, tally.workOf(source) / source.share]));
  return sources.toSorted((left, right) => (used.get(left) ?? 0) - (used.get(right) ?? 0));
}

/**
 * The scenarios of an ordered source that were never tried, although this search has played a later one, or one twice. They
 * need a cluster that no run has had, and may wait long for one unless they begin a run.
 */
export async function passedOver(source: Source, slot: Slot): Promise<Offer[]> {
  const offers = (source.isOrdered && (await source.offers?.(slot))) || [];
  const turns = offers.map(({ name = '' }) => slot.triedTonight(name));
  const reached = turns.some((each) => each > 1) ? offers.length : turns.findLastIndex(Boolean) + 1;
  return offers.slice(0, reached).filter((offer) => 'steps' in offer && slot.tried(offer.name ?? '') === 0);
}

/** What the source has for the slot. Its scenarios take turns, and so do the variants of each. */
export async function leastTriedFirst(source: Source, slot: Slot): Promise<Offer[]> {
  const offers = (await source.offers?.(slot)) ?? [];
  const isFirst = (offer: Offer) => Number('isFirst' in offer && offer.isFirst);
  const isOpen = (offer: Offer) => !source.playsOnce || slot.triedTonight(tallyNamesOf(offer).at(-1) ?? '') === 0;
  return (source.isOrdered ? offers : slot.random.shuffle(offers)).filter(isOpen).sort((left, right) => {
    const others = tallyNamesOf(right).map(slot.tried);
    return (
      tallyNamesOf(left)
        .map((name, index) => slot.tried(name) - (others[index] ?? 0))
        .find(Boolean) ?? isFirst(right) - isFirst(left)
    );
  });
}
