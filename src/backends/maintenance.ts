import { flawOfMaintenance } from '../core/contracts/adapter/maintenance.js';
import type { System } from '../core/contracts/system.js';
import { messageOf } from '../core/kernel/errors.js';
import type { NodeId } from '../core/kernel/ids.js';
import { usFromMs } from '../core/kernel/units.js';
import type { Fault, FaultSupport } from '../core/ports/faults.js';
import type { ProbeResult } from '../core/ports/probe.js';
import { cannotInject } from './ability.js';
import type { AskLeaderContext } from './ask-leader.js';
import { FAULT_TIMEOUTS_MS } from './patience.js';
import { withTimeLimit } from './time-limit.js';

export function maintenanceAbility(system: System): FaultSupport {
  const { name, maintenanceActions: actions } = system;
  const flaw = flawOfMaintenance(system);
  if (flaw) return cannotInject(flaw);
  return actions?.length
    ? { able: true, actions }
    : cannotInject(`the adapter of ${name} names no \`maintenanceActions\``);
}

/** Asks each node once, because a correct node may decline. Confirmed if any node has complied. */
export async function runMaintenance(
  { system, requests, address, clock }: AskLeaderContext,
  { nodes, action }: Extract<Fault, { readonly kind: 'maintenance' }>,
): Promise<ProbeResult> {
  const ask = async (node: NodeId): Promise<ProbeResult> => {
    try {
      const reply = await system.runMaintenance?.(requests, node, action, address);
      return reply ?? { confirmed: false, detail: '`runMaintenance` returned no { confirmed, detail }' };
    } catch (error) {
      return { confirmed: false, detail: messageOf(error) };
    }
  };
  const late = (): ProbeResult => ({ confirmed: false, detail: 'no answer' });
  const replies = await Promise.all(
    nodes.map((node) => withTimeLimit(clock, usFromMs(FAULT_TIMEOUTS_MS.maintenance), ask(node), late)),
  );
  return {
    confirmed: replies.some(({ confirmed }) => confirmed),
    accepted: true,
    detail: replies.map(({ detail }, index) => `${nodes[index]}: ${detail}`).join('; '),
  };
}
