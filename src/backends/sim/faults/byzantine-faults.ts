import type { NodeId } from '../../../core/kernel/ids.js';
import type { ProbeResult } from '../../../core/ports/probe.js';
import type { TraitorPlan } from '../../../core/ports/traitors.js';
import { type ActiveFault, addUntilUndone, faultUndoneByRemoval } from '../../active-fault.js';
import { checkBehaviour } from '../../byzantine.js';
import { describeReply, type NodesWithFaults, type NodeWithFaults } from './machines.js';

/** How many times a probe asks a running node for its behaviour. */
const ATTEMPTS = 3;

/** Makes nodes traitors; the undo makes them honest again, or returns them to the plan of an earlier fault. */
export function makeTraitors(machines: NodesWithFaults, ids: readonly NodeId[], plan: TraitorPlan): ActiveFault {
  const removals = machines.of(ids).map(({ faults }) => addUntilUndone(faults.plans, plan));
  const apply = () => {
    for (const { node, faults } of machines.of(ids)) node.turn(faults.plans.at(-1));
    return machines.probe(ids, (machine) => probeBehaviour(machines, machine));
  };
  return faultUndoneByRemoval(removals, apply);
}

/**
 * Checks the behaviour that the node reports. A node that is down or paused counts as confirmed, because it adopts the
 * behaviour afterwards.
 */
async function probeBehaviour(machines: NodesWithFaults, { node, faults }: NodeWithFaults): Promise<ProbeResult> {
  for (let attempt = 1; ; attempt++) {
    const status = await machines.askStatus(node);
    const wanted = faults.plans.at(-1)?.behaviour;
    if (status.kind === 'answered') {
      const result = checkBehaviour(status, wanted);
      if (result.confirmed || attempt === ATTEMPTS) return result;
      // Ask again, because the answer may predate the change of behaviour: at the end of a pause, requests can overtake
      // that change.
      continue;
    }
    const will = wanted === undefined ? 'be honest' : `be a traitor (${wanted})`;
    if (node.isPaused) return { confirmed: true, detail: `is paused; will ${will} afterwards` };
    if (!node.alive) return { confirmed: true, detail: `is down; will ${will} after its restart` };
    // There was no answer although the node runs, so it was killed during the request and has restarted. Ask again.
    if (attempt === ATTEMPTS) return { confirmed: false, detail: describeReply(status) };
  }
}
