import type { System } from '../core/contracts/system.js';
import type { Ability } from '../core/ports/faults.js';

export const ABLE: Ability = { able: true };

export function unable(reason: string): Ability {
  return { able: false, reason };
}

/** The ability for a fault that the adapter carries out with this field. */
export function abilityFromAdapter(system: System, field: keyof System): Ability {
  return system[field] === undefined ? unable(`the adapter of ${system.name} has no \`${field}\``) : ABLE;
}
