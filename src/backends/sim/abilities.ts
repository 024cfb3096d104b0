import { nodeTraitsOf } from '../../core/contracts/node-traits.js';
import type { Abilities, System } from '../../core/contracts/system.js';
import type { FaultKind, FaultSupport } from '../../core/ports/faults.js';
import { abilityFromAdapter, CAN_INJECT, cannotInject } from '../ability.js';
import { byzantineAbility } from '../byzantine.js';
import { maintenanceAbility } from '../maintenance.js';
import { upgradeAbility } from '../upgrades.js';

interface Known {
  readonly hasThreads?: boolean;
  /** Whether the adapter's clients open their own connections, instead of using `requests`. */
  readonly opensConnections?: boolean;
  /** Whether the nodes only exchange messages through Assay. Default: true for hosted nodes. */
  readonly lacksTcp?: boolean;
  /** Whether Assay may be able to read Raft's messages between the guests. */
  readonly hasRaftMessages?: boolean;
  /** The kinds of fault that the run injects. */
  readonly wanted?: readonly FaultKind[] | undefined;
}

/** The faults that the simulator can inject into a system. */
export function abilitiesFor(
  system: System,
  { hasThreads, opensConnections, lacksTcp, hasRaftMessages, wanted }: Known = {},
): Abilities {
  const { hosted, program, guest, image } = nodeTraitsOf(system);
  const server = program ?? guest ?? image;
  const unnoticed = cannotInject(
    `the adapter of ${system.name} names no \`checksummedFiles\`, so Assay does not know in which files a node must detect a flipped bit`,
  );
  const copies: FaultSupport =
    program && !program.knowsTraitors
      ? cannotInject(
          `${system.name} does not support traitors, because the node in its adapter lacks \`knowsTraitors\``,
        )
      : { able: true, onlyCopies: true };
  return {
    cut: (hosted?.speaksRaft ?? hasRaftMessages) ? { able: true, steers: true } : CAN_INJECT,
    kill: CAN_INJECT,
    pause: hasThreads ? { able: true, ofThreads: true } : CAN_INJECT,
    power: CAN_INJECT,
    'disk-full': CAN_INJECT,
    'disk-slow': CAN_INJECT,
    'disk-unreadable': CAN_INJECT,
    'bit-flip': server && server.checksummedFiles === undefined ? unnoticed : CAN_INJECT,
    'clock-jump': CAN_INJECT,
    'clock-rate': CAN_INJECT,
    maintenance: maintenanceAbility(system),
    'transfer-leadership': abilityFromAdapter(system, 'transferLeadership'),
    'remove-member': abilityFromAdapter(system, 'changeMembership'),
    upgrade: upgradeAbility(system, wanted),
    byzantine: hosted ? byzantineAbility(system) : copies,
    delay: CAN_INJECT,
    loss: CAN_INJECT,
    duplicate: CAN_INJECT,
    reorder: CAN_INJECT,
    'disk-error': CAN_INJECT,
    'slow-apply': abilityFromAdapter(system, 'slowApply'),
    reset:
      (lacksTcp ?? hosted)
        ? cannotInject(`the nodes of ${system.name} exchange messages, so they have no connections to reset`)
        : CAN_INJECT,
    'late-requests': opensConnections
      ? cannotInject(`the clients of ${system.name} use their own connections, where requests cannot be delayed`)
      : CAN_INJECT,
  };
}
