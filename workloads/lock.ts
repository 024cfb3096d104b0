import {
  defineWorkload,
  durationMs,
  ENDED_LEASES,
  EndedLeases,
  endedLeases,
  leasedLocks,
  numberOption,
  type Operation,
  z,
} from 'assay/plugin';

/** A lock that some client holds. */
interface Holding {
  readonly lock: string;
  readonly lease: string;
  /** Whether the client has already stalled while holding the lock, as the option `hold` asks. */
  hasStood: boolean;
}

const leaseSchema = z.object({ lease: z.string() });

export default defineWorkload({
  name: 'lock',
  description:
    "Acquires, keeps and releases locks that belong to leases. While the holder's lease is valid, no other client may acquire the lock.",
  options: z.object({
    locks: numberOption(5, { min: 1 }).describe('number of locks that clients compete for'),
    ttl: durationMs(2000)
      .meta({ lifeOf: 'lease' })
      .describe("how long a lock's lease lasts if the holder does not renew it"),
    tries: numberOption(0.2, { min: 0.01, max: 0.99 }).describe('share of operations that try to acquire a lock'),
    renewals: numberOption(50, { min: 1 }).describe(
      'mean number of times that a holder renews its lock before it releases the lock or crashes',
    ),
    hold: durationMs(0).describe(
      'how long each holder keeps using its lock without renewing it; a value above `ttl` lets two clients hold the same lock, even with a correct server',
    ),
    ended: numberOption(0, { min: 0, max: 0.9 })
      .meta({ drawn: false })
      .describe('share of operations on further leases, which clients give up and then use again'),
  }),
  needs: ['acquire', 'renew', 'release'],
  uses: ['hold'],
  onlyTogether: true,
  ifOffered: [ENDED_LEASES],
  ignores: ({ hold }, { offers }) => ({
    ended: !offers.includes(ENDED_LEASES.offer) && 'the system does not offer ended-leases',
    renewals: hold > 0 && 'clients do not renew locks when `hold` is set',
  }),
  create({ options, random, offers }) {
    const ended = offers?.includes(ENDED_LEASES.offer) === false ? 0 : options.ended;
    const locks = Array.from({ length: Math.ceil(options.locks) }, (_, index) => `lock${index + 1}`);
    /** The locks that clients hold, as a queue: the holder that acted last is at the end. */
    const held: Holding[] = [];
    const acquire = (key = random.pick(locks)): Operation => ({ f: 'acquire', key, value: { ttlMs: options.ttl } });
    const givenUp = new EndedLeases(random.fork('ended'), () => acquire('lock0'), 'release');
    return {
      next() {
        const careless = givenUp.next(ended);
        if (careless) return careless;
        const holding = random.chance(options.tries) ? undefined : held.shift();
        if (holding === undefined) return acquire();
        const { lock: key, lease } = holding;
        const value = { lease };
        if (options.hold > 0 && !holding.hasStood) {
          // Do not requeue the holding here: `learn` does that once the client's stall is over.
          return { f: 'hold', key, value: { ...value, forMs: options.hold } };
        }
        if (options.hold === 0 && !random.chance(1 / options.renewals)) {
          held.push(holding);
          return { f: 'renew', key, value };
        }
        // Sometimes skip the release, like a holder that crashes.
        return options.hold > 0 || random.chance(0.5) ? { f: 'release', key, value } : acquire();
      },
      learn(operation, outcome) {
        if (givenUp.learn(operation, outcome)) return;
        const { f, key: lock = '', value } = operation;
        if (f === 'hold') held.push({ lock, lease: leaseSchema.parse(value).lease, hasStood: true });
        if (f !== 'acquire' || outcome.type !== 'ok') return;
        held.push({ lock, lease: leaseSchema.parse(outcome.value).lease, hasStood: false });
      },
      finalReads: () => [],
      checkers: () => [leasedLocks(), ...(ended > 0 ? [endedLeases()] : [])],
    };
  },
});
