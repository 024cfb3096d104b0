import { nodeTraitsOf } from '../../core/contracts/node-traits.js';
import type { Abilities, System } from '../../core/contracts/system.js';
import type { Ability } from '../../core/ports/faults.js';
import { byzantineAbility } from '../byzantine.js';
import { transferAbility } from '../leadership-transfer.js';
import { membershipAbility } from '../membership.js';
import { whyElsewhere } from '../runs-elsewhere.js';
import { upgradeAbility } from '../upgrades.js';

/** The faults that the simulator can inject into a system: all of them, if it can run the system at all. */
export function abilitiesFor(system: System, hasThreads = false): Abilities {
  const { hosted, program, guest } = nodeTraitsOf(system);
  const unnoticed: Ability = {
    able: false,
    reason: `the adapter of ${system.name} names no \`checksummedFiles\`, so nobody knows where a node must notice it`,
  };
  const ability: Ability = (hosted ?? program ?? guest) ? { able: true } : { able: false, reason: cannotRun(system) };
  return {
    cut: ability,
    kill: ability,
    pause: ability.able && hasThreads ? { able: true, ofThreads: true } : ability,
    power: ability,
    'disk-full': ability,
    'disk-slow': ability,
    'disk-unreadable': ability,
    'bit-flip': (program ?? guest) && (program ?? guest)?.checksummedFiles === undefined ? unnoticed : ability,
    'clock-jump': ability,
    'clock-rate': ability,
    'transfer-leadership': ability.able ? transferAbility(system) : ability,
    'remove-member': ability.able ? membershipAbility(system) : ability,
    upgrade: ability.able ? upgradeAbility(system) : ability,
    byzantine: ability.able ? byzantineAbility(system) : ability,
    delay: ability,
    loss: ability,
    duplicate: ability,
    reorder: ability,
    'late-requests': ability,
  };
}

/** Why the simulator cannot run this system. */
export function cannotRun(system: System): string {
  return `the simulator runs protocols in its own process; ${whyElsewhere(system)}`;
}
