import {
  BoundaryValues,
  DeletedKeys,
  defineWorkload,
  LARGE_BYTES,
  LargeValues,
  linearizability,
  numberOption,
  RotatingKeys,
  survivingWrites,
  type Value,
  withLargeValues,
  z,
} from 'assay/plugin';

/** The default of an adapter's `mostValueBytes`. It exceeds buffers and length fields of 64 KiB. */
const USUAL_BYTES = 100_000;

export default defineWorkload({
  name: 'register',
  description: 'Reads and writes several registers, with compare-and-sets if the system offers them.',
  options: z.object({
    keys: numberOption(5, { min: 1 }).describe('number of registers in use at a time'),
    uses: numberOption(1000, { min: 1 }).describe(
      'number of operations on a register before clients move to a new register',
    ),
    reads: numberOption(0.5, { min: 0, max: 1 }).describe('share of operations that are reads'),
    cas: numberOption(0.4, { min: 0, max: 1 }).describe('share of updates that are compare-and-sets'),
    values: z
      .enum(['unique', 'few', 'boundary'])
      .default('unique')
      .meta({ undrawn: ['boundary'] })
      .describe(
        'which values clients write: unique (a new value each time), few (only five different values), or boundary (edge-case keys and values such as 0, "" and 2^53)',
      ),
    deletes: numberOption(0, { min: 0, max: 1 })
      .meta({ drawn: false })
      .describe('share of operations on further registers, which clients write, delete and read'),
    large: numberOption(0, { min: 0, max: 1 })
      .meta({ drawn: false })
      .describe('share of operations on three further registers, which hold large values'),
    bytes: z.coerce
      .number()
      .min(LARGE_BYTES.min)
      .max(LARGE_BYTES.max)
      .optional()
      .describe("size of the largest value; the default is the adapter's `mostValueBytes`"),
  }),
  needs: ['read', 'write'],
  uses: ['cas'],
  ifOffered: [
    { offer: 'delete', options: { deletes: '0.2' }, tests: 'whether deleted keys return' },
    {
      offer: 'large-values',
      options: { large: '0.08' },
      share: 0.3,
      tests: 'values that fill log segments and snapshot chunks',
      isUsedBy: ({ value }) => typeof value === 'string',
    },
  ],
  ignores: ({ large }, { offers }) => ({
    cas: !offers.includes('cas') && 'the system does not offer cas',
    deletes: !offers.includes('delete') && 'the system does not offer delete',
    large: !offers.includes('large-values') && 'the system does not offer large-values',
    bytes: large === 0 && '`large` is 0',
  }),
  create({ options, random, offers, mostValueBytes = USUAL_BYTES, promise = 'linearizable' }) {
    const cas = offers?.includes('cas') === false ? 0 : options.cas;
    const deletes = offers?.includes('delete') === false ? 0 : options.deletes;
    const large = offers?.includes('large-values') === false ? 0 : options.large;
    const keys = new RotatingKeys(random.fork('keys'), options.keys, options.uses);
    /** The last known value of each register. Compare-and-sets use it as their expected value, so that many succeed. */
    const seen = new Map<string, Value>();
    let written = 0;
    const deletedKeys = new DeletedKeys(random.fork('deletes'), () => ++written);
    const largeValues = new LargeValues(random.fork('large'), options.bytes ?? mostValueBytes);
    const boundaries = options.values === 'boundary' ? new BoundaryValues(random.fork('boundaries')) : undefined;
    const named = (key: string) => boundaries?.key(key) ?? key;
    const value = (key: string) =>
      options.values === 'few' ? random.int(1, 5) : (boundaries?.value(key) ?? ++written);
    return {
      next() {
        const special = largeValues.next(large) ?? deletedKeys.next(deletes);
        if (special) return special;
        const key = named(keys.next());
        if (random.chance(options.reads)) return { f: 'read', key };
        if (random.chance(cas)) return { f: 'cas', key, value: [seen.get(key) ?? null, value(key)] };
        return { f: 'write', key, value: value(key) };
      },
      learn({ f, key, value: asked }, outcome) {
        if (outcome.type !== 'ok' || key === undefined) return;
        const held = f === 'read' ? outcome.value : f === 'cas' && Array.isArray(asked) ? asked[1] : asked;
        seen.set(key, held ?? null);
      },
      renewKeys: () => keys.renew(),
      // Unique values are checked without a search.
      mostUnknown: options.values === 'few' ? { perKey: 16, of: ['write', 'cas'] } : undefined,
      readsOf: ({ key = '' }) => [{ f: 'read', key }],
      ...(large > 0 && { wrapClient: withLargeValues }),
      finalReads: () =>
        [...keys.all().map(named), ...deletedKeys.all(), ...largeValues.all()].map((key) => ({ f: 'read', key })),
      checkers() {
        const checker = linearizability({ model: 'cas-register', promise });
        return promise === 'linearizable' ? [checker] : [checker, survivingWrites()];
      },
    };
  },
});
