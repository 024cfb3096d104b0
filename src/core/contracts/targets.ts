import { z } from 'zod';
import { majority, type NodeId } from '../kernel/ids.js';
import type { NemesisContext } from './nemesis.js';

/**
 * Values of the option `target`, which says which nodes a nemesis attacks. `any` alternates between one node, a
 * minority and the leader. It always leaves a quorum of the cluster available, whatever other nemeses do, so that
 * clients can make progress. One or two nodes have no such quorum, so there it takes one node at a time. The other values ignore other nemeses.
 * `majority` takes a quorum, and `minority` at most the rest.
 */
export const TARGETS = ['any', 'one', 'minority', 'majority', 'all', 'leader'] as const;
export type Target = (typeof TARGETS)[number];

/** The option `target` of a nemesis. Pass its value to {@link chooseTargets}. */
export function targetOption(defaultTarget: Target) {
  return z.enum(TARGETS).default(defaultTarget).describe('which nodes to attack');
}

const ANY: readonly Target[] = ['one', 'minority', 'leader'];
const ANY_LEADERLESS: readonly Target[] = ['one', 'minority'];

/**
 * The nodes to attack in this round, all of them available. Undefined if no suitable node is available, or if `target`
 * is `leader` and no leader is known.
 */
export function chooseTargets(context: NemesisContext<unknown>, target: Target): NodeId[] | undefined {
  const available = context.available();
  if (available.length === 0) return undefined;
  const { random, nodes } = context;
  const minority = Math.max(1, nodes.length - servingNodes(context));
  switch (target) {
    case 'any': {
      const room = available.length - Math.min(servingNodes(context), nodes.length - 1);
      return room > 0
        ? chooseTargets(
            context,
            inTurn(context, context.leaderless || isHeadless(context) ? ANY_LEADERLESS : ANY),
          )?.slice(0, room)
        : undefined;
    }
    case 'one':
      return [available.find((node) => node === context.cued) ?? random.pick(available)];
    case 'minority':
      return take(context, random.int(1, minority));
    case 'majority':
      return take(context, servingNodes(context));
    case 'all':
      return [...available];
    case 'leader': {
      const leader = context.leader();
      return leader !== undefined && available.includes(leader) ? [leader] : undefined;
    }
  }
}

/** How many nodes must stay available so that clients are served: a majority, or the larger quorum that the adapter declares. */
export function servingNodes({ nodes, quorum = 0 }: Pick<NemesisContext<unknown>, 'nodes' | 'quorum'>): number {
  return Math.max(majority(nodes.length), quorum);
}

/**
 * Takes one choice per round and goes through all of them before it repeats any. The seed decides their order.
 *
 * @example const shape = inTurn(context, ['halves', 'bridge', 'isolate-one']);
 */
export function inTurn<T>(context: Pick<NemesisContext<unknown>, 'random' | 'round'>, choices: readonly T[]): T {
  const order = context.random.fork('order').shuffle(choices);
  return order[context.round % order.length] as T;
}

/** Whether nobody leads a cluster that is too small for an election, so that it is useless to wait for a leader. */
function isHeadless(context: NemesisContext<unknown>): boolean {
  return context.nodes.length < 3 && context.leader() === undefined;
}

function take(context: NemesisContext<unknown>, count: number): NodeId[] {
  return context.random.shuffle(context.available()).slice(0, count);
}
