import type { Configuration } from '../../core/history/trace.js';
import { invariant } from '../../core/kernel/errors.js';
import type { Entry } from './messages.js';

/** The digest of an entry without a command. */
export const NO_OP_DIGEST = 0;

const NONE: readonly Entry[] = [];

/**
 * The log. Indexes start at 1. Entries up to `snapshotIndex` were dropped, because a snapshot replaces them (Raft §7).
 * Returned arrays never change.
 */
export class RaftLog {
  private entries: Entry[] = [];
  private compactedIndex = 0;
  private compactedTerm = 0;
  /** The configuration of the last snapshot; undefined: the initial one. */
  private compactedConfiguration: Configuration | undefined;
  /** Entries after that snapshot that change the configuration, in order. */
  private changes: { readonly index: number; readonly configuration: Configuration }[] = [];
  /** Cache of the last slice. It is often needed again, because each follower gets the same entries. */
  private cached: readonly Entry[] = NONE;
  private cachedFrom = 0;

  get snapshotIndex(): number {
    return this.compactedIndex;
  }

  get snapshotTerm(): number {
    return this.compactedTerm;
  }

  get lastIndex(): number {
    return this.compactedIndex + this.entries.length;
  }

  get lastTerm(): number {
    return this.entries.at(-1)?.term ?? this.compactedTerm;
  }

  /** The latest configuration; undefined: the initial one. */
  get configuration(): Configuration | undefined {
    const { changes } = this;
    return changes.length === 0 ? this.compactedConfiguration : changes[changes.length - 1]?.configuration;
  }

  /** Index of the latest entry that changes the configuration; 0 if there is none after the snapshot. */
  get configurationIndex(): number {
    return this.changes.at(-1)?.index ?? 0;
  }

  /** The latest configuration up to `index`; undefined: the initial one. */
  configurationAt(index: number): Configuration | undefined {
    const latest = this.changes.findLast((change) => change.index <= index);
    return latest === undefined ? this.compactedConfiguration : latest.configuration;
  }

  /** The term of the entry at `index`. Undefined if that entry was compacted, or does not exist yet. */
  termAt(index: number): number | undefined {
    if (index === this.compactedIndex) return this.compactedTerm;
    return this.entries[index - this.compactedIndex - 1]?.term;
  }

  /** The entries from `from` to `to`, inclusive. */
  slice(from: number, to: number): readonly Entry[] {
    if (to < from) return NONE;
    if (from === this.cachedFrom && to - from + 1 === this.cached.length) return this.cached;
    invariant(
      from > this.compactedIndex && to <= this.lastIndex,
      () => `slice ${from}..${to} of a log that holds ${this.compactedIndex + 1}..${this.lastIndex}`,
    );
    this.cached = this.entries.slice(from - this.compactedIndex - 1, to - this.compactedIndex);
    this.cachedFrom = from;
    return this.cached;
  }

  /** All entries after `snapshotIndex`. */
  all(): readonly Entry[] {
    return this.entries.slice();
  }

  append(entry: Entry): void {
    this.entries.push(entry);
    const { configuration } = entry;
    if (configuration !== undefined) this.changes.push({ index: this.lastIndex, configuration });
  }

  /** Drops the entry at `from` and all that follow it. */
  truncate(from: number): void {
    invariant(
      from > this.compactedIndex,
      () => `truncate at ${from}, but the snapshot reaches to ${this.compactedIndex}`,
    );
    this.entries.length = Math.min(this.entries.length, from - this.compactedIndex - 1);
    if (this.configurationIndex >= from) this.changes = this.changes.filter(({ index }) => index < from);
    this.forget();
  }

  /** Drops the entries up to `index`, inclusive, which a snapshot covers. The log must have an entry at `index`. */
  compact(index: number): void {
    const term = this.termAt(index);
    invariant(term !== undefined, () => `compact to ${index}, but the log ends at ${this.lastIndex}`);
    this.entries = this.entries.slice(index - this.compactedIndex);
    this.compactedIndex = index;
    this.compactedTerm = term;
    this.forget();
  }

  /** Records the configuration of a new snapshot that ends at `index`. */
  snapshotTaken(index: number, configuration: Configuration | undefined): void {
    this.compactedConfiguration = configuration;
    if (this.changes.length > 0) this.changes = this.changes.filter((change) => change.index > index);
  }

  /** Drops all entries. The log continues after a snapshot that ends at `index`. */
  reset(index: number, term: number): void {
    this.entries = [];
    this.changes = [];
    this.compactedIndex = index;
    this.compactedTerm = term;
    this.forget();
  }

  /** The first index whose entry has the same term as the entry at `index` (end of Raft §5.3). */
  firstIndexOfTermAt(index: number): number {
    const term = this.termAt(index);
    let first = index;
    while (first - 1 > this.compactedIndex && this.termAt(first - 1) === term) first--;
    return first;
  }

  /** The last index at or before `from` whose entry has the given term. Undefined if there is none. */
  lastIndexOfTerm(term: number, from: number): number | undefined {
    for (let index = Math.min(from, this.lastIndex); index >= this.compactedIndex; index--) {
      const found = this.termAt(index);
      if (found === term) return index;
      // Stop searching: terms never decrease along a log, so no earlier entry can have `term`.
      if (found === undefined || found < term) return undefined;
    }
    return undefined;
  }

  private forget(): void {
    this.cached = NONE;
    this.cachedFrom = 0;
  }
}
