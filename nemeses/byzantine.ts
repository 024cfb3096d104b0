import {
  BEHAVIOURS,
  type Behaviour,
  defineNemesis,
  type Fault,
  flag,
  inTurn,
  mostTraitors,
  type NemesisContext,
  type NodeId,
  z,
} from 'assay/plugin';

const SEPARATOR = '+';

/**
 * The behaviours that `random` picks from: those listed before `fuzz`. Adding one would change the run of every seed,
 * so newer behaviours must be requested by name.
 */
const SCRIPTED = BEHAVIOURS.slice(0, BEHAVIOURS.indexOf('fuzz'));

export default defineNemesis({
  name: 'byzantine',
  description: 'Turns nodes into traitors, which lie to other nodes and to clients, each round in a different way.',
  options: z.object({
    behaviour: z
      .string()
      .default('random')
      .refine((text) => behavioursOf(text).every((name) => known(name)), {
        message: `must be random, or one or several of these, joined by "${SEPARATOR}": ${BEHAVIOURS.join(', ')}`,
      })
      .describe(`what the traitors do: random, or behaviours joined by "${SEPARATOR}": ${BEHAVIOURS.join(', ')}`),
    traitors: z.coerce
      .string()
      .regex(/^(f|f\+1|[1-9]\d?)$/, 'must be f, f+1 or a number from 1 to 99')
      .default('f')
      .describe('number of traitors: f, which a correct cluster tolerates; f+1, one too many; or a number'),
    nodes: z
      .string()
      .default('any')
      .describe(`which nodes are traitors: any, or node names joined by "${SEPARATOR}", such as n1${SEPARATOR}n3`),
    stay: flag(false).describe('whether they stay traitors until the run ends, even when all other faults are undone'),
    last: z
      .enum(BEHAVIOURS)
      .optional()
      .describe('with stay: what they do after all other faults; if they are silent, clients need every honest node'),
  }),
  needs: () => ['byzantine'],
  ignores: ({ stay }) => ({ last: !stay && 'it needs stay=true' }),
  disturbsLeader: false,
  lasts: ({ stay }) => stay,
  next(context) {
    const available = new Set(context.available());
    const traitors = traitorsOf(context);
    const targets = traitors.filter((node) => available.has(node));
    if (targets.length === 0) return undefined;
    const honest = context.nodes.filter((node) => !traitors.includes(node));
    const against = otherSide(context, honest);
    const { last } = context.options;
    const plots = context.isLast && last ? [[targets, last] as const] : plotsOf(context, targets);
    return { faults: plots.map(([nodes, behaviour]): Fault => ({ kind: 'byzantine', nodes, behaviour, against })) };
  },
});

function behavioursOf(text: string): readonly string[] {
  return text === 'random' ? SCRIPTED : text.split(SEPARATOR);
}

function known(name: string): name is Behaviour {
  return (BEHAVIOURS as readonly string[]).includes(name);
}

/**
 * The run's traitors. They are the same in every round, because the verdict treats a node that was ever a traitor as
 * one for good.
 */
function traitorsOf({
  nodes,
  random,
  options,
}: NemesisContext<{ readonly traitors: string; readonly nodes: string }>): readonly NodeId[] {
  if (options.nodes !== 'any') return nodes.filter((node) => options.nodes.split(SEPARATOR).includes(node));
  const chance = random.fork('traitors');
  const f = mostTraitors(nodes.length);
  const count = options.traitors === 'f' ? f : options.traitors === 'f+1' ? f + 1 : Number(options.traitors);
  const [first, ...others] = nodes;
  if (first === undefined) return [];
  // A traitor that never leads can do little harm. The first node is the first leader, so half of the runs make it a
  // traitor; the other half pick all traitors at random.
  const order = chance.chance(0.5) ? [first, ...chance.shuffle(others)] : chance.shuffle(nodes);
  return order.slice(0, count);
}

/**
 * Picks the honest nodes that the traitors treat differently from the rest. It picks at least one, and never all if
 * there are several. Usually it picks half, because an equivocating traitor then comes closest to forming two quorums.
 */
function otherSide({ random }: NemesisContext<unknown>, honest: readonly NodeId[]): readonly NodeId[] {
  const half = Math.max(1, Math.floor(honest.length / 2));
  const size = random.chance(0.5) ? half : random.int(1, Math.max(1, honest.length - 1));
  return random.shuffle(honest).slice(0, size);
}

/** The behaviour of each traitor in this round: the same for all, or a different one for each. */
function plotsOf(
  context: NemesisContext<{ readonly behaviour: string }>,
  traitors: readonly NodeId[],
): readonly (readonly [readonly NodeId[], Behaviour])[] {
  const { random, round, options } = context;
  const behaviours = behavioursOf(options.behaviour).filter(known);
  const together = random.chance(0.5);
  if (together || behaviours.length === 1) return [[traitors, inTurn(context, behaviours)]];
  return traitors.map((node, index) => [[node], inTurn({ random, round: round + index }, behaviours)]);
}
