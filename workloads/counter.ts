import {
  afterFinalReads,
  defineWorkload,
  guarantee,
  linearizability,
  mix,
  numberOption,
  RotatingKeys,
  wholeNumber,
  z,
} from 'assay/plugin';

export default defineWorkload({
  name: 'counter',
  description: 'Increments counters and reads them. No acknowledged increment may be lost or happen twice.',
  options: z.object({
    keys: numberOption(5, { min: 1 }).describe('number of counters in use at a time'),
    uses: numberOption(200, { min: 1 }).describe(
      'number of operations on a counter before clients move to a new counter',
    ),
    reads: numberOption(0.5, { min: 0, max: 1 }).describe('share of operations that are reads'),
    most: wholeNumber(1, { min: 1 }).describe('maximum amount that one increment adds'),
  }),
  needs: ['increment', 'read'],
  onlyTogether: true,
  create({ options, random, promise = 'linearizable' }) {
    const keys = new RotatingKeys(random.fork('keys'), options.keys, options.uses);
    return {
      next() {
        const key = keys.next();
        return mix(random, [
          [options.reads, () => ({ f: 'read', key })],
          [1 - options.reads, () => ({ f: 'increment', key, value: random.int(1, options.most) })],
        ]);
      },
      renewKeys: () => keys.renew(),
      // Equal increments are checked without a search.
      mostUnknown: promise === 'linearizable' && options.most > 1 ? { perKey: 8, of: ['increment'] } : undefined,
      readsOf: ({ key = '' }) => [{ f: 'read', key }],
      finalReads: () => keys.all().map((key) => ({ f: 'read', key })),
      checkers() {
        if (promise === 'linearizable') return [linearizability({ model: 'counter' })];
        const nothingLost = afterFinalReads(guarantee('final-reads'));
        return promise === 'eventual' ? [nothingLost] : [nothingLost, guarantee('monotonic')];
      },
    };
  },
});
