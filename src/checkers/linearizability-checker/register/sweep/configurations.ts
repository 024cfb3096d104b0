import type { MemoryBudget } from '../../budget/memory-budget.js';

/** Offsets of the fields within a configuration: the register's value, and the trail link of its last change. */
export const VALUE_OFFSET = 0;
export const TRAIL_OFFSET = 1;
/** The trail link of a configuration that has had no change yet. */
export const EMPTY_TRAIL = -1;
/**
 * Offset of the bitset of satisfied operations. It is followed by the bitset of used operations, the cost, and one use
 * count for each counted group of crashed updates (`CrashedKind`).
 */
export const SATISFIED_OFFSET = 2;

/**
 * The configurations of a sweep, packed into one array. Dominated configurations are dropped.
 *
 * A dominates B if both have the same value, A has satisfied every operation that B has, A has used only operations
 * that B has used too, and A's cost and use counts are no higher.
 */
export class Configurations {
  data: Int32Array;
  count = 0;
  readonly usedAt: number;
  readonly costAt: number;
  readonly countsAt: number;
  readonly stride: number;
  private results: Uint8Array;
  /** For each value: the configurations that were not removed. */
  private readonly byValue = new Map<number, Living>();

  /**
   * @param words number of 32-bit words with a bit for each running operation
   * @param counts number of kinds of crashed updates whose uses are counted
   */
  constructor(
    words: number,
    counts: number,
    private readonly memory: MemoryBudget,
  ) {
    this.usedAt = SATISFIED_OFFSET + words;
    this.costAt = this.usedAt + words;
    this.countsAt = this.costAt + 1;
    this.stride = this.countsAt + counts;
    this.data = memory.array(64 * this.stride);
    this.results = new Uint8Array(64);
  }

  release(): void {
    this.memory.release(this.data);
  }

  clear(): void {
    this.count = 0;
    for (const living of this.byValue.values()) living.count = 0;
  }

  trailOf(index: number): number {
    return this.data[index * this.stride + TRAIL_OFFSET] as number;
  }

  setTrail(index: number, link: number): void {
    this.data[index * this.stride + TRAIL_OFFSET] = link;
  }

  isDead(at: number): boolean {
    return (this.data[at + VALUE_OFFSET] as number) < 0;
  }

  costOf(at: number): number {
    return this.data[at + this.costAt] as number;
  }

  /** Adds an initial configuration: the register holds `value`, and has not changed yet. */
  addInitial(value: number): void {
    const initial = new Int32Array(this.stride);
    initial[VALUE_OFFSET] = value;
    initial[TRAIL_OFFSET] = EMPTY_TRAIL;
    this.append(initial, 0);
  }

  /** Appends a copy of a configuration of this set. It becomes a member only after {@link keepLast}. */
  copy(at: number): number {
    return this.append(this.data, at);
  }

  /** Appends a copy of a configuration of another set. It becomes a member only after {@link keepLast}. */
  add(from: Configurations, at: number): number {
    return this.append(from.data, at);
  }

  isResult(at: number): boolean {
    return this.results[at / this.stride] === 1;
  }

  /**
   * Keeps the last appended configuration unless another dominates it, and removes those that it dominates.
   *
   * `result` marks a configuration that satisfies the returning operation, and so may be kept after that return. A
   * configuration that dominates a marked one inherits the mark.
   */
  keepLast(result: boolean): boolean {
    const position = (this.count - 1) * this.stride;
    const { data, results, stride, usedAt } = this;
    const value = data[position + VALUE_OFFSET] as number;
    let living = this.byValue.get(value);
    if (living === undefined) {
      living = new Living();
      this.byValue.set(value, living);
    }
    const { indexes, satisfied, used } = living;
    const mySatisfied = data[position + SATISFIED_OFFSET] as number;
    const myUsed = data[position + usedAt] as number;
    let standsIn = result;
    let kept = 0;
    for (let index = 0; index < living.count; index++) {
      const other = indexes[index] as number;
      const itsSatisfied = satisfied[index] as number;
      const itsUsed = used[index] as number;
      // A quick pretest: the first word of each bitset nearly always decides.
      if (((mySatisfied & ~itsSatisfied) | (itsUsed & ~myUsed)) === 0 && this.dominates(other, position)) {
        // Drop the new configuration. The loop cannot have removed anything yet: whatever the new configuration
        // dominates, `other` dominates too, so it is already gone.
        this.count--;
        if (result) results[other / stride] = 1;
        return false;
      }
      if (((itsSatisfied & ~mySatisfied) | (myUsed & ~itsUsed)) === 0 && this.dominates(position, other)) {
        data[other + VALUE_OFFSET] = -1;
        if (results[other / stride] === 1) standsIn = true;
        continue;
      }
      if (kept < index) living.move(index, kept);
      kept++;
    }
    living.count = kept;
    living.add(position, mySatisfied, myUsed);
    results[this.count - 1] = standsIn ? 1 : 0;
    return true;
  }

  /** Frees the space of removed configurations. */
  sweepDead(): void {
    const { stride, data } = this;
    let kept = 0;
    for (let at = 0; at < this.count * stride; at += stride) {
      if (this.isDead(at)) continue;
      const to = kept++ * stride;
      if (to !== at) data.copyWithin(to, at, at + stride);
    }
    this.count = kept;
  }

  private append(from: Int32Array, at: number): number {
    const { stride } = this;
    const position = this.count * stride;
    if (position + stride > this.data.length) {
      const larger = this.memory.grown(this.data, this.data.length + stride);
      // When copying within this set, read from the grown array.
      if (from === this.data) from = larger;
      this.data = larger;
      const results = new Uint8Array(Math.ceil(larger.length / stride));
      results.set(this.results);
      this.results = results;
    }
    const { data } = this;
    for (let index = 0; index < stride; index++) data[position + index] = from[at + index] as number;
    this.count++;
    return position;
  }

  private dominates(left: number, right: number): boolean {
    const { data, usedAt, costAt, stride } = this;
    for (let word = SATISFIED_OFFSET; word < usedAt; word++) {
      if (((data[right + word] as number) & ~(data[left + word] as number)) !== 0) return false;
    }
    for (let word = usedAt; word < costAt; word++) {
      if (((data[left + word] as number) & ~(data[right + word] as number)) !== 0) return false;
    }
    for (let use = costAt; use < stride; use++) {
      if ((data[left + use] as number) > (data[right + use] as number)) return false;
    }
    return true;
  }
}

/**
 * The offsets of the live configurations with one value. The first word of each bitset is cached here, because it is
 * read most often.
 */
class Living {
  count = 0;
  indexes = new Int32Array(64);
  satisfied = new Int32Array(64);
  used = new Int32Array(64);

  add(index: number, satisfied: number, used: number): void {
    if (this.count === this.indexes.length) {
      this.indexes = doubled(this.indexes);
      this.satisfied = doubled(this.satisfied);
      this.used = doubled(this.used);
    }
    this.indexes[this.count] = index;
    this.satisfied[this.count] = satisfied;
    this.used[this.count++] = used;
  }

  move(from: number, to: number): void {
    this.indexes[to] = this.indexes[from] as number;
    this.satisfied[to] = this.satisfied[from] as number;
    this.used[to] = this.used[from] as number;
  }
}

function doubled(array: Int32Array): Int32Array<ArrayBuffer> {
  const larger = new Int32Array(2 * array.length);
  larger.set(array);
  return larger;
}
