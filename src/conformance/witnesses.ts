import type { Micros } from '../core/kernel/units.js';

/** How many of the latest indexes are kept. Must be a power of two. */
const KEPT = 1 << 14;

/** What a node did at a log index or sequence number, and when. */
export interface Witness {
  readonly index: number;
  readonly self: number;
  readonly timeUs: Micros;
}

/**
 * Remembers what the first node did at each index, to compare the others with it. The specification's states cannot tell
 * that, because nodes restart and compact their logs. It is a ring buffer, so memory does not grow with the trace.
 */
export class Witnesses<Seen extends Witness> {
  private readonly slots: (Seen | undefined)[] = [];
  compared = 0;
  /** Number of comparisons that were left out, because the first witness had been evicted. */
  forgotten = 0;

  at(index: number): Seen | undefined {
    const known = this.slots[index & (KEPT - 1)];
    return known?.index === index ? known : undefined;
  }

  set(seen: Seen): void {
    this.slots[seen.index & (KEPT - 1)] = seen;
  }

  /** Returns the first witness of the same index. If there is none, `seen` becomes the first. */
  earlier(seen: Seen): Seen | undefined {
    const known = this.slots[seen.index & (KEPT - 1)];
    if (known?.index === seen.index) {
      this.compared++;
      return known;
    }
    if (known !== undefined && known.index > seen.index) this.forgotten++;
    else this.set(seen);
    return undefined;
  }
}
