import type { Digest, PreparedClaim, ViewChange } from '../messages.js';
import { BoundedMap } from './bounded-map.js';
import type { BehaviourHooks } from './hooks.js';
import { ForgedMessageCache } from './memo.js';
import type { TraitorTools } from './tools.js';

/**
 * Withholds its PREPAREs, so that a batch may prepare only at the traitor. Its VIEW-CHANGEs hide each certificate until
 * other replicas have prepared a different batch at that sequence number, and then reveal the old one. Nothing is
 * forged: only the certificate's view shows that it is out of date.
 */
export function staleCertificate(tools: TraitorTools): BehaviourHooks {
  const falseMessages = new ForgedMessageCache<ViewChange, ViewChange>();
  /** The first certificate of each sequence number. */
  const hidden = new BoundedMap<number, PreparedClaim>(tools.options.logWindow);
  /** What another replica prepared last at each sequence number, as its COMMIT shows. */
  const preparedByOthers = new BoundedMap<number, Digest>(tools.options.logWindow);

  function withStaleClaims(message: ViewChange): ViewChange {
    const prepared: PreparedClaim[] = [];
    for (const claim of message.prepared) {
      const first = hidden.get(claim.sequence);
      if (first === undefined) hidden.set(claim.sequence, claim);
      else if (first.digest !== (preparedByOthers.get(claim.sequence) ?? first.digest)) prepared.push(first);
    }
    return tools.alter(message, { prepared });
  }

  return {
    filterInput(input) {
      if (input.kind === 'receive' && input.message.type === 'Commit') {
        preparedByOthers.set(input.message.sequence, input.message.digest);
      }
      return input;
    },
    send(to, message) {
      if (message.type === 'Prepare') return tools.withhold();
      if (message.type !== 'ViewChange') return [{ kind: 'send', to, message }];
      const stale = falseMessages.of(message, () => withStaleClaims(message));
      return [tools.sendFalse(to, stale)];
    },
  };
}
