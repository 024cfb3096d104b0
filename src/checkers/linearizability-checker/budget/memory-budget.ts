import { defaultSearchBytes } from './host-memory.js';
import { OutOfBudget } from './out-of-budget.js';

/**
 * The memory limit for all searches of a check together. Nothing is measured: each search reports what it allocates.
 */
export class MemoryBudget {
  private held = 0;

  /** @param whole the parent budget. Every reservation here also counts against it. */
  constructor(
    private limitBytes = defaultSearchBytes(),
    private readonly whole?: MemoryBudget,
  ) {}

  /** @throws OutOfBudget */
  reserve(bytes: number): void {
    if (bytes > this.free) throw new OutOfBudget('memory');
    this.take(bytes);
  }

  /** @throws OutOfBudget */
  array(length: number): Int32Array<ArrayBuffer> {
    this.reserve(4 * length);
    return new Int32Array(length);
  }

  /**
   * Returns a longer copy of an array: twice as long if the limit allows it, otherwise as long as possible. Both arrays
   * exist for a moment, and both are counted.
   *
   * @throws OutOfBudget
   */
  grown(array: Int32Array, needed: number): Int32Array<ArrayBuffer> {
    const affordable = Math.floor(this.free / 4);
    const length = Math.min(Math.max(2 * array.length, needed), affordable);
    if (length < needed) throw new OutOfBudget('memory');
    const larger = new Int32Array(length);
    larger.set(array);
    this.take(4 * (length - array.length));
    return larger;
  }

  /** Releases an array. */
  release(array: Int32Array): void {
    this.take(-array.byteLength);
  }

  /** Releases everything. */
  releaseAll(): void {
    this.take(-this.held);
  }

  /** Lowers the limit. */
  giveAway(bytes: number): void {
    this.limitBytes -= bytes;
  }

  /** Whether nothing is reserved. If so, waiting for other searches would free no memory. */
  get unused(): boolean {
    return this.held === 0 && (this.whole?.unused ?? true);
  }

  private get free(): number {
    return Math.min(this.limitBytes - this.held, this.whole?.free ?? Number.POSITIVE_INFINITY);
  }

  private take(bytes: number): void {
    this.held += bytes;
    this.whole?.take(bytes);
  }
}
