import type { ClientRequest } from '../../../core/contracts/protocol.js';
import { hash32 } from '../../../core/kernel/hash.js';
import { Equivocation } from './equivocation.js';
import { falseOutcome } from './false-outcomes.js';
import type { BehaviourHooks, Effects } from './hooks.js';
import type { TraitorTools } from './tools.js';

/**
 * Equivocates together with the other colluders, which all target the same nodes (`against`). Also replies to some
 * requests at once with a false outcome. All colluders give the same false outcome, so f+1 colluders can make a client
 * believe it.
 */
export function collude(tools: TraitorTools): BehaviourHooks {
  const equivocation = new Equivocation(tools);
  const answered = new Set<number>();

  function answer(id: number, asked: ClientRequest): Effects {
    if (!isLiedTo(asked)) return [];
    answered.add(id);
    tools.misdeeds++;
    return [{ kind: 'reply', id, response: tools.vouch(asked, falseOutcome(asked.operation), tools.view()) }];
  }

  return {
    send: (to, message) => equivocation.send(to, message),
    afterInput: (input) => [
      ...(input.kind === 'request' ? answer(input.id, input.request) : []),
      ...equivocation.afterInput(input),
    ],
    reply: (id, response) => (answered.delete(id) ? [] : [{ kind: 'reply', id, response }]),
  };
}

/** Whether colluders give a false outcome for this request: about a third of all, the same for every colluder. */
export function isLiedTo({ session }: ClientRequest): boolean {
  return session !== undefined && hash32(`${session.client}\n${session.serial}`) % 3 === 0;
}
