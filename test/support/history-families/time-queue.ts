/**
 * A binary heap of integers with the earliest time first. The order of equal times depends only on the sequence of
 * pushes and pops.
 */
export class TimeQueue {
  private readonly times: number[] = [];
  private readonly items: number[] = [];

  get size(): number {
    return this.times.length;
  }

  /** The earliest time; infinity if the queue is empty. */
  get nextTime(): number {
    return this.times[0] ?? Number.POSITIVE_INFINITY;
  }

  push(time: number, item: number): void {
    const { times, items } = this;
    let index = times.length;
    times.push(time);
    items.push(item);
    while (index > 0) {
      const parent = (index - 1) >> 1;
      if ((times[parent] as number) <= time) break;
      times[index] = times[parent] as number;
      items[index] = items[parent] as number;
      index = parent;
    }
    times[index] = time;
    items[index] = item;
  }

  /** The item with the earliest time. The queue must not be empty. */
  pop(): number {
    const { times, items } = this;
    const first = items[0] as number;
    const time = times.pop() as number;
    const item = items.pop() as number;
    const size = times.length;
    if (size === 0) return first;
    let index = 0;
    for (let child = 1; child < size; child = 2 * index + 1) {
      if (child + 1 < size && (times[child + 1] as number) < (times[child] as number)) child++;
      if ((times[child] as number) >= time) break;
      times[index] = times[child] as number;
      items[index] = items[child] as number;
      index = child;
    }
    times[index] = time;
    items[index] = item;
    return first;
  }
}
