import { describe, expect, it } from 'vitest';
import {
  ancestorAt,
  firstDifference,
  type LinkedEntry,
  LogTree,
} from '../../../../../src/conformance/raft/safety/log-tree.js';
import { VotersFactory } from '../../../../../src/conformance/raft/voters.js';
import type { EntryRef } from '../../../../../src/core/history/trace.js';
import { entry } from '../trace.js';

/** An empty tree, and functions that add cells and logs to it. */
function newTree() {
  const tree = new LogTree(new VotersFactory(['n1', 'n2', 'n3']));
  const child = (parent: LinkedEntry, each: EntryRef, node: string) =>
    tree.child(parent, each) ?? tree.add(parent, each, node, 0);
  const log = (...entries: { term: number; digest: number }[]) => {
    const cells = [tree.root];
    for (const each of entries) cells.push(child(cells.at(-1) as LinkedEntry, each, 'n1'));
    return cells;
  };
  return { tree, child, log };
}

/** The positions of these cells in a log; -1 for cells that are not in it. */
const indexesIn = (log: readonly LinkedEntry[], cells: readonly (LinkedEntry | null | undefined)[]) =>
  cells.map((cell) => log.indexOf(cell as LinkedEntry));

const LONG = [entry(1, 11), entry(1, 12), entry(1, 13), entry(1, 14)];

describe('LogTree', () => {
  it('shares the cells of equal prefixes, and no others', () => {
    const { child, log } = newTree();
    const first = log(...LONG);
    expect(indexesIn(first, log(...LONG))).toEqual([0, 1, 2, 3, 4]);
    const others = [entry(2, 12), entry(1, 19)].map((other) => child(first[1] as LinkedEntry, other, 'n2'));
    expect(new Set([first[2], ...others]).size).toBe(3);
    expect(log(LONG[0] as LinkedEntry & { digest: number }, entry(2, 12))[2]).toBe(others[0]);
    expect(log(LONG[0] as LinkedEntry & { digest: number }, entry(1, 12))[2]).toBe(first[2]);
  });

  it('lists all cells of an index, the newest first', () => {
    const { log } = newTree();
    const first = log(entry(1, 11), entry(2, 12));
    const second = log(entry(1, 91), entry(2, 12));
    expect([second[2]?.nextAtIndex, first[2]?.nextAtIndex]).toEqual([first[2], null]);
  });

  it('knows the end of a snapshot by index and term', () => {
    const { tree, log } = newTree();
    const cells = log(...LONG);
    expect(tree.snapshotEnd(3, 1, 'n2', 0)).toBe(cells[3]);
    expect(tree.snapshotEnd(0, 0, 'n2', 0)).toBe(tree.root);
    const unknown = tree.snapshotEnd(3, 2, 'n2', 0);
    expect(unknown).toMatchObject({ index: 3, term: 2, digest: undefined, parent: null });
    expect(tree.snapshotEnd(3, 2, 'n3', 0)).toBe(unknown);
    expect(tree.snapshotEnd(3, 1, 'n3', 0)).toBe(cells[3]);
  });

  it('unlinks forgotten cells from each other and from the kept ones', () => {
    const { tree, child, log } = newTree();
    const cells = log(...LONG);
    const side = child(cells[1] as LinkedEntry, entry(2, 22), 'n2');
    tree.forget(3);
    expect(
      indexesIn(
        cells,
        cells.map(({ parent }) => parent),
      ),
    ).toEqual([-1, -1, -1, -1, 3]);
    expect(
      indexesIn(
        cells,
        cells.map(({ firstChild }) => firstChild),
      ),
    ).toEqual([-1, -1, -1, 4, -1]);
    expect(side).toMatchObject({ parent: null, nextSibling: null });
    // A node with an empty disk starts at the root, even if all cells after it are forgotten.
    expect(tree.snapshotEnd(0, 0, 'n2', 0)).toBe(tree.root);
    expect(tree.snapshotEnd(2, 1, 'n2', 0)).not.toBe(cells[2]);
    expect(tree.snapshotEnd(3, 1, 'n2', 0)).toBe(cells[3]);
    tree.forget(4);
    expect(
      indexesIn(
        cells,
        cells.map(({ firstChild }) => firstChild),
      ),
    ).toEqual([-1, -1, -1, -1, -1]);
    expect(cells[4]?.parent).toBe(null);
  });
});

describe('ancestorAt', () => {
  it('is the cell at that index, unless a snapshot hides it', () => {
    const { tree, child, log } = newTree();
    const cells = log(...LONG);
    const [last] = cells.slice(-1) as [LinkedEntry];
    expect(
      indexesIn(
        cells,
        cells.map(({ index }) => ancestorAt(last, index)),
      ),
    ).toEqual([0, 1, 2, 3, 4]);
    expect(ancestorAt(cells[2] as LinkedEntry, 3)).toBe(undefined);
    const behind = child(tree.snapshotEnd(8, 1, 'n2', 0), entry(1, 19), 'n2');
    expect(ancestorAt(behind, 8)?.index).toBe(8);
    expect(ancestorAt(behind, 7)).toBe(undefined);
  });
});

describe('firstDifference', () => {
  it('is the lowest index at which two logs differ', () => {
    const { tree, child, log } = newTree();
    const end = (...entries: { term: number; digest: number }[]) => log(...entries).at(-1) as LinkedEntry;
    const [left, right] = [end(...LONG), end(entry(1, 11), entry(1, 92), entry(1, 13), entry(1, 94))];
    expect(firstDifference(left, right)).toBe(2);
    expect(firstDifference(left, left)).toBe(undefined);
    expect(firstDifference(end(entry(1, 11)), end(entry(2, 11)))).toBe(1);
    // Entries that a snapshot hides are assumed to be equal.
    const hidden = tree.snapshotEnd(4, 3, 'n2', 0);
    expect(firstDifference(left, hidden)).toBe(4);
    const behind = child(tree.snapshotEnd(3, 3, 'n2', 0), entry(1, 14), 'n2');
    expect(firstDifference(left, behind)).toBe(3);
  });

  it('is undefined if the digest of one entry is unknown', () => {
    const { tree, log } = newTree();
    const hidden = tree.snapshotEnd(2, 1, 'n2', 0);
    const seen = log(entry(1, 11), entry(1, 12))[2] as LinkedEntry;
    expect(seen).not.toBe(hidden);
    expect(firstDifference(seen, hidden)).toBe(undefined);
    expect(firstDifference(hidden, seen)).toBe(undefined);
  });
});
