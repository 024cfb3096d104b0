import type { PbftMessage, Proposal } from '../messages.js';
import { fuzzWith } from './fuzz.js';
import type { BehaviourHooks } from './hooks.js';
import { ForgedMessageCache } from './memo.js';
import { MessageRepairer } from './message-repairer.js';
import { Misquotations } from './misquotations.js';
import { SeenStatements } from './quotes.js';
import type { TraitorTools } from './tools.js';

/**
 * Probability that the traitor, as primary, sends the nodes in `against` the previous batch and its votes instead of
 * the new proposal.
 */
const REPEATED = 0.15;
/** Fraction of the ticks on which the traitor sends an unsolicited checkpoint proof or NEW-VIEW. */
const CERTIFIED = 0.25;

/**
 * Replays other replicas' authenticated statements in other views and for other sequence numbers, both on their own and
 * as evidence in its certificates. It lies at the same moments as `fuzz`.
 */
export function misquote(tools: TraitorTools): BehaviourHooks {
  const { id, peers, random } = tools;
  const quotes = new SeenStatements(tools);
  const lies = new Misquotations(tools, quotes, new MessageRepairer(tools));
  const hooks = fuzzWith(tools, () => lies);
  const proposals = new ForgedMessageCache<Proposal, readonly PbftMessage[]>();
  let former: Proposal | undefined;

  /**
   * The messages that the nodes in `against` get instead of a proposal. A replica that believes them executes a
   * different batch from the rest.
   */
  function inPlaceOf(proposal: Proposal): readonly PbftMessage[] {
    const { requests, digest } = former ?? proposal;
    former = proposal;
    if (digest === proposal.digest) return [proposal];
    if (!random.chance(REPEATED)) return [{ ...proposal, requests }, proposal];
    const place = { view: proposal.view, sequence: proposal.sequence, digest };
    const votes = (['Prepare', 'Commit'] as const).flatMap((type) => quotes.votesFor(type, place, [id, ...peers]));
    return [tools.alter(proposal, { requests, digest }), ...votes];
  }

  return {
    ...hooks,
    filterInput(input) {
      if (input.kind === 'receive') quotes.record(input.message);
      return hooks.filterInput(input);
    },
    send(to, message) {
      quotes.record(message);
      if (message.type !== 'PrePrepare' || message.replica !== id) return hooks.send(to, message);
      const told = tools.isAgainst(to) ? proposals.of(message, () => inPlaceOf(message)) : [message];
      return told.map((each) => (each === message ? { kind: 'send', to, message } : tools.sendFalse(to, each)));
    },
    timer(name, nowUs) {
      const unasked = [lies.replayed()];
      if (random.chance(CERTIFIED))
        unasked.push(random.chance(0.5) ? lies.checkpoint() : lies.newView(tools.nextOwnView()));
      const told = unasked.flatMap((lie) => (lie ? peers.map((peer) => tools.sendFalse(peer, lie)) : []));
      return [...hooks.timer(name, nowUs), ...told];
    },
  };
}
