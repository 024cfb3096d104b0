import type { LinkedEntry } from './log-tree.js';

/** Describes an entry: "index 7 of term 2 (digest ab12)". */
export function describeLinkedEntry(cell: LinkedEntry): string {
  return describeEntry(cell.index, cell);
}

export function describeEntry(
  index: number,
  entry: { readonly term: number; readonly digest: number | undefined },
): string {
  const digest = entry.digest === undefined ? '' : ` (digest ${entry.digest.toString(16)})`;
  return `index ${index} of term ${entry.term}${digest}`;
}

/** Describes a range of indexes: "entry 2" or "entries 2 to 5". */
export function describeRange(first: number, last: number): string {
  return first === last ? `entry ${first}` : `entries ${first} to ${last}`;
}
