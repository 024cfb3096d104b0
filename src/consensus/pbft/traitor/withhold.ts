import type { NodeId } from '../../../core/kernel/ids.js';
import type { PbftMessage } from '../messages.js';
import type { BehaviourHooks } from './hooks.js';
import type { TraitorTools } from './tools.js';

/** Groups of message types that a traitor may withhold. Types that can substitute for each other form one topic. */
const TOPICS: readonly (readonly PbftMessage['type'][])[] = [
  ['Request'],
  ['PrePrepare'],
  ['Prepare'],
  ['Commit', 'Decided'],
  ['Checkpoint', 'StableProof'],
  ['ViewChange'],
  ['NewView'],
  ['Batch', 'StateChunk'],
];

/**
 * Probability that only one topic is withheld from the nodes in `against`, drawn each time the replica turns traitor.
 */
const ONE_TOPIC = 0.3;
/** Probability that one topic is also withheld from the other nodes, drawn each time the replica turns traitor. */
const FROM_THE_REST = 0.3;

/**
 * Withholds some types of messages, but never lies. Each time the replica turns traitor, it draws anew which types it
 * withholds from each node in `against`, which from the other nodes, and whether clients get replies.
 */
export function withhold(tools: TraitorTools): BehaviourHooks {
  const { random, peers } = tools;
  const one = random.pick(TOPICS);
  const isOnlyOne = random.chance(ONE_TOPIC);
  const ofRest = random.chance(FROM_THE_REST) ? random.pick(TOPICS) : [];
  const ofVictim = () => (isOnlyOne ? one : TOPICS.filter((topic) => topic === one || random.chance(0.6)).flat());
  const withheld = new Map<NodeId, readonly PbftMessage['type'][]>(
    peers.map((peer) => [peer, tools.isAgainst(peer) ? ofVictim() : ofRest]),
  );
  return {
    send: (to, message) =>
      withheld.get(to)?.includes(message.type) ? tools.withhold() : [{ kind: 'send', to, message }],
    ...(random.chance(0.5) && { reply: () => tools.withhold() }),
  };
}
