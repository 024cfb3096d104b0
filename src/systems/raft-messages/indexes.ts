/**
 * Whether an index field can have this value for an empty log: usually 0, but -1 if entries start at 0, and 1 if the
 * log starts with a dummy entry.
 */
const isBase = (value: number | undefined): value is number => value !== undefined && value >= -1 && value <= 1;

/**
 * Converts a node's log indexes to those of a trace. Nodes count from -1, 0 or 1, and some send a length in one field
 * and an index in another. All logs are empty when a run begins, so the first messages reveal each field's base: its
 * value for an empty log. The trace keeps the node's own indexes, unless they start at -1 or the fields disagree.
 */
export class IndexConverter {
  /** The last index of an empty log, as the trace counts it. */
  private origin: number | undefined;
  private readonly bases: { last?: number; previous?: number; heartbeat?: number; commit?: number; match?: number } =
    {};

  /** @param firstIndex the index of the first real entry, if the user has given it */
  constructor(firstIndex?: number) {
    if (firstIndex === undefined) return;
    const base = firstIndex - 1;
    this.bases = { last: base, previous: base, commit: base, match: base };
    this.origin = Math.max(0, base);
  }

  /** The offset that converts the node's `prevLogIndex` to the trace's index. */
  get shift(): number {
    return this.bases.previous === undefined ? 0 : this.empty - this.bases.previous;
  }

  get empty(): number {
    this.origin ??= Math.max(0, this.bases.last ?? this.bases.previous ?? 0);
    return this.origin;
  }

  lastLogIndex(value: number, term: number | undefined): number | undefined {
    if ((term ?? 0) <= 0 && isBase(value)) this.bases.last ??= value;
    return this.counted(value, this.bases.last ?? this.bases.previous ?? 0);
  }

  prevLogIndex(
    value: number,
    prevLogTerm: number | undefined,
    message: { term: number; hasEntries: boolean },
  ): number | undefined {
    const { bases } = this;
    if (bases.previous === undefined) {
      const isEmpty = (prevLogTerm ?? 0) <= 0;
      // Do not take the base from a heartbeat yet: some nodes put a constant in this field of their heartbeats.
      if (isEmpty && !message.hasEntries && isBase(value)) {
        bases.heartbeat = value;
        return this.empty;
      }
      // Infer the base from this message. The first leader's `prevLogIndex` may already point to the no-op that it
      // appended, in which case the base is one less.
      const base = isEmpty
        ? value
        : (bases.heartbeat ?? (prevLogTerm === message.term && value > 0 ? value - 1 : undefined));
      bases.previous = isBase(base) ? base : (bases.last ?? 0);
    }
    return this.counted(value, bases.previous);
  }

  /**
   * Converts a commit index. Its initial value may lie below the log's base, as in Maelstrom's tutorial. If it lies
   * above, the field is a count of entries.
   */
  leaderCommit(value: number | undefined): number | undefined {
    const { bases } = this;
    bases.commit ??= Math.min(1, value ?? 0);
    if (value === undefined) return undefined;
    const base = Math.max(bases.commit, bases.previous ?? bases.last ?? 0);
    return value <= base ? 0 : this.counted(value, base);
  }

  /** @param end the last index that is acknowledged, if the request is known and has entries */
  matchIndex(value: number, end: number | undefined): number | undefined {
    const { bases } = this;
    const base = bases.previous === undefined ? value : end === undefined ? undefined : value - (end - this.empty);
    if (isBase(base)) bases.match ??= base;
    return this.counted(value, Math.max(bases.match ?? -1, bases.previous ?? -1));
  }

  private counted(value: number, base: number): number | undefined {
    const index = value - base + this.empty;
    return index >= 0 && Number.isSafeInteger(index) ? index : undefined;
  }
}
