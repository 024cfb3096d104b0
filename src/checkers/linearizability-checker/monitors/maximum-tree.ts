/** A segment tree over an array of numbers, all zero at first. It finds the maximum of a range in O(log n). */
export class MaximumTree {
  private readonly width: number;
  private readonly maxima: Int32Array;

  constructor(length: number) {
    let width = 1;
    while (width < length) width *= 2;
    this.width = width;
    this.maxima = new Int32Array(2 * width);
  }

  set(index: number, value: number): void {
    const { maxima } = this;
    let node = this.width + index;
    maxima[node] = value;
    for (; node > 1; node >>= 1) {
      const one = maxima[node] as number;
      const other = maxima[node ^ 1] as number;
      const greater = Math.max(one, other);
      if (maxima[node >> 1] === greater) return;
      maxima[node >> 1] = greater;
    }
  }

  at(index: number): number {
    return this.maxima[this.width + index] as number;
  }

  /** The index of the greatest number from `from` up to, but not including, `to`; −1 if all are zero. */
  greatest(from: number, to: number): number {
    const { maxima, width } = this;
    let best = 0;
    let found = -1;
    for (let left = from + width, right = to + width; left < right; left >>= 1, right >>= 1) {
      if ((left & 1) === 1) {
        if ((maxima[left] as number) > best) {
          best = maxima[left] as number;
          found = left;
        }
        left++;
      }
      if ((right & 1) === 1) {
        right--;
        if ((maxima[right] as number) > best) {
          best = maxima[right] as number;
          found = right;
        }
      }
    }
    if (found < 0) return -1;
    while (found < width) found = maxima[2 * found] === best ? 2 * found : 2 * found + 1;
    return found - width;
  }
}
