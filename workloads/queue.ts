import { defineWorkload, drainedQueue, linearizability, numberOption, RotatingKeys, z } from 'assay/plugin';

export default defineWorkload({
  name: 'queue',
  description:
    'Enqueues and dequeues unique values, and empties the queues at the end. No acknowledged value may be lost.',
  options: z.object({
    keys: numberOption(5, { min: 1 }).describe('number of queues in use at a time'),
    uses: numberOption(200, { min: 1 }).describe('number of operations on a queue before clients move to a new queue'),
    order: z
      .enum(['fifo', 'any'])
      .default('fifo')
      .describe('fifo: first in, first out; any: values may come out in any order'),
  }),
  needs: ['enqueue', 'dequeue'],
  onlyTogether: true,
  create({ options, random, promise = 'linearizable' }) {
    const keys = new RotatingKeys(random.fork('keys'), options.keys, options.uses);
    /** An upper bound on the number of values left in each queue. */
    const held = new Map<string, number>();
    const change = (key: string, by: number) => held.set(key, (held.get(key) ?? 0) + by);
    let enqueued = 0;
    return {
      next() {
        const key = keys.next();
        if (random.chance(0.5)) return { f: 'dequeue', key };
        change(key, 1);
        return { f: 'enqueue', key, value: ++enqueued };
      },
      learn({ f, key = '' }, outcome) {
        if (f === 'enqueue' && outcome.type === 'fail') change(key, -1);
        if (f === 'dequeue' && outcome.type === 'ok' && (outcome.value ?? null) !== null) change(key, -1);
      },
      renewKeys: () => keys.renew(),
      // Dequeue once more than a queue can still hold values, so that the last dequeue must find it empty.
      finalReads: () =>
        keys.all().flatMap((key) => Array.from({ length: (held.get(key) ?? 0) + 1 }, () => ({ f: 'dequeue', key }))),
      checkers() {
        if (promise !== 'linearizable') return [drainedQueue()];
        if (options.order === 'fifo') return [linearizability({ model: 'fifo-queue' })];
        return [linearizability({ model: 'unordered-queue' }), drainedQueue()];
      },
    };
  },
});
