/** A set of log indexes: a complete prefix up to {@link to}, and individual indexes after it. */
export class IndexSet {
  private readonly single = new Set<number>();

  constructor(private end = 0) {}

  /** The set contains every index up to this one, but not the next. */
  get to(): number {
    return this.end;
  }

  has(index: number): boolean {
    return index <= this.end || this.single.has(index);
  }

  add(index: number): void {
    if (index > this.end) this.single.add(index);
    this.extend();
  }

  /** Adds all indexes up to `to`. */
  addAllTo(to: number): void {
    if (to <= this.end) return;
    this.end = to;
    for (const index of this.single) if (index <= to) this.single.delete(index);
    this.extend();
  }

  /** The indexes after the first gap, in insertion order. */
  get beyond(): readonly number[] {
    return this.single.size === 0 ? NONE : [...this.single];
  }

  private extend(): void {
    while (this.single.delete(this.end + 1)) this.end++;
  }
}

const NONE: readonly number[] = [];
