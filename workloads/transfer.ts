import {
  defineWorkload,
  guarantee,
  ledgers,
  linearizability,
  numberOption,
  RotatingKeys,
  wholeNumber,
  z,
} from 'assay/plugin';

export default defineWorkload({
  name: 'transfer',
  description:
    'Transfers money between the accounts of a ledger and reads whole ledgers. The total must stay the same, and no account may be overdrawn.',
  options: z.object({
    accounts: wholeNumber(5, { min: 2 }).describe('number of accounts in each ledger'),
    balance: wholeNumber(100, { min: 0 }).describe('initial balance of each account'),
    amount: wholeNumber(50, { min: 1 }).describe('maximum amount of money that one transfer moves'),
    keys: numberOption(5, { min: 1 }).describe('number of ledgers in use at a time'),
    uses: numberOption(200, { min: 1 }).describe(
      'number of operations on a ledger before clients move to a new ledger',
    ),
    reads: numberOption(0.3, { min: 0, max: 1 }).describe('share of operations that are reads'),
  }),
  needs: ['open', 'read', 'transfer'],
  create({ options, random, promise = 'linearizable' }) {
    const keys = new RotatingKeys(random.fork('keys'), options.keys, options.uses);
    const accounts = Array.from({ length: options.accounts }, (_, index) => `a${index + 1}`);
    const balances = Object.fromEntries(accounts.map((account) => [account, options.balance]));
    /** Ledgers whose opening was acknowledged. */
    const open = new Set<string>();
    return {
      next() {
        const key = keys.next();
        if (!open.has(key)) return { f: 'open', key, value: balances };
        if (random.chance(options.reads)) return { f: 'read', key };
        const [from = '', to = ''] = random.shuffle(accounts);
        return { f: 'transfer', key, value: { from, to, amount: random.int(1, options.amount) } };
      },
      learn({ f, key = '' }, { type }) {
        if (f === 'open' && type === 'ok') open.add(key);
      },
      renewKeys: () => keys.renew(),
      mostUnknown: promise === 'linearizable' ? { perKey: 8, of: ['transfer'] } : undefined,
      readsOf: ({ key = '' }) => [{ f: 'read', key }],
      finalReads: () => keys.all().map((key) => ({ f: 'read', key })),
      checkers() {
        if (promise !== 'linearizable') return [guarantee('bank-totals')];
        return [ledgers(), linearizability({ model: 'bank' })];
      },
    };
  },
});
