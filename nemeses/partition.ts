import {
  AssayError,
  allLinks,
  defineNemesis,
  durationMs,
  type Episode,
  type Fault,
  inTurn,
  type Link,
  linksBetween,
  majority,
  type NemesisContext,
  type NodeId,
  servingNodes,
  z,
} from 'assay/plugin';

/** The shapes that `any` uses. Each leaves at least one link between nodes working. */
const SHAPES = ['halves', 'majorities-ring', 'bridge', 'isolate-one', 'isolate-leader', 'one-way'] as const;
const ALL_SHAPES = [
  ...SHAPES,
  'isolate-all',
  'leader-minority',
  'tie',
  'random-links',
  'funnel',
  'one-way-follower',
  'follower-minority',
  'leader-or-one',
] as const;
type Shape = (typeof ALL_SHAPES)[number] | 'third';

const AT_LEADER: readonly Shape[] = ['isolate-leader', 'leader-minority'];

/**
 * The shapes that Jepsen and Maelstrom use, each with the smallest cluster size at which it differs from the others.
 */
const JEPSEN: readonly [Shape, number][] = [
  ['isolate-one', 1],
  ['halves', 4],
  ['majorities-ring', 4],
  ['third', 7],
];

export default defineNemesis({
  name: 'partition',
  description: 'Cuts the network between nodes. Clients still reach every node.',
  options: z.object({
    shape: z
      .enum(['any', ...ALL_SHAPES])
      .default('any')
      .meta({ undrawn: ['funnel', 'one-way-follower', 'follower-minority', 'leader-or-one'] })
      .describe('which links to cut; with majorities-ring, each node sees a different majority'),
    mix: z
      .enum(['jepsen'])
      .optional()
      .describe(
        'mix=jepsen limits shape=any to the partitions that Jepsen uses: one isolated node, a minority of under a third, two halves, and majorities-ring',
      ),
    follow: durationMs(0).describe(
      'for isolate-leader and leader-minority: also cut off each new leader within this time of its election; 0: do not cut off new leaders',
    ),
    breaks: durationMs(0).describe(
      'in the simulator, how long a connection may stall before it times out; 0: as on Linux, after 15 minutes',
    ),
  }),
  needs: () => ['cut'],
  requireFit({ breaks }, { reset }) {
    if (breaks > 0 && !reset.able)
      throw new AssayError(
        'unsupported',
        `nemesis partition cannot break connections early: ${reset.reason}`,
        'Leave out "breaks".',
      );
  },
  ignores: ({ shape }) => ({
    mix: shape !== 'any' && `the shape is ${shape}`,
    follow: shape !== 'any' && !AT_LEADER.includes(shape) && `the shape is ${shape}`,
  }),
  disturbsLeader: true,
  next(context) {
    // Skip shapes that do not apply. A ring of three nodes has no link to cut, because all nodes are neighbours; two
    // nodes have no bridge; a leaderless system has no leader to isolate.
    const shapes = SHAPES.filter(
      (shape) =>
        (shape !== 'majorities-ring' || context.nodes.length > 3) &&
        (shape !== 'bridge' || context.nodes.length > 2) &&
        (shape !== 'isolate-leader' || (!context.leaderless && context.nodes.length > 2)),
    );
    const ofJepsen = JEPSEN.flatMap(([shape, fewest]) => (context.nodes.length >= fewest ? [shape] : []));
    const { options } = context;
    const shape = options.shape === 'any' ? inTurn<Shape>(context, options.mix ? ofJepsen : shapes) : options.shape;
    const links = cutLinks(shape, context);
    if (!links || links.length === 0) return undefined;
    const follows = options.follow > 0 && AT_LEADER.includes(shape);
    return { faults: [cutOf(links, options)], ...(follows && { moves: following(shape, context, options.follow) }) };
  },
});

function cutOf(links: readonly Link[], { breaks }: { readonly breaks: number }): Fault {
  return { kind: 'cut', links, ...(breaks > 0 && { breaksAfterMs: breaks }) };
}

/**
 * Moves the partition to each new leader, at a random moment within `withinMs` after that leader is first seen. Each
 * move reconnects the previous leader.
 */
function following(
  shape: Shape,
  context: NemesisContext<{ breaks: number }>,
  withinMs: number,
): NonNullable<Episode['moves']> {
  let cutOff = context.leader();
  let dueMs: number | undefined;
  return (heldMs) => {
    const leader = context.leader();
    if (leader === undefined) return undefined;
    dueMs = leader === cutOff ? undefined : (dueMs ?? heldMs + withinMs * context.random.float());
    if (dueMs === undefined || heldMs < dueMs) return undefined;
    cutOff = leader;
    dueMs = undefined;
    return [cutOf(cutLinks(shape, context) ?? [], context.options)];
  };
}

/** The links to cut. Undefined if the shape needs the leader and none is known. */
function cutLinks(shape: Shape, context: NemesisContext<unknown>): Link[] | undefined {
  const { random } = context;
  const nodes = random.shuffle(context.nodes);
  const half = majority(nodes.length);
  switch (shape) {
    case 'halves': {
      const larger = Math.min(half, nodes.length - 1);
      return linksBetween(nodes.slice(0, larger), nodes.slice(larger));
    }
    case 'third': {
      const third = Math.floor((nodes.length - 1) / 3);
      return linksBetween(nodes.slice(0, third), nodes.slice(third));
    }
    case 'majorities-ring':
      return ringCut(nodes);
    case 'bridge': {
      // Two groups that are connected only through one node. With `until=next`, that is the one which its scripted
      // scenario aims at.
      const isAimed = (context.options as { until?: string }).until === 'next';
      const rest = nodes.filter((node) => node !== ((isAimed && context.victim) || nodes[0]));
      const middle = Math.floor(rest.length / 2);
      return linksBetween(rest.slice(0, middle), rest.slice(middle));
    }
    case 'isolate-one': {
      const victim = context.cued ?? (nodes[0] as NodeId);
      return linksBetween(
        [victim],
        nodes.filter((node) => node !== victim),
      );
    }
    case 'tie': {
      // Two sides of equal size, so that neither has a majority. With an odd number of nodes, the last node is
      // isolated.
      const sideOf = (node: NodeId) => Math.floor(nodes.indexOf(node) / (half - 1));
      return allLinks(nodes).filter(({ from, to }) => sideOf(from) !== sideOf(to));
    }
    case 'random-links':
      return allLinks(nodes).filter((_, index) => index === 0 || random.chance(1 / 3));
    case 'funnel':
      return allLinks(nodes).filter(({ to }) => to !== nodes[0]);
    case 'isolate-leader': {
      const leader = context.leader();
      if (leader === undefined) return undefined;
      return linksBetween(
        [leader],
        nodes.filter((node) => node !== leader),
      );
    }
    case 'leader-or-one':
      return cutLinks(context.leaderless ? 'isolate-one' : 'isolate-leader', context);
    case 'leader-minority': {
      const leader = context.leader();
      if (leader === undefined) return undefined;
      const others = nodes.filter((node) => node !== leader);
      const followers = Math.max(0, nodes.length - servingNodes(context) - 1);
      return linksBetween([leader, ...others.slice(0, followers)], others.slice(followers));
    }
    case 'follower-minority': {
      const followers = nodes
        .filter((node) => node !== context.leader())
        .slice(0, nodes.length - servingNodes(context));
      return linksBetween(
        followers,
        nodes.filter((node) => !followers.includes(node)),
      );
    }
    case 'isolate-all':
      return allLinks(nodes);
    case 'one-way': {
      // One node receives nothing but can send, or sends nothing but can receive.
      const deaf = random.chance(0.5);
      const node = context.leader() ?? (nodes[0] as NodeId);
      return nodes
        .filter((other) => other !== node)
        .map((other) => (deaf ? { from: other, to: node } : { from: node, to: other }));
    }
    case 'one-way-follower': {
      const leader = context.leader();
      const node = nodes.find((each) => each !== leader);
      if (node === undefined) return undefined;
      const isDeaf = random.chance(0.5);
      const others = leader !== undefined && random.chance(0.5) ? [leader] : nodes.filter((other) => other !== node);
      return others.map((other) => (isDeaf ? { from: other, to: node } : { from: node, to: other }));
    }
  }
}

/** Each node keeps only the links to its nearest neighbours on a ring: as many as it needs to see a majority. */
function ringCut(nodes: readonly NodeId[]): Link[] {
  const reach = Math.ceil((majority(nodes.length) - 1) / 2);
  const position = new Map(nodes.map((node, index) => [node, index]));
  return allLinks(nodes).filter(({ from, to }) => {
    const distance = Math.abs((position.get(from) ?? 0) - (position.get(to) ?? 0));
    return Math.min(distance, nodes.length - distance) > reach;
  });
}
