import type { BehaviourHooks } from './hooks.js';
import type { TraitorTools } from './tools.js';

/** Sends nothing, to replicas and clients alike. From outside it looks like a crash. */
export function silent(tools: TraitorTools): BehaviourHooks {
  return { send: () => tools.withhold(), reply: () => tools.withhold() };
}
