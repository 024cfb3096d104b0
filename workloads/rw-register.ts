import {
  afterFinalReads,
  defineWorkload,
  numberOption,
  RandomTransactions,
  survivingWrites,
  transactions,
  wholeNumber,
  z,
} from 'assay/plugin';

export default defineWorkload({
  name: 'rw-register',
  description: 'Transactions that read and write several registers. Every write has its own value.',
  options: z.object({
    keys: numberOption(10, { min: 1 }).describe('number of registers in use at a time'),
    uses: numberOption(200, { min: 1 }).describe(
      'number of reads and writes on a register before clients move to a new register',
    ),
    steps: wholeNumber(4, { min: 1 }).describe('maximum number of reads and writes in a transaction'),
    reads: numberOption(0.5, { min: 0, max: 1 }).describe('share of transaction steps that are reads'),
  }),
  needs: ['txn'],
  onlyTogether: true,
  create({ options, random, isolation = 'strict-serializable' }) {
    const generator = new RandomTransactions(random, { ...options, write: 'w' });
    const strict = isolation === 'strict-serializable';
    return {
      next: () => generator.next(),
      renewKeys: () => generator.renewKeys(),
      readsOf: (update) => generator.readsOf(update),
      finalReads: () => generator.finalReads(),
      checkers() {
        const isolated = transactions({
          model: 'rw-register',
          isolation,
          // Tell the checker what the isolation level promises for each key, so that it can infer the order of more
          // writes.
          linearizableKeys: strict,
          sequentialKeys: strict || isolation === 'strong-session-serializable',
        });
        return strict ? [isolated] : [isolated, afterFinalReads(survivingWrites())];
      },
    };
  },
});
