import type { NameMapping } from './mapping.js';

/**
 * Whether an index field can have this value for an empty log: usually 0, but -1 if entries start at 0, and 1 if the
 * log starts with a dummy entry.
 */
const isBase = (value: number | undefined): value is number => value !== undefined && value >= -1 && value <= 1;

interface RequestFacts {
  readonly term: number;
  /** The last index in the request. */
  readonly end?: number;
  readonly hasEntries?: boolean;
  /** Whether it shows nothing of the log. Some nodes put a constant there. */
  readonly isBare?: boolean;
}

/**
 * Converts a node's log indexes to Assay's. Nodes count from -1, 0 or 1, and some send a length in one field
 * and an index in another. All logs are empty when a run begins, so the first messages reveal each field's base: its
 * value for an empty log. Assay keeps the node's own indexes, unless they start at -1 or the fields disagree.
 */
export class IndexConverter {
  /** The last index of an empty log, as Assay counts it. */
  private origin: number | undefined;
  private readonly bases: { last?: number; previous?: number; heartbeat?: number; match?: number } = {};
  /** The highest index that a leader has sent. */
  highest = 0;
  /** The first commit index and the lowest, as the nodes count. */
  private commits: { readonly first: number; lowest: number } | undefined;
  /** The end of the latest leader's log, as far as it has sent it. */
  private leader = { term: 0, end: 0 };
  /** Positive if commit indexes have lain just past the log's end, as a length does, and negative if they were at the end. */
  pastTheEnd = 0;

  constructor(private readonly mapping: Pick<NameMapping, 'firstIndex' | 'commitIsLength'>) {
    const { firstIndex } = mapping;
    if (firstIndex === undefined) return;
    const base = firstIndex - 1;
    this.bases = { last: base, previous: base, match: base };
    this.origin = Math.max(0, base);
  }

  /** The offset that converts the node's `prevLogIndex` to Assay's index. */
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
   * Converts a commit index. Its initial value may lie below the log's base, as in Maelstrom's tutorial.
   */
  leaderCommit(
    value: number | undefined,
    { term, end = 0, hasEntries = false, isBare = true }: RequestFacts,
  ): number | undefined {
    const { commitIsLength } = this.mapping;
    if (term >= this.leader.term)
      this.leader = { term, end: Math.max(end, term === this.leader.term ? this.leader.end : 0) };
    if (!isBare || value) {
      this.commits ??= { first: value ?? 0, lowest: value ?? 0 };
      this.commits.lowest = Math.min(this.commits.lowest, value ?? 0);
    }
    if (value === undefined) return undefined;
    const base = this.base + Number(commitIsLength === true);
    // If the first entry has the index 0, a commit index that begins at 0 says nothing until it grows.
    const isInitial = value <= base || (commitIsLength === false && value === 0 && this.commits?.first === 0);
    const index = isInitial ? 0 : this.counted(value, base);
    const last = this.leader.end;
    // Under load, a length is often at the end too. A commit index never lies past it, unless it merely began at 0.
    if (!hasEntries && term === this.leader.term && last > this.empty)
      this.pastTheEnd += index === last + 1 ? 10 : -Number(index === last);
    return index;
  }

  /** If the commit index may be a length, because it begins one above the log's base: the likelier line of a mapping. */
  get lineForCommits(): NameMapping | undefined {
    const { base, bases, mapping, commits } = this;
    const isOpen = mapping.commitIsLength === undefined && mapping.firstIndex === undefined;
    if (!isOpen || base > 0 || commits?.lowest !== base + 1) return undefined;
    if (this.pastTheEnd > 0) return { commitIsLength: true };
    return base === 0 && !bases.last && !bases.match ? { firstIndex: 1 } : { commitIsLength: false };
  }

  /** Whether a value can be an index after `index`, or the next index, in a log that some leader has sent. */
  mayExceed(index: number, value: unknown): boolean {
    return typeof value === 'number' && value + this.shift > index && value + this.shift <= this.highest + 1;
  }

  /** Whether a value can be an index that keeps up with the logs, as a commit index does. */
  keepsUp(value: unknown): boolean {
    return this.mayExceed(this.highest / 2 - 2, value);
  }

  /** @param end the last index that is acknowledged, if the request is known and has entries */
  matchIndex(value: number, end: number | undefined): number | undefined {
    const { bases } = this;
    const known = end ?? (value + this.shift === this.highest + 1 ? this.highest : undefined);
    const base = bases.previous === undefined ? value : known === undefined ? undefined : value - (known - this.empty);
    if (isBase(base) || base === this.base + 1) bases.match ??= base;
    return this.counted(value, Math.max(bases.match ?? -1, bases.previous ?? -1));
  }

  private get base(): number {
    return this.bases.previous ?? this.bases.heartbeat ?? this.bases.last ?? 0;
  }

  private counted(value: number, base: number): number | undefined {
    const index = value - base + this.empty;
    return index >= 0 && Number.isSafeInteger(index) ? index : undefined;
  }
}
