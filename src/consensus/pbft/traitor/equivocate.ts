import { Equivocation } from './equivocation.js';
import type { BehaviourHooks } from './hooks.js';
import type { TraitorTools } from './tools.js';

/** Proposes two different batches for one sequence number, and votes for both. */
export function equivocate(tools: TraitorTools): BehaviourHooks {
  const equivocation = new Equivocation(tools);
  return {
    send: (to, message) => equivocation.send(to, message),
    afterInput: (input) => equivocation.afterInput(input),
  };
}
