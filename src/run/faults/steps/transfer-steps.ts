import type { NodeId } from '../../../core/kernel/ids.js';
import { isCampaign } from '../../../core/ports/message-patterns.js';
import type { WireEvent } from '../../context/trackers/cluster-view.js';
import { type Actor, electionUs, REACTION_US, type StepTable } from './actor.js';
import { Replication } from './replication.js';
import { Stall } from './stage.js';

/** Some servers give it no term. */
const TIMEOUT_NOW = { kind: 'TimeoutNow' } as const;

function campaigns(event: WireEvent | undefined, node: NodeId): boolean {
  return event?.phase === 'sent' && event.from === node && isCampaign(event);
}

/** Asks for a transfer, and lets the leader bring the log of its heir up to date. */
async function handOver(actor: Actor, node: NodeId, heir: NodeId, goal: (event?: WireEvent) => boolean): Promise<void> {
  const { stage, processes } = actor;
  await stage.steer([
    ...new Replication(actor, node, [heir]).openings(),
    { from: node, to: heir, passes: [TIMEOUT_NOW] },
  ]);
  void processes.begin({ kind: 'transfer-leadership', nodes: [heir], via: node });
  await stage.watch({ goal, missed: `${node} did not hand over`, withinUs: electionUs(actor) });
}

export const TRANSFER_STEPS = {
  transfer: (actor, [node, heir]) => handOver(actor, node, heir, (event) => campaigns(event, heir)),

  async tryTransfer(actor, [node, heir]) {
    const { stage, transferred = Promise.resolve() } = actor;
    await stage.until({ goal: () => false, or: transferred, withinUs: electionUs(actor) });
    if (stage.view.of(node).role !== 'leader') throw new Stall(`${node} does not lead`);
    const begun = actor.processes.begin({ kind: 'transfer-leadership', nodes: [heir], via: node });
    actor.transferred = begun.catch(() => {});
    // An adapter may wait for the end of the transfer.
    if (!(await stage.watch({ goal: () => false, or: actor.transferred, withinUs: REACTION_US }))) return;
    if (!(await begun).injected.probe.accepted) throw new Stall(`${node} has refused the transfer`, 'likely');
  },

  async holdTransfer(actor, [from, to]) {
    actor.stage.held.push({ from, to, pattern: TIMEOUT_NOW });
    await handOver(actor, from, to, (event) => {
      if (campaigns(event, to))
        throw new Stall('Assay cannot see the message that hands the leadership over', 'likely');
      return event?.phase === 'sent' && event.from === from && event.kind === TIMEOUT_NOW.kind;
    });
  },
} satisfies Partial<StepTable>;
