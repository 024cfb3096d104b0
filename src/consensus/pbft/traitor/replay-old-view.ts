import type { NodeId } from '../../../core/kernel/ids.js';
import { batchDigest } from '../digests.js';
import type { Commit, Digest, PbftMessage, Proposal, Request } from '../messages.js';
import { BoundedMap } from './bounded-map.js';
import type { BehaviourHooks } from './hooks.js';
import { ForgedMessageCache } from './memo.js';
import type { TraitorTools } from './tools.js';

const MAX_RECORDED = 400;
/**
 * Probability that a sent message is followed by an old one. Also the probability that a proposal gets an old request
 * added.
 */
const REPLAYED = 0.25;
const MAX_PROPOSED = 100;

/**
 * Records messages of all replicas, and sends them again in later views. All of them are authentic. As primary, it also
 * orders some requests a second time.
 */
export function replayOldView(tools: TraitorTools): BehaviourHooks {
  const recorded: PbftMessage[] = [];
  const proposals = new ForgedMessageCache<Proposal, Proposal>();
  const commits = new ForgedMessageCache<Commit, Commit>();
  /** The first request of each batch that the traitor proposed. */
  const proposed = new BoundedMap<Digest, Request>(MAX_PROPOSED);
  /** For each batch to which the traitor added an old request: its new digest, keyed by the original one. */
  const changedDigests = new BoundedMap<Digest, Digest>(MAX_PROPOSED);
  let recordings = 0;

  function record(message: PbftMessage): void {
    if (!('view' in message) && message.type !== 'Checkpoint') return;
    // Half of the buffer is reserved for view-change messages. They are rare and do the most harm, and votes would soon
    // overwrite them.
    const rare = message.type === 'ViewChange' || message.type === 'NewView';
    const index = (recordings++ % (MAX_RECORDED / 2)) + (rare ? MAX_RECORDED / 2 : 0);
    recorded[index] = message;
  }

  function replay(to: NodeId) {
    const view = tools.view();
    const old = recorded.filter((message) => !('view' in message) || message.view < view);
    return old.length === 0 ? [] : [tools.sendFalse(to, tools.random.pick(old))];
  }

  /** The batch with an additional request of an earlier batch, and the digest to match. */
  function withOldRequest(proposal: Proposal): Proposal {
    const { requests, digest } = proposal;
    const old = proposed.values().filter(({ client }) => requests.every((request) => request.client !== client));
    const [first] = requests;
    if (first !== undefined) proposed.set(digest, first);
    const hasRoom = requests.length < tools.options.batchRequests;
    if (old.length === 0 || !hasRoom || !tools.random.chance(REPLAYED)) return proposal;
    const batch = [...requests, tools.random.pick(old)];
    const other = batchDigest(tools.keys, batch);
    changedDigests.set(digest, other);
    return tools.alter(proposal, { requests: batch, digest: other });
  }

  /** The message to send: with a changed digest if its batch got an old request. */
  function altered(message: PbftMessage): PbftMessage {
    if (message.type === 'PrePrepare') return proposals.of(message, () => withOldRequest(message));
    const digest = message.type === 'Commit' ? changedDigests.get(message.digest) : undefined;
    if (message.type !== 'Commit' || digest === undefined) return message;
    return commits.of(message, () => tools.alter(message, { digest }));
  }

  return {
    filterInput(input) {
      if (input.kind === 'receive') record(input.message);
      return input;
    },
    send(to, message) {
      record(message);
      const said = altered(message);
      const replayed = tools.random.chance(REPLAYED) ? replay(to) : [];
      return [said === message ? { kind: 'send', to, message } : tools.sendFalse(to, said), ...replayed];
    },
  };
}
