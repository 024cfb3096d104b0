import type { Hooks } from './hooks.js';
import { selectivelySilent } from './selectively-silent.js';
import type { TraitorTools } from './tools.js';

/**
 * Sends nothing to the nodes in `against`, and answers no client. So the rest make progress with the traitor's votes, and
 * clients need the replies of the nodes that it leaves behind.
 */
export function mute(tools: TraitorTools): Hooks {
  return { ...selectivelySilent(tools), reply: () => tools.withhold() };
}
