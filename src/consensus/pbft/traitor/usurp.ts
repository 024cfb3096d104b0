import type { NodeId } from '../../../kernel/ids.js';
import type { NewView, PbftMessage, Proposal, ViewChange } from '../messages.js';
import { primaryOf, quorumsOf } from '../quorums.js';
import { withFalseClaim } from './false-claims.js';
import type { Effects, Hooks } from './hooks.js';
import type { TraitorTools } from './tools.js';

/** Share of the proposals that the traitor answers with a view change of its own making. */
const COUPS = 0.2;

/**
 * Does what only a primary or a quorum may do, and waits for no view change. It proposes as a backup, asks for the next view
 * with a forged certificate, and announces views that nobody else asked for.
 */
export function usurp(tools: TraitorTools): Hooks {
  const { id, random, authenticator } = tools;
  const { nodes } = tools.context;

  function viewChange(view: number, replica: NodeId): ViewChange {
    return authenticator.sign<ViewChange>({
      type: 'ViewChange',
      view,
      replica,
      stable: 0,
      proof: [],
      prepared: [],
      prePrepared: [],
    });
  }

  /** Starts the traitor's next view with its own VIEW-CHANGE: alone, repeated, or under the names of others. */
  function newView(current: number): NewView {
    let view = current + 1;
    while (primaryOf(view, nodes) !== id) view++;
    const quorum = nodes.slice(0, quorumsOf(nodes.length).quorum);
    const viewChanges = random.pick([[id], quorum.map(() => id), quorum]).map((name) => viewChange(view, name));
    return authenticator.sign<NewView>({ type: 'NewView', view, replica: id, viewChanges, prePrepares: [] });
  }

  function forgeries({ requests, ...header }: Proposal): PbftMessage[] {
    const { view, sequence } = header;
    // The next sequence number is still free, so only the sender is wrong.
    const proposal: Proposal = { ...tools.alter(header, { sequence: sequence + 1, replica: id }), requests };
    if (!random.chance(COUPS)) return [proposal];
    return [proposal, withFalseClaim(tools, viewChange(view + 1, id), [header]), newView(view)];
  }

  function broadcast(proposal: Proposal): Effects {
    return forgeries(proposal).flatMap((forgery) => tools.peers.map((peer) => tools.sendFalse(peer, forgery)));
  }

  return {
    afterInput(input) {
      if (input.kind !== 'receive' || input.message.type !== 'PrePrepare') return [];
      // Two usurpers must not answer each other without end.
      const { replica, view } = input.message;
      return replica !== id && replica === primaryOf(view, nodes) ? broadcast(input.message) : [];
    },
    /** As primary, it lays claim to its next view too. */
    send(to, message) {
      const isCoup = message.type === 'PrePrepare' && random.chance(COUPS);
      return [{ kind: 'send', to, message }, ...(isCoup ? [tools.sendFalse(to, newView(message.view))] : [])];
    },
  };
}
