import {
  defineNemesis,
  type Episode,
  inTurn,
  linksBetween,
  type NemesisContext,
  type NodeId,
  servingNodes,
  z,
} from 'assay/plugin';

/** The kinds of membership change that `any` takes in turn. */
const CHANGES = ['remove', 'replace', 'leader', 'two', 'deposed', 'shrink'] as const;
/** Changes that are left unfinished for the whole round. Not every system supports that, so `any` skips them. */
const STAGES = ['learner', 'joint'] as const;
type Change = (typeof CHANGES)[number] | (typeof STAGES)[number];

export default defineNemesis({
  name: 'membership',
  description: 'Asks the leader to remove nodes from the cluster and to add them again, with or without their data.',
  options: z.object({
    change: z
      .enum(['any', ...CHANGES, ...STAGES])
      .default('any')
      .meta({ undrawn: [...STAGES] })
      .describe(
        'which change to request: remove one node, replace a node with an empty one, remove the leader, remove two nodes at once, request a change from a leader that is cut off, shrink to one node, leave a node as a learner, or stay in a joint configuration',
      ),
  }),
  needs: ({ change }) => (change === 'any' || change === 'deposed' ? ['remove-member', 'cut'] : ['remove-member']),
  essential: 'remove-member',
  staysAt: ({ change }) => STAGES.find((stage) => stage === change),
  disturbsLeader: false,
  next(context) {
    const { options, random, leastMembers = 1 } = context;
    const available = random.shuffle(context.available());
    const change = options.change === 'any' ? inTurn(context, CHANGES) : options.change;
    // Remove only as many nodes as leaves a running quorum. Count the available nodes, not all members, because other
    // nemeses may have stopped some members.
    const room = available.length - Math.max(servingNodes(context), leastMembers);
    if (room <= 0) return undefined;
    const wipe = random.chance(0.5);
    return episodeOf(change, context, { available, room, wipe });
  },
});

interface Choice {
  /** Nodes that no fault has stopped or removed, in random order. */
  readonly available: readonly NodeId[];
  /** How many nodes can be removed so that the remaining available nodes still form a majority. */
  readonly room: number;
  readonly wipe: boolean;
}

function episodeOf(
  change: Change,
  { nodes, leader, victim, leastMembers = 1 }: NemesisContext<unknown>,
  { available, room, wipe }: Choice,
): Episode {
  const one = available.find((node) => node === victim) ?? available[0] ?? '';
  const leading = leader();
  switch (change) {
    case 'remove':
      return removal([one], false);
    case 'replace':
      return removal([one], true);
    case 'leader':
      return removal([leading !== undefined && available.includes(leading) ? leading : one], wipe);
    case 'two':
      return removal(available.slice(0, Math.min(2, room)), wipe);
    case 'deposed': {
      const cutOff = leading ?? one;
      const links = linksBetween(
        [cutOff],
        nodes.filter((node) => node !== cutOff),
      );
      const other = available.find((node) => node !== cutOff) ?? one;
      return { faults: [{ kind: 'cut', links }, ...removal([other], wipe).faults] };
    }
    case 'shrink':
      // Shrink that far only if all nodes are available: with a stopped member, the smaller cluster would have no
      // majority.
      return removal(available.slice(0, available.length === nodes.length ? nodes.length - leastMembers : room), wipe);
    case 'learner':
    case 'joint':
      return { faults: [{ kind: 'remove-member', nodes: [one], wipe, staysAt: change }] };
  }
}

function removal(nodes: readonly NodeId[], wipe: boolean): Episode {
  return { faults: [{ kind: 'remove-member', nodes, wipe }] };
}
