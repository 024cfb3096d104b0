/** A first-in-first-out queue with constant-time operations. */
export class Queue<Item> {
  private list: Item[] = [];
  private head = 0;

  get first(): Item | undefined {
    return this.list[this.head];
  }

  push(item: Item): void {
    this.list.push(item);
  }

  shift(): void {
    this.head++;
    if (this.head < 1024 || 2 * this.head < this.list.length) return;
    this.list = this.list.slice(this.head);
    this.head = 0;
  }

  items(): Item[] {
    return this.list.slice(this.head);
  }
}
