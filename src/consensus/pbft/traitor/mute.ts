import type { BehaviourHooks } from './hooks.js';
import { selectivelySilent } from './selectively-silent.js';
import type { TraitorTools } from './tools.js';

/**
 * Sends nothing to the nodes in `against`, and answers no client. The other nodes make progress with the traitor's
 * votes, but clients need replies from the nodes that were left behind.
 */
export function mute(tools: TraitorTools): BehaviourHooks {
  return { ...selectivelySilent(tools), reply: () => tools.withhold() };
}
