import {
  defineWorkload,
  durationMs,
  ENDED_LEASES,
  EndedLeases,
  endedLeases,
  goneAfterMs,
  mix,
  numberOption,
  type Operation,
  registrations,
  z,
} from 'assay/plugin';

/** An instance that its client keeps alive. */
interface Instance {
  readonly service: string;
  readonly instance: string;
  readonly lease: string;
}

const leaseSchema = z.object({ lease: z.string(), ttlMs: z.number() });
const instanceSchema = z.object({ instance: z.string() });

export default defineWorkload({
  name: 'registry',
  description:
    'Registers service instances with leases, keeps them alive and discovers them. An instance must be found while its lease is valid, and must disappear soon after the lease expires.',
  options: z.object({
    services: numberOption(2, { min: 1 }).describe('number of services that instances register for'),
    instances: numberOption(5, { min: 1 }).describe('number of live instances per service'),
    ttl: durationMs(2000).meta({ lifeOf: 'lease' }).describe("how long an instance's lease lasts if it is not renewed"),
    discoveries: numberOption(0.5, { min: 0, max: 1 }).describe(
      'share of operations that look up the instances of a service',
    ),
    renewals: numberOption(40, { min: 1 }).describe(
      'mean number of times that an instance renews its lease before it unregisters or crashes',
    ),
    ended: numberOption(0, { min: 0, max: 0.9 })
      .meta({ drawn: false })
      .describe('share of operations on further leases, which clients give up and then use again'),
  }),
  needs: ['register', 'renew', 'unregister', 'discover'],
  onlyTogether: true,
  ifOffered: [ENDED_LEASES],
  ignores: (_, { offers }) => ({
    ended: !offers.includes(ENDED_LEASES.offer) && 'the system does not offer ended-leases',
  }),
  create({ options, random, offers }) {
    const ended = offers?.includes(ENDED_LEASES.offer) === false ? 0 : options.ended;
    const services = Array.from({ length: Math.ceil(options.services) }, (_, index) => `service${index + 1}`);
    /** The instances that are kept alive, as a queue: the one renewed last is at the end. */
    const alive: Instance[] = [];
    /** For each service: the number of pending registrations, plus the instances whose lease is kept alive. */
    const used = new Map(services.map((service) => [service, 0]));
    const use = (service: string, by: number) => used.set(service, (used.get(service) ?? 0) + by);
    let registered = 0;
    let ttlMs = options.ttl;
    const newInstance = (key: string): Operation => ({
      f: 'register',
      key,
      value: { instance: `i${++registered}`, ttlMs: options.ttl },
    });
    const givenUp = new EndedLeases(random.fork('ended'), () => newInstance(random.pick(services)), 'unregister');
    return {
      next() {
        const careless = givenUp.next(ended);
        if (careless) return careless;
        const service = random.pick(services);
        const register = () => {
          use(service, 1);
          return newInstance(service);
        };
        const keepAlive = () => {
          const oldest = alive.shift();
          if (oldest === undefined) return { f: 'discover', key: service };
          const { service: key, instance, lease } = oldest;
          if (!random.chance(1 / options.renewals)) {
            alive.push(oldest);
            return { f: 'renew', key, value: { instance, lease } };
          }
          use(key, -1);
          // Half of the instances crash instead of unregistering: their lease is simply no longer renewed.
          return random.chance(0.5) ? { f: 'unregister', key, value: { instance, lease } } : { f: 'discover', key };
        };
        return mix<Operation>(random, [
          [options.discoveries, () => ({ f: 'discover', key: service })],
          [1 - options.discoveries, (used.get(service) ?? 0) < options.instances ? register : keepAlive],
        ]);
      },
      learn(operation, outcome) {
        if (givenUp.learn(operation, outcome)) return;
        const { f, key: service = '', value } = operation;
        if (f === 'register') {
          if (outcome.type !== 'ok') {
            use(service, -1);
            return;
          }
          const answer = leaseSchema.parse(outcome.value);
          // Remember the longest time to live for `quietMs`: a server may grant a longer one than requested.
          ttlMs = Math.max(ttlMs, answer.ttlMs);
          alive.push({ service, instance: instanceSchema.parse(value).instance, lease: answer.lease });
        }
        if (f !== 'renew' || outcome.type !== 'ok') return;
        const hasEnded = z.object({ ttlMs: z.number() }).parse(outcome.value).ttlMs <= 0;
        const { instance } = instanceSchema.parse(value);
        const index = hasEnded ? alive.findIndex((each) => each.instance === instance) : -1;
        if (index < 0) return;
        alive.splice(index, 1);
        use(service, -1);
      },
      // Wait until all leases have expired before the final discoveries, which must then find no instance.
      quietMs: () => goneAfterMs(ttlMs) + 500,
      finalReads: () => services.map((service) => ({ f: 'discover', key: service })),
      checkers: () => [registrations(), ...(ended > 0 ? [endedLeases()] : [])],
    };
  },
});
