import {
  afterFinalReads,
  defineWorkload,
  guarantee,
  numberOption,
  RandomTransactions,
  transactions,
  wholeNumber,
  z,
} from 'assay/plugin';

export default defineWorkload({
  name: 'list-append',
  description:
    'Transactions that append unique values to lists and read lists. A read shows the order of all earlier appends, which reveals the order of the transactions.',
  options: z.object({
    keys: numberOption(10, { min: 1 }).describe('number of lists in use at a time'),
    uses: numberOption(200, { min: 1 }).describe(
      'number of reads and appends on a list before clients move to a new list',
    ),
    steps: wholeNumber(4, { min: 1 }).describe('maximum number of reads and writes in a transaction'),
    reads: numberOption(0.5, { min: 0, max: 1 }).describe('share of transaction steps that are reads'),
  }),
  needs: ['txn'],
  onlyTogether: true,
  create({ options, random, isolation = 'strict-serializable' }) {
    const generator = new RandomTransactions(random, { ...options, write: 'append' });
    return {
      next: () => generator.next(),
      renewKeys: () => generator.renewKeys(),
      readsOf: (update) => generator.readsOf(update),
      finalReads: () => generator.finalReads(),
      checkers() {
        const isolated = transactions({ model: 'list-append', isolation });
        // Below strict serializability, add a check for lost appends. Weaker levels allow stale reads, so the first
        // check would accept a history that loses an acknowledged append.
        if (isolation === 'strict-serializable') return [isolated];
        return [isolated, afterFinalReads(guarantee('set-full', { transactions: 'steps' }))];
      },
    };
  },
});
