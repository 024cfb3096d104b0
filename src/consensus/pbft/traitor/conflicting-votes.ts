import { NULL_DIGEST } from '../authentication.js';
import type { Commit, Decided, Digest, Prepare } from '../messages.js';
import type { BehaviourHooks, Effects } from './hooks.js';
import { ForgedMessageCache } from './memo.js';
import type { TraitorTools } from './tools.js';

/**
 * Sends each PREPARE, COMMIT and DECIDED twice: with the true digest and with a false one. The nodes in `against` get
 * the false one first, the others the true one.
 */
export function conflictingVotes(tools: TraitorTools): BehaviourHooks {
  const falseMessages = new ForgedMessageCache<Prepare | Commit | Decided, Prepare | Commit | Decided>();
  /** Digest of the previous vote: a real one, but of another sequence number. */
  let former: Digest = NULL_DIGEST;

  function otherDigest(digest: Digest): Digest {
    const candidates = [former, NULL_DIGEST, tools.falseDigest(digest)].filter((other) => other !== digest);
    former = digest;
    return tools.random.pick(candidates);
  }

  return {
    send(to, message): Effects {
      if (message.type !== 'Prepare' && message.type !== 'Commit' && message.type !== 'Decided') {
        return [{ kind: 'send', to, message }];
      }
      const other = falseMessages.of(message, () => tools.alter(message, { digest: otherDigest(message.digest) }));
      const votes = [tools.sendFalse(to, other), { kind: 'send', to, message }] as const;
      return tools.isAgainst(to) ? votes : votes.toReversed();
    },
  };
}
