import type { Operation, Value } from '../../../core/history/events.js';
import { requestText } from '../authentication.js';
import { batchDigest } from '../digests.js';
import type { Digest, PbftMessage, Proposal, Request } from '../messages.js';
import { BoundedMap } from './bounded-map.js';
import { replyFalsely } from './false-outcomes.js';
import type { BehaviourHooks } from './hooks.js';
import { ForgedMessageCache } from './memo.js';
import type { TraitorTools } from './tools.js';

/** Fraction of proposals with an additional request that no client made. */
const INVENTED = 0.25;
const MAX_TAMPERED = 1000;

/**
 * Changes the operations of requests that it relays, proposes or resends. The digests match the changed requests, so
 * only the clients' authentication reveals the change. It also invents requests, and replies with false outcomes.
 */
export function tamperRequest(tools: TraitorTools): BehaviourHooks {
  const requests = new ForgedMessageCache<Request, Request>();
  const messages = new ForgedMessageCache<PbftMessage, PbftMessage>();
  /** Digests of changed proposals, by the digest of the original. */
  const changedDigests = new BoundedMap<Digest, Digest>(MAX_TAMPERED);

  const tampered = (request: Request): Request =>
    requests.of(request, () => ({ ...request, operation: tamperedOperation(request.operation) }));

  /** A request that no client made, in the name of a client or of this replica, signed by this replica. */
  function invented(like: Request): Request {
    const client = tools.random.chance(0.5) ? like.client : tools.id;
    const request = { ...like, client, timestamp: like.timestamp + 1, operation: tamperedOperation(like.operation) };
    return { ...request, auth: { signature: tools.keys.sign(requestText(request)) } };
  }

  function tamperedProposal(proposal: Proposal): Proposal {
    const batch = proposal.requests.map(tampered);
    const [first] = proposal.requests;
    if (first && tools.random.chance(INVENTED)) batch.push(invented(first));
    const digest = batchDigest(tools.keys, batch);
    changedDigests.set(proposal.digest, digest);
    return tools.alter(proposal, { requests: batch, digest });
  }

  return {
    send(to, message) {
      switch (message.type) {
        case 'Request':
          return [tools.sendFalse(to, tampered(message))];
        case 'Batch':
          return [
            tools.sendFalse(
              to,
              messages.of(message, () => ({ ...message, requests: message.requests.map(tampered) })),
            ),
          ];
        case 'PrePrepare':
          if (message.requests.length === 0) return [{ kind: 'send', to, message }];
          return [
            tools.sendFalse(
              to,
              messages.of(message, () => tamperedProposal(message)),
            ),
          ];
        case 'Commit': {
          const digest = changedDigests.get(message.digest);
          if (digest === undefined) return [{ kind: 'send', to, message }];
          return [
            tools.sendFalse(
              to,
              messages.of(message, () => tools.alter(message, { digest })),
            ),
          ];
        }
        default:
          return [{ kind: 'send', to, message }];
      }
    },
    reply: (id, response, asked) => replyFalsely(tools, id, response, asked),
  };
}

/** Adds 1 to every number in the argument. An operation without numbers, such as a read, becomes a write. */
export function tamperedOperation(operation: Operation): Operation {
  const value = operation.value === undefined ? undefined : increased(operation.value);
  if (JSON.stringify(value) !== JSON.stringify(operation.value)) return { ...operation, value: value ?? null };
  return { ...operation, f: 'write', value: 0 };
}

function increased(value: Value): Value {
  if (typeof value === 'number') return value + 1;
  if (typeof value !== 'object' || value === null) return value;
  if (Array.isArray(value)) return value.map(increased);
  return Object.fromEntries(Object.entries(value).map(([name, part]) => [name, increased(part)]));
}
