import {
  allLinks,
  defineNemesis,
  durationMs,
  type FaultKind,
  inTurn,
  linksBetween,
  numberOption,
  RESET_MOMENTS,
  wholeNumber,
  z,
} from 'assay/plugin';

/** Upper limit for the mean delay. With a longer delay, nodes retransmit or give up as if the link were cut. */
const LONGEST_DELAY_MS = 10_000;

const KINDS = ['delay', 'loss', 'duplicate', 'reorder'] as const;

export default defineNemesis({
  name: 'packet',
  description: 'Disturbs the network between nodes without cutting it: delays, loses, duplicates or reorders messages.',
  options: z.object({
    kind: z
      .enum(['any', ...KINDS, 'late-requests', 'reset'])
      .default('any')
      .meta({ undrawn: ['reset'] })
      .describe(
        "which network fault to inject; any: delay, loss, duplicate and reorder in turn; late-requests holds back clients' requests, and reset breaks one connection",
      ),
    links: z
      .enum(['any', 'all', 'one-node'])
      .default('any')
      .describe(
        'which links to disturb: all links, or the links of one random node; the value "any" chooses between the two',
      ),
    delay: durationMs(100)
      .refine(
        (delay) => delay <= LONGEST_DELAY_MS,
        'must be 10s or less, because a longer delay acts like a partition; use the nemesis partition for that',
      )
      .describe('mean delay to add; with kind=reorder or kind=late-requests, how long a message is held back'),
    probability: numberOption(0.3, { min: 0, max: 1 }).describe(
      'share of messages that are lost, duplicated, reordered or late',
    ),
    moment: z
      .enum(RESET_MOMENTS)
      .default('send')
      .meta({ drawn: false })
      .describe(
        'with kind=reset, when the connection breaks: at a write, during connection setup, or during a large transfer',
      ),
    nth: wholeNumber(1, { min: 1 })
      .meta({ drawn: false })
      .describe('with kind=reset, which occurrence of `moment` breaks the connection; 1 is the first'),
  }),
  needs: ({ kind }): FaultKind[] => (kind === 'any' ? [...KINDS] : [kind]),
  ignores: ({ kind }) => ({
    delay: (kind === 'loss' || kind === 'duplicate' || kind === 'reset') && `kind is ${kind}`,
    probability: (kind === 'delay' || kind === 'reset') && `kind is ${kind}`,
    moment: kind !== 'reset' && `kind is ${kind}`,
    nth: kind !== 'reset' && `kind is ${kind}`,
  }),
  disturbsLeader: false,
  next(context) {
    const { options, random, nodes } = context;
    const kind = options.kind === 'any' ? inTurn(context, KINDS) : options.kind;
    const everywhere = options.links === 'all' || (options.links === 'any' && random.chance(0.5));
    const shuffled = random.shuffle(nodes);
    const { victim = shuffled[0] } = context;
    const others = shuffled.filter((node) => node !== victim);
    const links = everywhere || victim === undefined ? allLinks(nodes) : linksBetween([victim], others);
    const { probability } = options;
    switch (kind) {
      case 'delay':
        return { faults: [{ kind, links, meanMs: options.delay, jitterMs: Math.round(options.delay / 2) }] };
      case 'loss':
      case 'duplicate':
        return { faults: [{ kind, links, probability }] };
      case 'reorder':
        return { faults: [{ kind, links, probability, byMs: options.delay }] };
      case 'reset':
        return { faults: [{ kind, links, moment: options.moment, nth: options.nth }] };
      case 'late-requests': {
        const targets = everywhere || victim === undefined ? nodes : [victim];
        return { faults: [{ kind, nodes: targets, probability, byMs: options.delay }] };
      }
    }
  },
});
