import type { Input } from '../../../core/contracts/protocol.js';
import { hash32 } from '../../../core/kernel/hash.js';
import type { PbftMessage } from '../messages.js';
import type { BehaviourHooks } from './hooks.js';
import { requestOf, type TraitorTools } from './tools.js';

/**
 * Ignores the requests of about half of the clients, so as primary it never proposes them. If the other replicas
 * execute such a request all the same, the traitor replies to the client as an honest replica does.
 */
export function censorClient(tools: TraitorTools): BehaviourHooks {
  return {
    filterInput(input): Input<PbftMessage> | null {
      if (input.kind === 'request') {
        const request = requestOf(input.request, tools.limits);
        if (request === undefined || !isCensored(request.client)) return input;
        tools.misdeeds++;
        if (request.readOnly) return null;
        return { ...input, request: { ...input.request, extra: { kind: 'await' } } };
      }
      if (input.kind !== 'receive' || input.message.type !== 'Request') return input;
      if (!isCensored(input.message.client)) return input;
      tools.misdeeds++;
      return null;
    },
  };
}

/**
 * Whether the traitor ignores this client. It depends only on the client's name, so that all traitors censor the same
 * clients.
 */
export function isCensored(client: string): boolean {
  return hash32(client) % 2 === 0;
}
