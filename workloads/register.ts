import {
  BoundaryValues,
  defineWorkload,
  linearizability,
  numberOption,
  RotatingKeys,
  survivingWrites,
  type Value,
  z,
} from 'assay/plugin';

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
  }),
  needs: ['read', 'write'],
  uses: ['cas'],
  ignores: (_, { offers }) => ({ cas: !offers.includes('cas') && 'the system does not offer cas' }),
  create({ options, random, offers, promise = 'linearizable' }) {
    const cas = offers?.includes('cas') === false ? 0 : options.cas;
    const keys = new RotatingKeys(random.fork('keys'), options.keys, options.uses);
    /** The last known value of each register. Compare-and-sets use it as their expected value, so that many succeed. */
    const seen = new Map<string, Value>();
    let written = 0;
    const boundaries = options.values === 'boundary' ? new BoundaryValues(random.fork('boundaries')) : undefined;
    const named = (key: string) => boundaries?.key(key) ?? key;
    const value = (key: string) =>
      options.values === 'few' ? random.int(1, 5) : (boundaries?.value(key) ?? ++written);
    return {
      next() {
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
      readsOf: ({ key = '' }) => [{ f: 'read', key }],
      finalReads: () => keys.all().map((key) => ({ f: 'read', key: named(key) })),
      checkers() {
        const checker = linearizability({ model: 'cas-register', promise });
        return promise === 'linearizable' ? [checker] : [checker, survivingWrites()];
      },
    };
  },
});
