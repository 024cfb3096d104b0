import type { Operation, QueueInput, QueueOutput } from '../../../../src/checkers/linearizability-checker/index.js';

/**
 * Enqueues the values 0, 1 and 2 in turn, all concurrently. Then it dequeues one value after another, and the last
 * dequeue returns one 0 too many. The search tries every order of the values, which takes a moment for 11 enqueues and
 * hours for 24. No monitor can decide this, because values repeat.
 *
 * @param enqueues must not be 1 modulo 3, because the last value would then be a 0
 */
export function hardQueue(key: string, enqueues: number): Operation<QueueInput, QueueOutput>[] {
  const numbers = Array.from({ length: enqueues }, (_, index) => index);
  return [
    ...numbers.map((index) => ({
      input: { f: 'enqueue', key, value: index % 3 } as const,
      output: null,
      call: index,
      return: 1000 + index,
    })),
    ...numbers.map((index) => ({
      input: { f: 'dequeue', key } as const,
      output: index === enqueues - 1 ? 0 : index % 3,
      call: 2000 + 2 * index,
      return: 2001 + 2 * index,
    })),
  ];
}
