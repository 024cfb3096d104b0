import type { NodeId } from '../../../core/kernel/ids.js';
import { Certificates } from '../certificates.js';
import type { NewView, PbftMessage, PrePrepare, Proposal, ViewChange } from '../messages.js';
import { primaryOf, quorumsOf } from '../quorums.js';
import { withFalseClaim } from './false-claims.js';
import type { BehaviourHooks, Effects } from './hooks.js';
import type { TraitorTools } from './tools.js';

/** Fraction of the proposals that the traitor answers with a forged view change. */
const COUPS = 0.2;

/**
 * Does what only a primary or a quorum may do, without waiting for a view change. It proposes batches as a backup,
 * sends a VIEW-CHANGE with a forged certificate, and sends NEW-VIEWs for views that no other replica wants. When the
 * others do change the view, it sends the NEW-VIEW in place of the new primary.
 */
export function usurp(tools: TraitorTools): BehaviourHooks {
  const { id, random, authenticator, options } = tools;
  const { nodes } = tools.context;
  const quorums = quorumsOf(nodes.length);
  const certificates = new Certificates(nodes, quorums, options, authenticator);
  /** The last VIEW-CHANGE that each other replica sent. */
  const heard = new Map<NodeId, ViewChange>();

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

  /**
   * Forges a NEW-VIEW for the traitor's next view from its own VIEW-CHANGE: alone, repeated, or under other replicas'
   * names.
   */
  function newView(current: number): NewView {
    const view = tools.nextOwnView(current);
    const quorum = nodes.slice(0, quorums.quorum);
    const viewChanges = random.pick([[id], quorum.map(() => id), quorum]).map((name) => viewChange(view, name));
    return authenticator.sign<NewView>({ type: 'NewView', view, replica: id, viewChanges, prePrepares: [] });
  }

  /**
   * Forges the NEW-VIEW for a view whose primary is another replica. If a quorum has sent VIEW-CHANGEs for that view,
   * the message is valid except for its sender.
   */
  function stolenView(view: number): NewView {
    const viewChanges = [viewChange(view, id), ...[...heard.values()].filter((change) => change.view === view)];
    const prePrepares = (certificates.select(viewChanges)?.proposals ?? []).map((proposal) =>
      authenticator.sign<PrePrepare>({ type: 'PrePrepare', view, ...proposal, replica: id }),
    );
    return authenticator.sign<NewView>({ type: 'NewView', view, replica: id, viewChanges, prePrepares });
  }

  /**
   * Records a VIEW-CHANGE. If it completes a quorum for another primary's view, returns a forged NEW-VIEW for that
   * view.
   */
  function hear(change: ViewChange): PbftMessage[] {
    const { view, replica } = change;
    if (replica === id || heard.get(replica)?.view === view || !certificates.isValidViewChange(change)) return [];
    heard.set(replica, change);
    const others = [...heard.values()].filter((each) => each.view === view).length;
    return others + 1 === quorums.quorum && primaryOf(view, nodes) !== id ? [stolenView(view)] : [];
  }

  /**
   * Forges two NEW-VIEWs: for the next view that the traitor would lead, and for the next view that another replica
   * would lead.
   */
  function coup(current: number): NewView[] {
    return [newView(current), stolenView(current + (primaryOf(current + 1, nodes) === id ? 2 : 1))];
  }

  function forgeries({ requests, ...header }: Proposal): PbftMessage[] {
    const { view, sequence } = header;
    // Propose the same batch at the next sequence number. That number is still free, so the proposal is valid except
    // for its sender.
    const proposal: Proposal = { ...tools.alter(header, { sequence: sequence + 1, replica: id }), requests };
    if (!random.chance(COUPS)) return [proposal];
    return [proposal, withFalseClaim(tools, viewChange(view + 1, id), [header]), ...coup(view)];
  }

  function broadcast(messages: readonly PbftMessage[]): Effects {
    return messages.flatMap((forgery) => tools.peers.map((peer) => tools.sendFalse(peer, forgery)));
  }

  return {
    afterInput(input) {
      if (input.kind !== 'receive') return [];
      if (input.message.type === 'ViewChange') return broadcast(hear(input.message));
      if (input.message.type !== 'PrePrepare') return [];
      // React only to the real primary's proposals, or two usurpers would answer each other's forgeries forever.
      const { replica, view } = input.message;
      return replica !== id && replica === primaryOf(view, nodes) ? broadcast(forgeries(input.message)) : [];
    },
    /** As primary, the traitor follows some of its proposals with forged NEW-VIEWs for later views. */
    send(to, message) {
      const isCoup = message.type === 'PrePrepare' && random.chance(COUPS);
      return [
        { kind: 'send', to, message },
        ...(isCoup ? coup(message.view).map((claim) => tools.sendFalse(to, claim)) : []),
      ];
    },
  };
}
