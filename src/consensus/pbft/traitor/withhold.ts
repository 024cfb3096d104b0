import type { NodeId } from '../../../core/kernel/ids.js';
import type { PbftMessage } from '../messages.js';
import type { Hooks } from './hooks.js';
import type { TraitorTools } from './tools.js';

/** What a traitor may keep to itself. Each topic includes the messages that could replace the others. */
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

/** Share of the turns in which the traitor keeps only one topic from the nodes in `against`. */
const ONE_TOPIC = 0.3;
/** Share of the turns in which it keeps one topic from the rest, too. */
const FROM_THE_REST = 0.3;

/**
 * Withholds some types of messages, and tells no lie. Each turn draws the types for each node in `against`, those for the
 * rest, and whether clients get replies.
 */
export function withhold(tools: TraitorTools): Hooks {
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
