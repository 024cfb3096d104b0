import type { BehaviourHooks } from './hooks.js';
import type { TraitorTools } from './tools.js';

/** Sends nothing to the nodes in `against`, which have to get everything from the others. */
export function selectivelySilent(tools: TraitorTools): BehaviourHooks {
  return {
    send: (to, message) => (tools.isAgainst(to) ? tools.withhold() : [{ kind: 'send', to, message }]),
  };
}
