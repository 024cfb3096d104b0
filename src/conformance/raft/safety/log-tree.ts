import type { EntryRef } from '../../../core/history/trace.js';
import type { NodeId } from '../../../core/kernel/ids.js';
import type { Micros } from '../../../core/kernel/units.js';
import type { Voters, VotersFactory } from '../voters.js';
import { LogIndexMap } from './by-index.js';

/**
 * One log entry, linked to the entries before it, so that it also identifies the whole log up to its index. Logs with a
 * common prefix share that prefix's cells. So two logs are equal up to an index if they have the same cell there, which
 * takes a single comparison.
 */
export interface LinkedEntry {
  readonly index: number;
  readonly term: number;
  /** Undefined for the last entry of a snapshot if no log in the trace has that entry. */
  readonly digest: number | undefined;
  /** The voters for a node whose log ends here: those of the latest configuration up to this entry. */
  voters: Voters;
  /** Null for the root, and if the entries before are hidden by a snapshot or forgotten. */
  parent: LinkedEntry | null;
  /** The first node in the trace that had this entry, and when. */
  readonly node: NodeId;
  readonly timeUs: Micros;
  firstChild: LinkedEntry | null;
  nextSibling: LinkedEntry | null;
  /** The next cell in the list of all cells with this index. */
  nextAtIndex: LinkedEntry | null;
}

/** All logs that the nodes of a cluster ever had, as one tree of {@link LinkedEntry}s. */
export class LogTree {
  readonly root: LinkedEntry;
  /** For each index, the head of the linked list of its cells. Most lists have one cell. */
  private readonly atIndex = new LogIndexMap<LinkedEntry>();
  /** Cells before this index are forgotten. */
  floor = 0;

  constructor(private readonly configurations: VotersFactory) {
    this.root = newCell(0, 0, 0, configurations.initial, null, '', 0);
    this.list(this.root);
  }

  /** Sets the initial configuration, for a cluster in which not all nodes vote at first. */
  beginWith(voters: Voters): void {
    this.root.voters = voters;
  }

  /** The cell of `entry` directly after `parent`; undefined if no log had it there. */
  child(parent: LinkedEntry, entry: EntryRef): LinkedEntry | undefined {
    for (let cell = parent.firstChild; cell !== null; cell = cell.nextSibling) {
      if (cell.digest === entry.digest && cell.term === entry.term) return cell;
    }
    return undefined;
  }

  /** Adds a cell for `entry` directly after `parent`. Call it only if {@link child} found none. */
  add(parent: LinkedEntry, entry: EntryRef, node: NodeId, timeUs: Micros): LinkedEntry {
    const { term, digest, configuration } = entry;
    const voters = configuration === undefined ? parent.voters : this.configurations.of(configuration);
    const cell = newCell(parent.index + 1, term, digest, voters, parent, node, timeUs);
    cell.nextSibling = parent.firstChild;
    parent.firstChild = cell;
    this.list(cell);
    return cell;
  }

  /**
   * Finds the cell of the last entry that a snapshot covers. Index and term identify an entry (Log Matching), so any
   * existing cell with both is the right one. If there is none, creates a cell without a parent.
   *
   * @param voters the snapshot's voters; default: the initial ones
   */
  snapshotEnd(index: number, term: number, node: NodeId, timeUs: Micros, voters = this.root.voters): LinkedEntry {
    if (index === 0) return this.root;
    for (let cell = this.atIndex.get(index) ?? null; cell !== null; cell = cell.nextAtIndex) {
      if (cell.term === term) return cell;
    }
    const cell = newCell(index, term, undefined, voters, null, node, timeUs);
    this.list(cell);
    return cell;
  }

  private list(cell: LinkedEntry): void {
    cell.nextAtIndex = this.atIndex.get(cell.index) ?? null;
    this.atIndex.set(cell.index, cell);
  }

  /**
   * Forgets all cells before `floor`; no node's log may begin there. The cells are also unlinked from each other, so that
   * a reference to one of them does not keep the others in memory.
   */
  forget(floor: number): void {
    for (const first of this.atIndex.upTo(floor)) {
      for (let cell: LinkedEntry | null = first; cell !== null; cell = cell.nextAtIndex) {
        cell.parent = null;
        if (cell.index === floor) continue;
        cell.firstChild = null;
        cell.nextSibling = null;
      }
    }
    this.atIndex.forget(floor);
    this.floor = floor;
  }
}

function newCell(
  index: number,
  term: number,
  digest: number | undefined,
  voters: Voters,
  parent: LinkedEntry | null,
  node: NodeId,
  timeUs: Micros,
): LinkedEntry {
  return { index, term, digest, voters, parent, node, timeUs, firstChild: null, nextSibling: null, nextAtIndex: null };
}

/** The cell at `index` in the log that ends with `cell`; undefined if a snapshot hides it, or if the log ends earlier. */
export function ancestorAt(cell: LinkedEntry, index: number): LinkedEntry | undefined {
  let ancestor: LinkedEntry | null = cell;
  while (ancestor !== null && ancestor.index > index) ancestor = ancestor.parent;
  return ancestor?.index === index ? ancestor : undefined;
}

/**
 * The lowest index at which two logs of equal length differ; undefined if they are equal. Entries that a snapshot hides
 * are assumed to be equal.
 */
export function firstDifference(left: LinkedEntry, right: LinkedEntry): number | undefined {
  let found: number | undefined;
  let a: LinkedEntry | null = left;
  let b: LinkedEntry | null = right;
  while (a !== null && b !== null && a !== b) {
    const digestsDiffer = a.digest !== undefined && b.digest !== undefined && a.digest !== b.digest;
    if (a.term !== b.term || digestsDiffer) found = a.index;
    a = a.parent;
    b = b.parent;
  }
  return found;
}
