/**
 * Ranges up to this length are scanned index by index. In longer ones, only the used indexes are visited, because a log
 * that begins after a snapshot may skip billions.
 */
const NEAR = 1 << 16;
/** `splice` is avoided for arrays longer than this. They may be mostly holes, and `splice` would visit each hole. */
const DENSE = 1 << 22;

/** A sparse map from log index to value. Its lowest indexes can be forgotten, to free memory. */
export class LogIndexMap<Value> {
  private values: (Value | undefined)[] = [];
  /** The lowest index that is kept. */
  private first = 0;

  /** Undefined if nothing was set at `index`, or if it is forgotten. */
  get(index: number): Value | undefined {
    return this.values[index - this.first];
  }

  /** Does nothing if `index` is forgotten. */
  set(index: number, value: Value): void {
    if (index >= this.first) this.values[index - this.first] = value;
  }

  /** The values up to index `last`, in order. */
  upTo(last: number): Value[] {
    const end = last - this.first + 1;
    const values =
      end <= NEAR ? this.values.slice(0, Math.max(0, end)) : this.positions(0, end).map((at) => this.values[at]);
    return values.filter((value) => value !== undefined);
  }

  /** Forgets everything before `index`. */
  forget(index: number): void {
    if (index <= this.first) return;
    const dropped = index - this.first;
    this.first = index;
    if (dropped <= NEAR && this.values.length <= DENSE) {
      this.values.splice(0, dropped);
      return;
    }
    const kept: Value[] = [];
    for (const at of this.positions(dropped, Number.POSITIVE_INFINITY)) kept[at - dropped] = this.values[at] as Value;
    this.values = kept;
  }

  /** The used array positions from `from` (inclusive) to `to` (exclusive). */
  private positions(from: number, to: number): number[] {
    return Object.keys(this.values)
      .map(Number)
      .filter((at) => from <= at && at < to);
  }
}
