import { ANY_RANGE, exactly, hull, type Range } from './range.js';

/**
 * Maximum number of entries whose terms are kept. Earlier ones are forgotten, so that the time per step stays bounded.
 */
const MOST_POINTS = 200;

/** An entry whose term is known. */
export interface KnownEntry {
  readonly index: number;
  readonly term: number;
}

/**
 * What is known about a log: where it ends, and the terms of some entries. Terms never decrease along a log, so two known
 * entries bound the terms of those between them. Immutable.
 */
export class KnownLog {
  static readonly unknown = new KnownLog(ANY_RANGE, []);

  private constructor(
    readonly lastIndex: Range,
    /** Sorted by index. A point between two others of the same term is omitted. */
    readonly points: readonly KnownEntry[],
  ) {}

  /**
   * A log with `entries` after a snapshot whose last entry is `base`. Undefined if terms decrease along it.
   */
  static of(
    entries: readonly { readonly term?: number | undefined }[],
    base: { readonly index: number; readonly term: number | undefined },
  ): KnownLog | undefined {
    const before = base.term === undefined ? KnownLog.unknown : KnownLog.unknown.withPoint(base.index, base.term);
    let log = before?.endingAt(base.index + entries.length);
    entries.forEach(({ term }, position) => {
      if (term !== undefined) log = log?.withPoint(base.index + 1 + position, term);
    });
    return log;
  }

  /** Possible terms of the entry at `index`, for a node whose term is at most `ceiling`. Index 0 has term 0. */
  termAt(index: number, ceiling: number): Range {
    if (index === 0) return exactly(0);
    let from = 0;
    for (const point of this.points) {
      if (point.index === index) return exactly(point.term);
      if (point.index > index) return { from, to: point.term };
      from = point.term;
    }
    return { from, to: Math.max(from, ceiling) };
  }

  /** Possible terms of the last entry. */
  lastTerm(ceiling: number): Range {
    const { from, to } = this.lastIndex;
    return hull(this.termAt(from, ceiling), this.termAt(to, ceiling));
  }

  /** Adds the knowledge that the entry at `index` has this term. Undefined if that is impossible. */
  withPoint(index: number, term: number): KnownLog | undefined {
    const { lastIndex, points } = this;
    if (index > lastIndex.to) return undefined;
    const { from, to } = this.termAt(index, Number.POSITIVE_INFINITY);
    if (term < from || term > to) return undefined;
    // The entry lies between two entries of the same term, so its term was already known.
    if (from === to) return this;
    const reaching = { from: Math.max(lastIndex.from, index), to: lastIndex.to };
    const before = points.filter((point) => point.index < index);
    const after = points.slice(before.length);
    return new KnownLog(reaching, compact([...before, { index, term }, ...after]).slice(-MOST_POINTS));
  }

  /** Adds the knowledge that the log ends at `index`. Undefined if that is impossible. */
  endingAt(index: number): KnownLog | undefined {
    const { from, to } = this.lastIndex;
    if (index < from || index > to) return undefined;
    return from === to ? this : new KnownLog(exactly(index), this.points);
  }

  /**
   * Keeps what is known about the entries up to `index`, forgets the later ones, and sets the range in which the log
   * ends.
   */
  open(index: number, lastIndex: Range): KnownLog {
    return new KnownLog(
      lastIndex,
      this.points.filter((point) => point.index <= index),
    );
  }

  /** Adds the knowledge that the log reaches at least `index`. */
  reaching(index: number): KnownLog {
    const { from, to } = this.lastIndex;
    return index <= from ? this : new KnownLog({ from: index, to: Math.max(index, to) }, this.points);
  }

  /** This log after it has grown up to `index`. */
  grownTo(index: number): KnownLog {
    return new KnownLog(exactly(index), this.points);
  }

  /** Whether the log surely has this entry. */
  has({ index, term }: KnownEntry): boolean {
    const { from, to } = this.termAt(index, Number.POSITIVE_INFINITY);
    return from === term && to === term;
  }

  /** Whether this log is at least as general as `other`: every log that fits `other` also fits this one. */
  covers(other: KnownLog): boolean {
    const { lastIndex } = this;
    if (lastIndex.from > other.lastIndex.from || lastIndex.to < other.lastIndex.to) return false;
    return this.points.every((point) => other.has(point));
  }

  /** Keeps only the knowledge that is true of both logs. */
  common(other: KnownLog): KnownLog {
    return new KnownLog(
      hull(this.lastIndex, other.lastIndex),
      this.points.filter((point) => other.has(point)),
    );
  }
}

function compact(points: readonly KnownEntry[]): KnownEntry[] {
  return points.filter(
    ({ term }, position) => points[position - 1]?.term !== term || points[position + 1]?.term !== term,
  );
}
