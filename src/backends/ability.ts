import type { System } from '../core/contracts/system.js';
import type { FaultSupport } from '../core/ports/faults.js';

export const CAN_INJECT: FaultSupport = { able: true };

export function cannotInject(reason: string): FaultSupport {
  return { able: false, reason };
}

/** The ability for a fault that the adapter carries out with this field. */
export function abilityFromAdapter(system: System, field: keyof System): FaultSupport {
  return system[field] === undefined ? cannotInject(`the adapter of ${system.name} has no \`${field}\``) : CAN_INJECT;
}
