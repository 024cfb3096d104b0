import { appended, entriesOf, entryAt, type Log } from '../log.js';

export interface Entry {
  readonly index: number;
  readonly term: number;
  /** Identifies the entry's command. 0 is a no-op. */
  readonly digest: number;
  /** The keys that the command reads or writes. */
  readonly touches: readonly string[];
  /** Indexes within the look-behind window whose entries must be executed before this one. */
  readonly conflicts: readonly number[];
}

/**
 * A log with holes. It is split at the first hole, so that a change copies only `beyond`, whose length the look-behind
 * window limits.
 */
export interface Entries {
  /** The entries before the first hole. */
  readonly log: Log<Entry>;
  /** The entries after the first hole, in ascending order. */
  readonly beyond: readonly Entry[];
}

/**
 * A set of indexes: every index up to `to`, plus the individual indexes in `beyond`, which follow the first gap in
 * ascending order.
 */
export interface Indexes {
  readonly to: number;
  readonly beyond: readonly number[];
}

export function sameEntry(one: Entry | undefined, other: Entry | undefined): boolean {
  return one?.index === other?.index && one?.term === other?.term && one?.digest === other?.digest;
}

/** Whether two entries touch a common key. If `other` is undefined (a forgotten entry), it is assumed to conflict. */
export function areInConflict(one: Entry, other: Entry | undefined): boolean {
  if (other === undefined) return true;
  for (const key of one.touches) for (const each of other.touches) if (key === each) return true;
  return false;
}

export function entryOf({ log, beyond }: Entries, index: number): Entry | undefined {
  return index <= log.length ? entryAt(log, index) : beyond.find((entry) => entry.index === index);
}

export function entriesAfter({ log, beyond }: Entries, index: number): Entry[] {
  return [...entriesOf(log, index + 1), ...beyond.filter((entry) => entry.index > index)];
}

/** All entries that either list has, in ascending order. The first list wins where both have one. */
export function union(first: readonly Entry[], second: readonly Entry[]): Entry[] {
  const all = [...first, ...second].sort((left, right) => left.index - right.index);
  return all.filter(({ index }, position) => position === 0 || all[position - 1]?.index !== index);
}

/** Adds the entries, except at indexes that the log has already filled. */
export function withEntries({ log, beyond }: Entries, entries: readonly Entry[]): Entries {
  const isNext = ({ index }: Entry, position: number): boolean => index === log.length + 1 + position;
  if (beyond.length === 0 && entries.every(isNext)) return { log: appended(log, entries), beyond };
  const later = union(beyond, entries).filter(({ index }) => index > log.length);
  const next = later.filter(isNext);
  return { log: appended(log, next), beyond: later.slice(next.length) };
}

export function held({ log, beyond }: Entries): Indexes {
  return { to: log.length, beyond: beyond.length === 0 ? NONE : beyond.map(({ index }) => index) };
}

const NONE: readonly number[] = [];

export function upTo(to: number): Indexes {
  return { to, beyond: NONE };
}

export function has({ to, beyond }: Indexes, index: number): boolean {
  return index <= to || beyond.includes(index);
}

/** Adds `indexes`, and all indexes up to `allTo`, to the set. */
export function withIndexes(set: Indexes, indexes: readonly number[], allTo = 0): Indexes {
  let to = Math.max(set.to, allTo);
  if (set.beyond.length + indexes.length === 0) return upTo(to);
  const beyond: number[] = [];
  const isSorted = set.beyond.length === 0 && indexes.length < 2;
  for (const index of isSorted ? indexes : [...set.beyond, ...indexes].sort((left, right) => left - right)) {
    if (index === to + 1) to++;
    else if (index > to && index !== beyond.at(-1)) beyond.push(index);
  }
  return { to, beyond };
}

/** The first of the wanted indexes that the set lacks. */
export function firstMissing(set: Indexes, wanted: Indexes): number | undefined {
  return wanted.to > set.to ? set.to + 1 : wanted.beyond.find((index) => !has(set, index));
}
