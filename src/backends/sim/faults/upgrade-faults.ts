import type { OptionValues } from '../../../core/contracts/upgrades.js';
import type { NodeId } from '../../../core/kernel/ids.js';
import type { ProbeResult } from '../../../core/ports/probe.js';
import { type ActiveFault, addUntilUndone, faultUndoneByRemoval } from '../../active-fault.js';
import { checkUpgradedOptions } from '../../upgrades.js';
import { describeReply, type NodesWithFaults, type NodeWithFaults } from './machines.js';
import { killNodes } from './process-faults.js';

/** How many times a probe asks a running node for its options. */
const ATTEMPTS = 3;

/** Restarts nodes with other options. The undo restarts them with their former ones. */
export function upgradeNodes(machines: NodesWithFaults, ids: readonly NodeId[], options: OptionValues): ActiveFault {
  const removals = machines.of(ids).map(({ faults }) => addUntilUndone(faults.options, options));
  const restart = async () => {
    for (const { node, faults } of machines.of(ids)) node.changedOptions = [...faults.options];
    const restarted = await killNodes(machines, ids).undo();
    if (!restarted.confirmed) return restarted;
    return await machines.probe(ids, (machine) => probeOptions(machines, machine, Object.keys(options)));
  };
  return faultUndoneByRemoval(removals, restart);
}

/**
 * Checks the options that the node reports. A node that another fault keeps from answering counts as confirmed, because
 * it has the new options at its next start.
 */
async function probeOptions(
  machines: NodesWithFaults,
  { node, faults }: NodeWithFaults,
  changed: readonly string[],
): Promise<ProbeResult> {
  for (let attempt = 1; ; attempt++) {
    const reply = await machines.ask(node, '/options');
    const wanted = Object.fromEntries(changed.map((name) => [name, node.options[name]]));
    if (reply.kind === 'answered' && reply.status === 200) return checkUpgradedOptions(reply.body, wanted);
    if (node.isPaused || !node.alive || faults.spoilt > 0)
      return { confirmed: true, detail: 'is held by another fault; its next start counts' };
    // There was no answer although the node runs, so it was killed during the request and has restarted. Ask again.
    if (attempt === ATTEMPTS) return { confirmed: false, detail: describeReply(reply) };
  }
}
