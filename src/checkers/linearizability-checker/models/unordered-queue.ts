import type { Model } from '../model.js';
import { unorderedQueueMonitor } from '../monitors/unordered-queue.js';
import { describeQueue } from './fifo-queue.js';
import { NumberSet } from './number-set.js';
import type { QueueInput, QueueOutput, Scalar } from './operations.js';

/**
 * One queue for each key, empty at first, that returns each value once, in any order.
 *
 * A dequeue that returns nothing is always legal. It does not prove that the queue is empty: a value may be in flight
 * to a client that has crashed, and be redelivered later.
 */
export function unorderedQueue(): Model<NumberSet, QueueInput, QueueOutput> {
  // Each copy of a value gets its own number, in the order of first use, which keeps states small. A state with n
  // copies of a value holds that value's n lowest numbers.
  const copies = new Map<Scalar, number[]>();
  let numbered = 0;
  const heldOf = (state: NumberSet, value: Scalar) => {
    const numbers = copies.get(value) ?? [];
    let low = 0;
    for (let high = numbers.length; low < high; ) {
      const middle = (low + high) >> 1;
      if (state.has(numbers[middle] as number)) low = middle + 1;
      else high = middle;
    }
    return { numbers, held: low };
  };
  return {
    name: 'unordered-queue',
    init: NumberSet.NONE,
    step(state, input, output) {
      if (input.f === 'dequeue' && (output ?? null) === null) return state;
      const value = input.f === 'enqueue' ? input.value : (output as Scalar);
      const { numbers, held } = heldOf(state, value);
      if (input.f === 'dequeue') return held === 0 ? undefined : state.without(numbers[held - 1] as number);
      if (held === numbers.length) copies.set(value, [...numbers, numbered++]);
      return state.with(copies.get(value)?.[held] as number);
    },
    hash: (state) => state.hash,
    equals: (left, right) => left.equals(right),
    partition: (input) => input.key ?? '',
    readOnly: (input, output) => input.f === 'dequeue' && (output ?? null) === null,
    describe: describeQueue,
    describeState: (state) =>
      JSON.stringify(
        [...copies].flatMap(([value, each]) => each.filter((number) => state.has(number)).map(() => value)),
      ),
    monitor: unorderedQueueMonitor,
  };
}
