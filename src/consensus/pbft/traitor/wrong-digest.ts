import type { PbftMessage, Proposal, Request } from '../messages.js';
import { replyFalsely } from './false-outcomes.js';
import type { BehaviourHooks } from './hooks.js';
import { ForgedMessageCache } from './memo.js';
import type { TraitorTools } from './tools.js';

/** Fraction of proposals with the true digest and another batch. The others have a false digest. */
const OTHER_BATCH = 0.5;

/**
 * Sends votes and DECIDED with digests that nobody proposed, proposals whose digest does not match the batch, and
 * replies with false outcomes. There are two kinds of false proposal: all replicas get a false digest, or the nodes in
 * `against` get the true digest with another batch.
 */
export function wrongDigest(tools: TraitorTools): BehaviourHooks {
  const falseMessages = new ForgedMessageCache<PbftMessage, PbftMessage>();
  const others = new ForgedMessageCache<Proposal, { readonly proposal: Proposal | undefined }>();
  let former: readonly Request[] = [];

  const falseDigest = (message: Extract<PbftMessage, { type: 'PrePrepare' | 'Prepare' | 'Commit' | 'Decided' }>) =>
    falseMessages.of(message, () => tools.alter(message, { digest: tools.falseDigest(message.digest) }));

  /** The proposal with another batch: without its first request, or with the requests of the previous batch. */
  function withOtherBatch(proposal: Proposal): Proposal | undefined {
    const fewer = proposal.requests.slice(1);
    const requests = fewer.length > 0 ? fewer : former;
    former = proposal.requests;
    return requests.length > 0 && tools.random.chance(OTHER_BATCH) ? { ...proposal, requests } : undefined;
  }

  return {
    send(to, message) {
      switch (message.type) {
        case 'PrePrepare': {
          const { proposal } = others.of(message, () => ({ proposal: withOtherBatch(message) }));
          if (proposal === undefined) return [tools.sendFalse(to, falseDigest(message))];
          return [tools.isAgainst(to) ? tools.sendFalse(to, proposal) : { kind: 'send', to, message }];
        }
        case 'Prepare':
        case 'Commit':
        case 'Decided':
          return [tools.sendFalse(to, falseDigest(message))];
        default:
          return [{ kind: 'send', to, message }];
      }
    },
    reply: (id, response, asked) => replyFalsely(tools, id, response, asked),
  };
}
