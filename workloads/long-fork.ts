import {
  afterFinalReads,
  defineWorkload,
  flag,
  guarantee,
  type IsolationLevel,
  numberOption,
  type Operation,
  RotatingKeys,
  survivingWrites,
  transactions,
  wholeNumber,
  z,
} from 'assay/plugin';

const FORKS_ALLOWED: readonly IsolationLevel[] = ['read-uncommitted', 'read-committed'];

/** While a burst's writes are still pending, its group stays in use for up to this many times the option `uses`. */
const PATIENCE = 10;

export default defineWorkload({
  name: 'long-fork',
  description:
    'Writes each register once and reads groups of them in one transaction. All clients must agree on which write came first.',
  options: z.object({
    keys: numberOption(2, { min: 1 }).describe('number of register groups in use at a time'),
    size: wholeNumber(3, { min: 2 }).describe('number of registers in each group'),
    uses: numberOption(12, { min: 1 }).describe(
      'number of transactions on a group of registers before clients move to a new group',
    ),
    bursts: flag(false).describe(
      'write all registers of one group at once, and keep reading the group until these writes have ended',
    ),
  }),
  needs: ['txn'],
  onlyTogether: true,
  atHighestRate: { bursts: 'true', size: '4' },
  ignores: ({ bursts }) => ({ keys: bursts && 'with bursts=true, clients use only one register group at a time' }),
  create({ options, random, isolation = 'strict-serializable' }) {
    const { bursts, keys, uses } = options;
    const groups = new RotatingKeys(random.fork('keys'), bursts ? 1 : keys, bursts ? 1 : uses);
    /** The registers of each group that no transaction has written yet. */
    const unwritten = new Map<string, string[]>();
    const registers = (group: string) => Array.from({ length: options.size }, (_, index) => `${group}/${index + 1}`);
    const read = (group: string): Operation => ({
      f: 'txn',
      value: random.shuffle(registers(group)).map((key) => ['r', key, null]),
    });
    /** The current burst: its group, and the registers whose writes have not completed. */
    let burst: { readonly group: string; readonly open: Set<unknown>; uses: number } | undefined;
    const groupOfBurst = (): string => {
      if (!burst || burst.uses >= (burst.open.size > 0 ? PATIENCE * uses : uses)) {
        const group = groups.next();
        burst = { group, open: new Set(registers(group)), uses: 0 };
      }
      burst.uses++;
      return burst.group;
    };
    return {
      next() {
        const group = bursts ? groupOfBurst() : groups.next();
        const left = unwritten.get(group) ?? registers(group);
        unwritten.set(group, left);
        // Until all of a group's registers are written, make half of its transactions writes (in a burst, all), so that
        // the writes run concurrently.
        const key = bursts || random.chance(0.5) ? left.pop() : undefined;
        return key === undefined ? read(group) : { f: 'txn', value: [['w', key, 1]] };
      },
      learn({ value }) {
        const [[f, key] = []] = value as unknown[][];
        if (f === 'w') burst?.open.delete(key);
      },
      renewKeys: () => groups.renew(),
      finalReads: () => groups.all().map(read),
      checkers() {
        const isolated = transactions({ model: 'rw-register', isolation });
        const forks = FORKS_ALLOWED.includes(isolation) ? [] : [guarantee('long-fork')];
        const survivors = isolation === 'strict-serializable' ? [] : [afterFinalReads(survivingWrites())];
        return [...forks, isolated, ...survivors];
      },
    };
  },
});
