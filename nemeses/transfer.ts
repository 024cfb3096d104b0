import { defineNemesis, type Fault, type FaultKind, inTurn, linksBetween, servingNodes, z } from 'assay/plugin';

/**
 * The condition of the node that is to take over: up, missing the latest entries, cut off from all others, or killed.
 */
const SUCCESSORS = ['available', 'behind', 'isolated', 'down'] as const;
type Successor = (typeof SUCCESSORS)[number];

/** The extra fault that puts the successor into each condition. */
const ALSO: Readonly<Record<Successor, FaultKind | undefined>> = {
  available: undefined,
  behind: 'delay',
  isolated: 'cut',
  down: 'kill',
};

/** Message delay that makes the successor lag behind. It must be shorter than the leader's timeout for the transfer. */
const BEHIND_MS = 150;

export default defineNemesis({
  name: 'transfer',
  description: 'Asks the leader to hand its leadership over to another node, which may be behind, cut off or down.',
  options: z.object({
    to: z
      .enum(['any', ...SUCCESSORS])
      .default('any')
      .describe('the state of the node that should take over: up, missing the latest entries, cut off, or killed'),
  }),
  needs({ to }) {
    const also = (to === 'any' ? SUCCESSORS : [to]).map((successor) => ALSO[successor]);
    return ['transfer-leadership', ...also.filter((kind) => kind !== undefined)];
  },
  essential: 'transfer-leadership',
  disturbsLeader: true,
  next(context) {
    const { nodes, random, options } = context;
    const leader = context.leader();
    const others = context.available().filter((node) => node !== leader);
    if (others.length === 0) return undefined;
    const target = random.pick(others);
    const successor = options.to === 'any' ? inTurn(context, SUCCESSORS) : options.to;
    const rest = nodes.filter((node) => node !== target);
    const transfer: Fault = { kind: 'transfer-leadership', nodes: [target] };
    switch (successor) {
      case 'available':
        return { faults: [transfer] };
      case 'behind': {
        const links = rest.map((from) => ({ from, to: target }));
        return { faults: [{ kind: 'delay', links, meanMs: BEHIND_MS, jitterMs: BEHIND_MS / 5 }, transfer] };
      }
      case 'isolated':
        return { faults: [{ kind: 'cut', links: linksBetween([target], rest) }, transfer] };
      case 'down':
        // Skip the kill if other nemeses have stopped so many nodes that the target is needed for a quorum.
        if (context.available().length <= servingNodes(context)) return { faults: [transfer] };
        return { faults: [{ kind: 'kill', nodes: [target] }, transfer] };
    }
  },
});
