import {
  afterFinalReads,
  defineWorkload,
  guarantee,
  type IsolationLevel,
  numberOption,
  type Operation,
  RotatingKeys,
  wholeNumber,
  z,
} from 'assay/plugin';

/**
 * For each isolation level, the order of reads along which a counter must never decrease. A level that is absent
 * promises none.
 */
const ORDERS: Readonly<Partial<Record<IsolationLevel, 'any' | 'session' | 'real-time'>>> = {
  'repeatable-read': 'any',
  'snapshot-isolation': 'any',
  serializable: 'any',
  'strong-session-serializable': 'session',
  'strict-serializable': 'real-time',
};

export default defineWorkload({
  name: 'monotonic',
  description:
    'Increments counters and reads groups of them in one transaction. No counter may decrease, and all clients must see them grow in the same order.',
  options: z.object({
    keys: numberOption(2, { min: 1 }).describe('number of counter groups in use at a time'),
    size: wholeNumber(3, { min: 1 }).describe('number of counters in each group'),
    uses: numberOption(200, { min: 1 }).describe(
      'number of operations on a group of counters before clients move to a new group',
    ),
    reads: numberOption(0.5, { min: 0, max: 1 }).describe('share of operations that are reads'),
  }),
  needs: ['increment', 'txn'],
  onlyTogether: true,
  create({ options, random, isolation = 'strict-serializable' }) {
    const groups = new RotatingKeys(random.fork('keys'), options.keys, options.uses);
    const counters = (group: string) => Array.from({ length: options.size }, (_, index) => `${group}/${index + 1}`);
    const read = (group: string): Operation => ({
      f: 'txn',
      value: random.shuffle(counters(group)).map((key) => ['r', key, null]),
    });
    return {
      next() {
        const group = groups.next();
        if (random.chance(options.reads)) return read(group);
        return { f: 'increment', key: random.pick(counters(group)), value: 1 };
      },
      renewKeys: () => groups.renew(),
      finalReads: () => groups.all().map(read),
      checkers() {
        const order = ORDERS[isolation];
        const sums =
          order === 'real-time'
            ? guarantee('bounded-counter', { transactions: 'steps' })
            : afterFinalReads(guarantee('final-reads', { transactions: 'steps' }));
        return order ? [guarantee('monotonic', { transactions: 'snapshots', order }), sums] : [sums];
      },
    };
  },
});
