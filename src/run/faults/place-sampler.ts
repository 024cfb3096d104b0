import { firstIndexWhere } from '../../core/kernel/binary-search.js';
import { clamp } from '../../core/kernel/bounds.js';
import { getOrAdd } from '../../core/kernel/maps.js';
import type { Random } from '../../core/kernel/random.js';
import { parseLockName, splitFunctionName } from '../../core/ports/function-names.js';
import { shortName } from '../../core/ports/functions.js';
import { namesRareActivity } from '../../results/words/describe-gaps.js';

/**
 * How often the odds of a place are doubled. A function that takes a second lock may rely on what it saw under the first.
 * Work such as snapshots runs beside the requests, and is tested least. Misses in a row count more and more, because many
 * places are passed only at the start.
 */
const DOUBLINGS = { firstLock: 4, laterLock: 6, topic: 2, hit: -3, miss: -1 } as const;

/**
 * A hold that freezes its whole node is only a pause. Places of one type or package mostly run on the same threads, so each
 * such hold lowers the odds of them all, and each other hold raises them.
 */
const NEIGHBOURS = { doublings: 0.5, from: -2, to: 0.5 } as const;

/** The share of a small program's places that is awaited at once. With more, the first place of a path would hide the others. */
const MOST_SHARE = 0.25;

interface Group {
  doublings: number;
}

/** Chooses among thousands of places: the suspect ones first, and in the long run each in turn. */
export class WeightedPlaceSampler {
  /** The doublings of types and packages, and for each place those that it belongs to. */
  private readonly groups = new Map<string, Group>();
  private readonly groupsByPlace = new Map<string, Group[]>();
  private readonly doublings = new Map<string, number>();
  /** The misses since the last hit. */
  private readonly misses = new Map<string, number>();

  /** Up to `most` of the places. There are fewer if some have much better odds than the rest. */
  draw(places: readonly string[], most: number, random: Random): string[] {
    const all = places.map((place) =>
      this.groupsOf(place).reduce((sum, { doublings }) => sum + doublings, this.doublingsOf(place)),
    );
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
    return [...new Set(points.flatMap((point) => places[firstIndexWhere(bounds, (bound) => bound > point)] ?? []))];
  }

  /** Tells how a wait for these places ended: at one of them, or in vain. */
  learn(awaited: readonly string[], hit: string | undefined): void {
    for (const place of hit === undefined ? awaited : [hit]) {
      const misses = hit === undefined ? (this.misses.get(place) ?? 0) + 1 : 0;
      this.misses.set(place, misses);
      this.doublings.set(place, this.doublingsOf(place) + (misses > 0 ? misses * DOUBLINGS.miss : DOUBLINGS.hit));
    }
  }

  /** Tells whether the rest of the node went on while a thread was held at this place. */
  learnHold(place: string, wentOn: boolean): void {
    const change = wentOn ? NEIGHBOURS.doublings : -NEIGHBOURS.doublings;
    for (const group of this.groupsOf(place)) group.doublings = clamp(NEIGHBOURS, group.doublings + change);
  }

  private groupsOf(place: string): Group[] {
    return getOrAdd(this.groupsByPlace, place, () => {
      const [parts = []] = splitFunctionName(shortName(parseLockName(place).function));
      const owners = parts.slice(0, -1);
      const names = new Set([owners[0] ?? '', owners.join('.')]);
      return [...names].map((name) => getOrAdd(this.groups, name, () => ({ doublings: 0 })));
    });
  }

  private doublingsOf(place: string): number {
    return getOrAdd(this.doublings, place, () => {
      const { function: name, lock = 0 } = parseLockName(place);
      const ofLock = lock > 1 ? DOUBLINGS.laterLock : lock * DOUBLINGS.firstLock;
      return ofLock + (namesRareActivity(shortName(name)) ? DOUBLINGS.topic : 0);
    });
  }
}
