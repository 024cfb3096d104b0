/**
 * Encoded states in a form that can be sent to another {@link TransitionSystem}. They carry their values along, because
 * each system numbers the same values differently.
 */
export interface PortableStates {
  readonly nodes: readonly unknown[];
  readonly shareds: readonly unknown[];
  readonly messages: readonly unknown[];
  /** The states, one after another. Each value is given as its index in one of the lists above. */
  readonly data: Int32Array;
  readonly lengths: Int32Array;
}

/** Collects the values that exported states contain, each once. */
export class Places<Value> {
  readonly list: Value[] = [];
  /** Maps a value's number to its index in `list` plus 1, or to 0 if the list does not contain it. */
  private readonly indexes: Int32Array;

  constructor(private readonly values: { readonly count: number; value(number: number): Value }) {
    this.indexes = new Int32Array(values.count);
  }

  /** Returns the index in `list` of the value that has this number. Adds the value if the list does not contain it. */
  of(number: number): number {
    const index = (this.indexes[number] as number) - 1;
    if (index >= 0) return index;
    this.indexes[number] = this.list.push(this.values.value(number));
    return this.list.length - 1;
  }
}
