import { firstAt } from '../../core/kernel/binary-search.js';
import { getOrAdd } from '../../core/kernel/maps.js';
import type { Random } from '../../core/kernel/random.js';
import { lockOf } from '../../core/ports/function-names.js';
import { shortName } from '../../core/ports/functions.js';
import { isOfTopic } from '../../results/words/describe-gaps.js';

/**
 * How often the odds of a place are doubled. A function that takes a second lock may rely on what it saw under the first.
 * Work such as snapshots runs beside the requests, and is tested least. Misses in a row count more and more, because many
 * places are passed only at the start.
 */
const DOUBLINGS = { firstLock: 4, laterLock: 6, topic: 2, hit: -3, miss: -1 } as const;

/** The share of a small program's places that is awaited at once. With more, the first place of a path would hide the others. */
const MOST_SHARE = 0.25;

/** Chooses among thousands of places: the suspect ones first, and in the long run each in turn. */
export class PlaceLottery {
  private readonly doublings = new Map<string, number>();
  /** The misses since the last hit. */
  private readonly misses = new Map<string, number>();

  /** Up to `most` of the places. There are fewer if some have much better odds than the rest. */
  draw(places: readonly string[], most: number, random: Random): string[] {
    const all = places.map((place) => this.doublingsOf(place));
    const best = all.reduce((left, right) => Math.max(left, right), Number.NEGATIVE_INFINITY);
    let total = 0;
    const bounds = all.map((doublings) => {
      total += 2 ** (doublings - best);
      return total;
    });
    const points = Array.from(
      { length: Math.min(most, Math.ceil(MOST_SHARE * places.length)) },
      () => total * random.float(),
    );
    return [...new Set(points.flatMap((point) => places[firstAt(bounds, (bound) => bound > point)] ?? []))];
  }

  /** Tells how a wait for these places ended: at one of them, or in vain. */
  learn(awaited: readonly string[], hit: string | undefined): void {
    for (const place of hit === undefined ? awaited : [hit]) {
      const misses = hit === undefined ? (this.misses.get(place) ?? 0) + 1 : 0;
      this.misses.set(place, misses);
      this.doublings.set(place, this.doublingsOf(place) + (misses > 0 ? misses * DOUBLINGS.miss : DOUBLINGS.hit));
    }
  }

  private doublingsOf(place: string): number {
    return getOrAdd(this.doublings, place, () => {
      const { function: name, lock = 0 } = lockOf(place);
      const ofLock = lock > 1 ? DOUBLINGS.laterLock : lock * DOUBLINGS.firstLock;
      return ofLock + (isOfTopic(shortName(name)) ? DOUBLINGS.topic : 0);
    });
  }
}
