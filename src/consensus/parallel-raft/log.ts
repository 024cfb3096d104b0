import { invariant } from '../../core/kernel/errors.js';
import { IndexSet } from './index-set.js';
import type { PlacedEntry } from './messages.js';

/**
 * A log that may have holes: indexes whose entry has not arrived, although later ones have. Indexes start at 1. Entries
 * up to `snapshotIndex` were dropped, because a snapshot replaces them.
 */
export class SparseLog {
  private slots: (PlacedEntry | undefined)[] = [];
  private compactedIndex = 0;
  /** The indexes whose entry is in the log, or was dropped. */
  private held = new IndexSet();

  get snapshotIndex(): number {
    return this.compactedIndex;
  }

  get lastIndex(): number {
    return this.compactedIndex + this.slots.length;
  }

  /** Last index before the first hole. */
  get completeTo(): number {
    return this.held.to;
  }

  /** Indexes of the entries after the first hole. */
  get beyondHoles(): readonly number[] {
    return this.held.beyond;
  }

  at(index: number): PlacedEntry | undefined {
    return this.slots[index - this.compactedIndex - 1];
  }

  has(index: number): boolean {
    return this.held.has(index);
  }

  put(entry: PlacedEntry): void {
    const position = entry.index - this.compactedIndex - 1;
    invariant(position >= 0, () => `entry ${entry.index} is before the log, which begins after ${this.compactedIndex}`);
    while (this.slots.length < position) this.slots.push(undefined);
    this.slots[position] = entry;
    this.held.add(entry.index);
  }

  /** All entries after `index`, in order. */
  after(index: number): readonly PlacedEntry[] {
    return this.slots.slice(Math.max(0, index - this.compactedIndex)).filter((entry) => entry !== undefined);
  }

  /** Replaces everything from index `from` on. The log must have no hole before `from`. */
  replaceFrom(from: number, entries: readonly PlacedEntry[]): void {
    this.slots.length = from - this.compactedIndex - 1;
    this.held = new IndexSet(from - 1);
    for (const entry of entries) this.put(entry);
  }

  /** Drops the entries up to `index`. */
  compact(index: number): void {
    this.slots = this.slots.slice(index - this.compactedIndex);
    this.compactedIndex = index;
  }

  /** Drops all entries. The log continues after a snapshot that ends at `index`. */
  reset(index: number): void {
    this.slots = [];
    this.compactedIndex = index;
    this.held = new IndexSet(index);
  }
}
