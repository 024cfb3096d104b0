import type { PlacedEntry } from './messages.js';

/** An entry without a command. */
function noOp(index: number, term: number): PlacedEntry {
  return { index, term, digest: 0, touches: [], conflicts: [], command: null };
}

/**
 * A new leader's merge stage: combines the logs of a majority, from index `from` on, into one log without holes. All
 * these logs extend the same earlier merged log, so they never disagree at an index. Every committed entry is in at
 * least one of them. So an index that all of them lack was never committed, and gets a no-op of the new term. The last
 * entry is a no-op too: once it is committed, the whole log is.
 */
export function mergedLog(from: number, term: number, logs: readonly (readonly PlacedEntry[])[]): PlacedEntry[] {
  const found = new Map<number, PlacedEntry>();
  let last = from - 1;
  for (const log of logs) {
    for (const entry of log) {
      if (entry.index < from) continue;
      if (!found.has(entry.index)) found.set(entry.index, entry);
      if (entry.index > last) last = entry.index;
    }
  }
  return Array.from(
    { length: last + 2 - from },
    (_, position) => found.get(from + position) ?? noOp(from + position, term),
  );
}
