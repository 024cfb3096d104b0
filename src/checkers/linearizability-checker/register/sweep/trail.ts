import type { MemoryBudget } from '../../budget/memory-budget.js';
import { type Configurations, EMPTY_TRAIL } from './configurations.js';
import type { Transition } from './linearization.js';

/** Number of stored changes at which the unreachable ones are garbage-collected. */
const CROWD = 1 << 20;

/** Length of a link in the array: it consists of the previous link, the move and the rank. */
const LINK = 3;

/** The changes that led to each configuration, as linked lists. */
export class TransitionTrail {
  private links: Int32Array;
  private used = 0;
  private crowdedAt: number;

  constructor(
    private readonly memory: MemoryBudget,
    private readonly crowd = CROWD,
  ) {
    this.links = memory.array(LINK * 1024);
    this.crowdedAt = crowd;
  }

  release(): void {
    this.memory.release(this.links);
  }

  /** @param previous the previous change, or {@link EMPTY_TRAIL} */
  push(previous: number, { move, rank }: Transition): number {
    const at = LINK * this.used;
    if (at + LINK > this.links.length) this.links = this.memory.grown(this.links, at + LINK);
    this.links[at] = previous;
    this.links[at + 1] = move;
    this.links[at + 2] = rank;
    return this.used++;
  }

  get crowded(): boolean {
    return this.used >= this.crowdedAt;
  }

  /** Removes changes that led to none of the remaining configurations. */
  compact(configurations: Configurations): void {
    const { links } = this;
    const renumbered = new Int32Array(this.used).fill(EMPTY_TRAIL);
    for (let index = 0; index < configurations.count; index++) {
      for (let link = configurations.trailOf(index); link !== EMPTY_TRAIL && renumbered[link] === EMPTY_TRAIL; ) {
        renumbered[link] = 0;
        link = links[LINK * link] as number;
      }
    }
    let kept = 0;
    for (const [link, mark] of renumbered.entries()) {
      if (mark === EMPTY_TRAIL) continue;
      const previous = links[LINK * link] as number;
      links.copyWithin(LINK * kept, LINK * link, LINK * (link + 1));
      links[LINK * kept] = previous === EMPTY_TRAIL ? EMPTY_TRAIL : (renumbered[previous] as number);
      renumbered[link] = kept++;
    }
    for (let index = 0; index < configurations.count; index++) {
      const link = configurations.trailOf(index);
      if (link !== EMPTY_TRAIL) configurations.setTrail(index, renumbered[link] as number);
    }
    this.used = kept;
    this.crowdedAt = Math.max(this.crowd, 2 * kept);
  }

  from(link: number): Transition[] {
    const path: Transition[] = [];
    for (let at = link; at !== EMPTY_TRAIL; at = this.links[LINK * at] as number) {
      path.push({ move: this.links[LINK * at + 1] as number, rank: this.links[LINK * at + 2] as number });
    }
    return path.reverse();
  }
}
