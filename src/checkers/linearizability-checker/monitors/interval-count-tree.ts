/**
 * A segment tree that counts how many intervals cover each position of an array, as intervals are removed. Removing an
 * interval and finding the first uncovered position take O(log n).
 *
 * Each node stores the minimum count in its range, minus the minimum count in its parent's range. So a position is
 * uncovered if its leaf and all ancestors are zero.
 */
export class IntervalCountTree {
  private readonly first: number;
  private readonly counts: Int32Array;

  /**
   * @param counts the initial count of each position. The last must be 0, so that an uncovered position always exists.
   */
  constructor(counts: Int32Array) {
    // A sentinel position at each end gives every range two neighbours.
    let width = 2;
    while (width < counts.length + 2) width *= 2;
    this.first = width + 1;
    this.counts = new Int32Array(2 * width).fill(0x3fff_ffff, width);
    this.counts.set(counts, this.first);
    for (let node = width - 1; node >= 1; node--) this.level(2 * node, node);
  }

  /** Removes an interval that covers the positions from `from` up to, but not including, `to`. */
  lower(from: number, to: number): void {
    if (from >= to) return;
    const { counts, first } = this;
    let left = first + from - 1;
    let right = first + to;
    while ((left ^ right) !== 1) {
      if ((left & 1) === 0) counts[left + 1] = (counts[left + 1] as number) - 1;
      if ((right & 1) === 1) counts[right - 1] = (counts[right - 1] as number) - 1;
      this.level(left & ~1, left >> 1);
      this.level(right & ~1, right >> 1);
      left >>= 1;
      right >>= 1;
    }
    for (; left > 1; left >>= 1) this.level(left & ~1, left >> 1);
  }

  /** The first uncovered position at or after `from`. */
  firstUncovered(from: number): number {
    const { counts, first } = this;
    let node = first + from;
    let found = counts[node] === 0 ? node : 0;
    for (; node > 1; node >>= 1) {
      if (found === 0 && (node & 1) === 0 && counts[node + 1] === 0) found = node + 1;
      if (counts[node >> 1] !== 0) found = 0;
    }
    while (found < first - 1) found = counts[2 * found] === 0 ? 2 * found : 2 * found + 1;
    return found - first;
  }

  /** Subtracts the minimum of two siblings from both, and adds it to their parent. */
  private level(left: number, parent: number): void {
    const { counts } = this;
    const one = counts[left] as number;
    const other = counts[left + 1] as number;
    const common = Math.min(one, other);
    if (common === 0) return;
    counts[left] = one - common;
    counts[left + 1] = other - common;
    counts[parent] = (counts[parent] as number) + common;
  }
}
