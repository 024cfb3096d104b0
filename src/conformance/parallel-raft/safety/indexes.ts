/**
 * A set of log indexes. It is deliberately not shared with the implementation, because the checker could not see a bug
 * in shared code.
 */
export class LogIndexSet {
  /** The members after the first gap, in the order in which they were added. */
  readonly beyond = new Set<number>();

  /** @param to the set contains every index up to `to`, but not `to + 1` */
  constructor(public to = 0) {}

  has(index: number): boolean {
    return index <= this.to || this.beyond.has(index);
  }

  add(index: number): void {
    if (!this.has(index)) this.beyond.add(index);
    while (this.beyond.delete(this.to + 1)) this.to++;
  }

  addAllTo(last: number): void {
    if (last <= this.to) return;
    for (const index of this.beyond) if (index <= last) this.beyond.delete(index);
    this.to = last - 1;
    this.add(last);
  }
}
