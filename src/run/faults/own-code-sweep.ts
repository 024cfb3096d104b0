import type { Random } from '../../core/kernel/random.js';
import { parseLockName } from '../../core/ports/function-names.js';

/** How many places join the awaited ones at a time. With all at once, each run would begin with the same few. */
const BATCH = 24;

/** A race may need one kind of request at one kind of node, so a place takes several faults. */
const HITS_FOR_EACH = 5;

const MISSES_IF_IDLE = 3;

/** The chance that a wait for rare work includes a place. Without gaps, the first place of a path would hide the others. */
const RARE_CHANCE = { atFirst: 0.7, factorForHit: 0.2 } as const;

/**
 * Gives each place in a program's own code its turn, the locks first. A place is awaited until it is hit, and then joins
 * the end of a queue. So the busy places make way for the others, and one that runs seldom is caught whenever it does.
 */
export class OwnCodeSweep {
  private readonly known = new Set<string>();
  /** The places that are not awaited. */
  private readonly queue: string[] = [];
  private readonly hits = new Map<string, number>();
  /** The misses while all places were awaited. */
  private fullMisses = 0;

  /** Whether no thread comes to the code, as when it only starts a library's server. */
  get isIdle(): boolean {
    return this.hits.size === 0 && this.fullMisses >= MISSES_IF_IDLE;
  }

  /** Whether the places that threads come to have had their share of faults. */
  get isSwept(): boolean {
    const hits = [...this.hits.values()].reduce((sum, each) => sum + each, 0);
    return hits > 0 && hits >= HITS_FOR_EACH * this.hits.size;
  }

  /** Those of the places whose turn it is. One that has never run need not queue. */
  due(places: readonly string[], run: ReadonlySet<string>, random: Random): string[] {
    const added = random.shuffle(places.filter((place) => !this.known.has(place) && run.has(place)));
    const rankOf = (place: string): number => Math.min(2, parseLockName(place).lock ?? 0);
    this.queue.unshift(...added.sort((left, right) => rankOf(right) - rankOf(left)).slice(BATCH));
    for (const place of places) this.known.add(place);
    const queued = new Set(this.queue);
    return places.filter((place) => !queued.has(place));
  }

  /** Most of the places that have not been hit, and few of the others. */
  seldomHit(places: readonly string[], random: Random): string[] {
    const { atFirst, factorForHit } = RARE_CHANCE;
    return places.filter((place) => random.chance(atFirst * factorForHit ** (this.hits.get(place) ?? 0)));
  }

  learnHit(place: string): void {
    this.hits.set(place, (this.hits.get(place) ?? 0) + 1);
    if (!this.queue.includes(place)) this.queue.push(place);
  }

  /** Tells that no request brings a thread to any of the due places. */
  learnMiss(): void {
    if (this.queue.length === 0) this.fullMisses++;
    this.queue.splice(0, BATCH);
  }
}
