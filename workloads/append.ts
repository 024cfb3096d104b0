import {
  afterFinalReads,
  defineWorkload,
  guarantee,
  linearizability,
  mix,
  numberOption,
  RotatingKeys,
  z,
} from 'assay/plugin';

export default defineWorkload({
  name: 'append',
  description:
    'Appends unique values to lists and reads whole lists, so that each read shows the order of the earlier appends.',
  options: z.object({
    keys: numberOption(5, { min: 1 }).describe('number of lists in use at a time'),
    uses: numberOption(200, { min: 1 }).describe('number of operations on a list before clients move to a new list'),
    reads: numberOption(0.4, { min: 0, max: 1 }).describe('share of operations that are reads'),
  }),
  needs: ['read', 'append'],
  create({ options, random, promise = 'linearizable' }) {
    const keys = new RotatingKeys(random.fork('keys'), options.keys, options.uses);
    let appended = 0;
    return {
      next() {
        const key = keys.next();
        return mix(random, [
          [options.reads, () => ({ f: 'read', key })],
          [1 - options.reads, () => ({ f: 'append', key, value: ++appended })],
        ]);
      },
      renewKeys: () => keys.renew(),
      readsOf: ({ key = '' }) => [{ f: 'read', key }],
      finalReads: () => keys.all().map((key) => ({ f: 'read', key })),
      checkers() {
        if (promise === 'eventual') return [afterFinalReads(guarantee('set-full'))];
        const checker = linearizability({ model: 'append-list', promise });
        return promise === 'linearizable' ? [checker] : [checker, afterFinalReads(guarantee('set-full'))];
      },
    };
  },
});
