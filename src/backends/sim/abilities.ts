import { nodeTraitsOf } from '../../core/contracts/node-traits.js';
import type { Abilities, System } from '../../core/contracts/system.js';
import type { Ability, FaultKind } from '../../core/ports/faults.js';
import { ABLE, abilityFromAdapter, unable } from '../ability.js';
import { byzantineAbility } from '../byzantine.js';
import { maintenanceAbility } from '../maintenance.js';
import { upgradeAbility } from '../upgrades.js';

interface Known {
  readonly hasThreads?: boolean;
  /** Whether the adapter's clients open their own connections, instead of using `requests`. */
  readonly opensConnections?: boolean;
  /** Whether the nodes only exchange messages through Assay. Default: true for hosted nodes. */
  readonly lacksTcp?: boolean;
  /** The kinds of fault that the run injects. */
  readonly wanted?: readonly FaultKind[] | undefined;
}

/** The faults that the simulator can inject into a system. */
export function abilitiesFor(
  system: System,
  { hasThreads, opensConnections, lacksTcp, wanted }: Known = {},
): Abilities {
  const { hosted, program, guest, image } = nodeTraitsOf(system);
  const server = program ?? guest ?? image;
  const unnoticed = unable(
    `the adapter of ${system.name} names no \`checksummedFiles\`, so Assay does not know in which files a node must detect a flipped bit`,
  );
  const copies: Ability =
    program && !program.knowsTraitors
      ? unable(`${system.name} does not support traitors, because the node in its adapter lacks \`knowsTraitors\``)
      : { able: true, onlyCopies: true };
  return {
    cut: ABLE,
    kill: ABLE,
    pause: hasThreads ? { able: true, ofThreads: true } : ABLE,
    power: ABLE,
    'disk-full': ABLE,
    'disk-slow': ABLE,
    'disk-unreadable': ABLE,
    'bit-flip': server && server.checksummedFiles === undefined ? unnoticed : ABLE,
    'clock-jump': ABLE,
    'clock-rate': ABLE,
    maintenance: maintenanceAbility(system),
    'transfer-leadership': abilityFromAdapter(system, 'transferLeadership'),
    'remove-member': abilityFromAdapter(system, 'changeMembership'),
    upgrade: upgradeAbility(system, wanted),
    byzantine: hosted ? byzantineAbility(system) : copies,
    delay: ABLE,
    loss: ABLE,
    duplicate: ABLE,
    reorder: ABLE,
    'disk-error': ABLE,
    'slow-apply': abilityFromAdapter(system, 'slowApply'),
    reset:
      (lacksTcp ?? hosted)
        ? unable(`the nodes of ${system.name} exchange messages, so they have no connections to reset`)
        : ABLE,
    'late-requests': opensConnections
      ? unable(`the clients of ${system.name} use their own connections, where requests cannot be delayed`)
      : ABLE,
  };
}
