/**
 * Keeps the items of a stream that have the smallest distances, in bounded memory. On a tie, the earlier item stays.
 */
export class NearestItems<Item> {
  private readonly kept: { readonly distance: number; readonly item: Item }[] = [];

  constructor(private readonly capacity: number) {}

  add(distance: number, item: Item): void {
    this.kept.push({ distance, item });
    if (this.kept.length > 2 * this.capacity) this.trim();
  }

  /** The nearest first. */
  items(): Item[] {
    this.trim();
    return this.kept.map(({ item }) => item);
  }

  private trim(): void {
    this.kept.sort((left, right) => left.distance - right.distance).splice(this.capacity);
  }
}
