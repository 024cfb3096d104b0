/**
 * An immutable list of entries, indexed from 1. A short log is a plain array. A long log shares its storage with the
 * logs it was derived from, so a step can extend it without copying. It can also forget the entries that a snapshot
 * covers.
 */
export type Log<Entry> = readonly Entry[] | LongLog<Entry>;

/** Logs up to this length are plain arrays, which are copied on each change. */
const SHORT = 16;

/**
 * A view of `items` with the entries from index `first` to index `length`. Other logs that share `items` may have
 * appended further entries to it.
 */
class LongLog<Entry> {
  constructor(
    readonly items: Entry[],
    readonly first: number,
    readonly length: number,
  ) {}

  toJSON(): unknown {
    const entries = entriesOf(this, this.first, this.length);
    return this.first === 1 ? entries : { first: this.first, entries };
  }
}

/** A log whose entries before index `first` are not known. */
export function logFrom<Entry>(first: number, entries: readonly Entry[]): Log<Entry> {
  if (first === 1 && entries.length <= SHORT) return entries;
  return new LongLog([...entries], first, first - 1 + entries.length);
}

/** Whether the log is a plain array, which has all its entries. */
export function isShort(log: Log<unknown>): boolean {
  return !(log instanceof LongLog);
}

/** Index of the first entry that the log has not forgotten. */
export function firstKnown(log: Log<unknown>): number {
  return log instanceof LongLog ? log.first : 1;
}

/** Undefined if the log ends before the index, or has forgotten the entry. */
export function entryAt<Entry>(log: Log<Entry>, index: number): Entry | undefined {
  if (index < 1 || index > log.length) return undefined;
  if (!(log instanceof LongLog)) return log[index - 1];
  return index < log.first ? undefined : log.items[index - log.first];
}

/** The known entries from index `from` to index `to`. */
export function entriesOf<Entry>(log: Log<Entry>, from = 1, to: number = log.length): Entry[] {
  const first = firstKnown(log);
  const end = Math.max(0, Math.min(to, log.length) - first + 1);
  return (log instanceof LongLog ? log.items : log).slice(Math.max(0, from - first), end);
}

export function appended<Entry>(log: Log<Entry>, entries: readonly Entry[]): Log<Entry> {
  if (!(log instanceof LongLog)) return logFrom(1, [...log, ...entries]);
  const { first, length } = log;
  const items = first - 1 + log.items.length === length ? log.items : entriesOf(log);
  for (const entry of entries) items.push(entry);
  return new LongLog(items, first, length + entries.length);
}

/** The log up to this index. */
export function prefix<Entry>(log: Log<Entry>, length: number): Log<Entry> {
  if (length >= log.length) return log;
  if (!(log instanceof LongLog)) return log.slice(0, length);
  return length < log.first ? new LongLog([], length + 1, length) : new LongLog(log.items, log.first, length);
}

/** The log without the entries before this index. A short log keeps them, so that invariants can compare them. */
export function forgetBefore<Entry>(log: Log<Entry>, index: number): Log<Entry> {
  if (!(log instanceof LongLog) || index <= log.first || index > log.length + 1) return log;
  return new LongLog(entriesOf(log, index), index, log.length);
}

/**
 * Cache: for two `items` arrays, the index up to which their entries are known to be equal. It stays valid because
 * items are never replaced.
 */
const COMPARED = new WeakMap<object, WeakMap<object, number>>();

/**
 * Finds the first index up to `end` at which two logs differ, or at which only one has an entry. A forgotten entry
 * matches anything. Comparisons of long logs are cached, so always pass the same function `same` for one kind of entry.
 */
export function firstDifference<Entry>(
  left: Log<Entry>,
  right: Log<Entry>,
  end: number,
  same: (left: Entry, right: Entry) => boolean,
): number | undefined {
  const common = Math.min(end, left.length, right.length);
  const beyond = common < end && left.length !== right.length ? common + 1 : undefined;
  if (left === right) return undefined;
  const areLong = left instanceof LongLog && right instanceof LongLog;
  if (areLong && left.items === right.items) return beyond;
  const compared = areLong ? (COMPARED.get(left.items) ?? new WeakMap<object, number>()) : undefined;
  let index = Math.max(firstKnown(left), firstKnown(right), 1 + ((areLong && compared?.get(right.items)) || 0));
  while (index <= common && same(entryAt(left, index) as Entry, entryAt(right, index) as Entry)) index++;
  if (areLong && compared) COMPARED.set(left.items, compared.set(right.items, index - 1));
  return index <= common ? index : beyond;
}
