import type { System } from '../core/contracts/system.js';
import { invariant } from '../core/kernel/errors.js';
import type { NodeId } from '../core/kernel/ids.js';
import type { Ability } from '../core/ports/faults.js';
import type { ProbeResult } from '../core/ports/probe.js';
import { askLeader, type LeaderPorts } from './ask-leader.js';
import { PATIENCE_MS } from './patience.js';

/** The result of undoing a transfer. */
export const NOTHING_TO_UNDO: ProbeResult = { confirmed: true, detail: 'nothing to undo' };

/** Whether the leader of this system can be asked to hand its leadership over, on a backend that can run the system. */
export function transferAbility({ name, transferLeadership }: System): Ability {
  return transferLeadership === undefined
    ? { able: false, reason: `the adapter of ${name} has no \`transferLeadership\`` }
    : { able: true };
}

/**
 * Asks the current leader to transfer leadership to `target`. Confirmed once a leader accepts the request, even if the
 * transfer then fails: the target may be down.
 */
export function transferLeadership(ports: LeaderPorts, target: NodeId): Promise<ProbeResult> {
  const { system, requests, address } = ports;
  return askLeader(ports, PATIENCE_MS.transfer, async (leader) => {
    if (leader === target) return { confirmed: true, detail: `${target} leads already` };
    invariant(system.transferLeadership, () => `${system.name} cannot transfer its leadership`);
    return await system.transferLeadership(requests, leader, target, address);
  });
}
