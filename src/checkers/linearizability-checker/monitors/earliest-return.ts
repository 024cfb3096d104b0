/** A heap of operations with the earliest return on top. */
export class EarliestReturn {
  private readonly heap: number[] = [];

  constructor(private readonly returnRank: Int32Array) {}

  first(): number | undefined {
    return this.heap[0];
  }

  push(op: number): void {
    const { heap } = this;
    let place = heap.length;
    heap.push(op);
    while (place > 0) {
      const parent = (place - 1) >> 1;
      if (this.at(parent) <= this.at(place)) return;
      this.swap(place, parent);
      place = parent;
    }
  }

  pop(): void {
    const { heap } = this;
    const last = heap.pop();
    if (last === undefined || heap.length === 0) return;
    heap[0] = last;
    for (let place = 0; ; ) {
      let least = place;
      if (this.at(2 * place + 1) < this.at(least)) least = 2 * place + 1;
      if (this.at(2 * place + 2) < this.at(least)) least = 2 * place + 2;
      if (least === place) return;
      this.swap(place, least);
      place = least;
    }
  }

  private at(place: number): number {
    return place < this.heap.length
      ? (this.returnRank[this.heap[place] as number] as number)
      : Number.POSITIVE_INFINITY;
  }

  private swap(left: number, right: number): void {
    const op = this.heap[left] as number;
    this.heap[left] = this.heap[right] as number;
    this.heap[right] = op;
  }
}
