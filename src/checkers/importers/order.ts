import { AssayError } from '../../core/kernel/errors.js';
import type { FilePosition } from '../../core/reading/malformed.js';

/**
 * The order in which records are read: as `written`, or by their `times`. A history is read as written until a record is
 * older than one before it. Then the whole history is read again by its times.
 */
export type RecordOrder = 'written' | 'times';

/** Thrown if the times go backwards in a history that is being read in file order (`written`). */
export class OutOfOrderError extends AssayError {
  constructor(place: FilePosition) {
    super('bad-file', `line ${place.line} is older than a line before it`, 'The history must be read by its times.');
  }
}

/** The fields of a record that determine its order. */
export interface OrderingFields {
  readonly process: number | undefined;
  readonly type: string;
  readonly at: number;
}

/**
 * Sorts by time. At equal times the true order is not known, so invocations come before completions. The operations
 * then count as concurrent, which cannot cause a false positive. Each process keeps its own order.
 */
export function inTimeOrder<Item extends OrderingFields>(items: readonly Item[]): Item[] {
  const sorted = [...items].sort((left, right) => left.at - right.at);
  const ordered: Item[] = [];
  for (let from = 0; from < sorted.length; ) {
    const { at } = sorted[from] as Item;
    let to = from + 1;
    while (to < sorted.length && (sorted[to] as Item).at === at) to++;
    if (to === from + 1) ordered.push(sorted[from] as Item);
    else {
      const ended = new Set<number | undefined>();
      const later: Item[] = [];
      for (const item of sorted.slice(from, to)) {
        if (item.type === 'invoke' && !ended.has(item.process)) ordered.push(item);
        else {
          ended.add(item.process);
          later.push(item);
        }
      }
      for (const item of later) ordered.push(item);
    }
    from = to;
  }
  return ordered;
}

/**
 * Whether the text is a concatenation of several clients' files: at some point the time goes backwards, and no process
 * has records on both sides of that point.
 */
export function isConcatenatedHistory(items: readonly OrderingFields[]): boolean {
  const last = new Map<number | undefined, number>();
  for (const [index, { process }] of items.entries()) last.set(process, index);
  let latest = Number.NEGATIVE_INFINITY;
  /** The largest index at which any process seen so far still has a record. */
  let busyUntil = -1;
  for (const [index, { process, at }] of items.entries()) {
    if (at < latest && busyUntil < index) return true;
    latest = Math.max(latest, at);
    busyUntil = Math.max(busyUntil, last.get(process) as number);
  }
  return false;
}

/**
 * Whether each operation has two adjacent lines, sorted by the time of its start or of its end. A client writes such a file
 * once it knows both, so the lines say nothing about which operations overlap.
 */
export function isListOfOperations(items: readonly OrderingFields[]): boolean {
  const isPaired = items.every(
    ({ type, process }, index) => type === 'invoke' || items[index - 1]?.process === process,
  );
  const isSorted = (starts: boolean): boolean =>
    items
      .filter(({ type }) => (type === 'invoke') === starts)
      .every(({ at }, index, all) => at >= (all[index - 1]?.at ?? at));
  return isPaired && (isSorted(true) || isSorted(false));
}
