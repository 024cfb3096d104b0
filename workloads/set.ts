import {
  afterFinalReads,
  defineWorkload,
  guarantee,
  linearizability,
  lostElements,
  mix,
  numberOption,
  RotatingKeys,
  z,
} from 'assay/plugin';

export default defineWorkload({
  name: 'set',
  description: 'Adds unique elements to sets and reads whole sets. No acknowledged element may be lost.',
  options: z.object({
    keys: numberOption(5, { min: 1 }).describe('number of sets in use at a time'),
    uses: numberOption(200, { min: 1 }).describe('number of operations on a set before clients move to a new set'),
    reads: numberOption(0.4, { min: 0, max: 1 }).describe('share of operations that are reads'),
  }),
  needs: ['add', 'read'],
  onlyTogether: true,
  create({ options, random, promise = 'linearizable' }) {
    const keys = new RotatingKeys(random.fork('keys'), options.keys, options.uses);
    let added = 0;
    return {
      next() {
        const key = keys.next();
        return mix(random, [
          [options.reads, () => ({ f: 'read', key })],
          [1 - options.reads, () => ({ f: 'add', key, value: ++added })],
        ]);
      },
      renewKeys: () => keys.renew(),
      readsOf: ({ key = '' }) => [{ f: 'read', key }],
      finalReads: () => keys.all().map((key) => ({ f: 'read', key })),
      checkers: () => [
        ...(promise === 'linearizable'
          ? [lostElements(), linearizability({ model: 'set' })]
          : [afterFinalReads(guarantee('set-full'))]),
      ],
    };
  },
});
