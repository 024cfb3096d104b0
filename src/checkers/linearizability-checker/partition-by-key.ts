import { DEADLINE_CHECK_MASK, type Deadline } from './budget/deadline.js';
import type { Model, Operation } from './model.js';

/** Like {@link DEADLINE_CHECK_MASK}, but checks the time twice as often, because the model's `partition` may be slow. */
const SMALL = DEADLINE_CHECK_MASK >> 1;

/**
 * Operations per slice. A power of two, and small: V8 compiles a function a second time if one call of it runs long.
 */
const SLICE = 128;

interface Partitioned {
  /** The keys in the order of their first appearance, each with the indices of its operations. */
  readonly keys: readonly (readonly [key: string, members: Int32Array])[];
  /** False if time ran out. `keys` then has only the operations that were read until then. */
  readonly complete: boolean;
}

export function partitioned<State, Input, Output>(
  model: Model<State, Input, Output>,
  operations: readonly Operation<Input, Output>[],
  deadline: Deadline,
): Partitioned {
  const numbers = new Map<string, number>();
  const sizes: number[] = [];
  const keyOf = new Int32Array(operations.length);
  const isRead = inSlices(operations.length, SMALL, deadline, (from, to) => {
    /** The previous operation's key and its number. Most histories have long runs of the same key. */
    let last = '';
    let lastNumber = numbers.get(last);
    for (let index = from; index < to; index++) {
      const key = model.partition?.((operations[index] as Operation<Input, Output>).input) ?? '';
      let number = key === last ? lastNumber : numbers.get(key);
      if (number === undefined) {
        number = sizes.push(0) - 1;
        numbers.set(key, number);
      }
      last = key;
      lastNumber = number;
      keyOf[index] = number;
      (sizes[number] as number)++;
    }
  });
  if (model.partition === undefined && numbers.size === 0) numbers.set('', sizes.push(0) - 1);
  const members = sizes.map((size) => new Int32Array(size));
  const filled = new Int32Array(sizes.length);
  const complete =
    isRead &&
    inSlices(operations.length, DEADLINE_CHECK_MASK, deadline, (from, to) => {
      for (let index = from; index < to; index++) {
        const number = keyOf[index] as number;
        (members[number] as Int32Array)[(filled[number] as number)++] = index;
      }
    });
  return { keys: [...numbers].map(([key, number]) => [key, members[number] as Int32Array]), complete };
}

/**
 * Calls `work` for consecutive slices of `length` items. Returns false if time ran out.
 *
 * Passing each loop as a small callback is faster in a fresh process. V8 would recompile one big function once for each
 * of its loops, which takes longer than running them.
 */
function inSlices(length: number, look: number, deadline: Deadline, work: (from: number, to: number) => void): boolean {
  for (let from = 0; from < length; from += SLICE) {
    if (from > 0 && (from & look) === 0 && deadline.passed()) return false;
    work(from, Math.min(length, from + SLICE));
  }
  return true;
}
