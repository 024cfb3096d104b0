/** A heap of operations with the earliest return on top. */
export class EarliestReturnHeap {
  private readonly heap: number[] = [];

  constructor(private readonly returnRank: Int32Array) {}

  first(): number | undefined {
    return this.heap[0];
  }

  push(op: number): void {
    const { heap } = this;
    let index = heap.length;
    heap.push(op);
    while (index > 0) {
      const parent = (index - 1) >> 1;
      if (this.at(parent) <= this.at(index)) return;
      this.swap(index, parent);
      index = parent;
    }
  }

  pop(): void {
    const { heap } = this;
    const last = heap.pop();
    if (last === undefined || heap.length === 0) return;
    heap[0] = last;
    for (let index = 0; ; ) {
      let least = index;
      if (this.at(2 * index + 1) < this.at(least)) least = 2 * index + 1;
      if (this.at(2 * index + 2) < this.at(least)) least = 2 * index + 2;
      if (least === index) return;
      this.swap(index, least);
      index = least;
    }
  }

  private at(index: number): number {
    return index < this.heap.length
      ? (this.returnRank[this.heap[index] as number] as number)
      : Number.POSITIVE_INFINITY;
  }

  private swap(left: number, right: number): void {
    const op = this.heap[left] as number;
    this.heap[left] = this.heap[right] as number;
    this.heap[right] = op;
  }
}
