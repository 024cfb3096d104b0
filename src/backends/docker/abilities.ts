import { posix } from 'node:path';
import { nodeTraitsOf } from '../../core/contracts/node-traits.js';
import type { Abilities, System } from '../../core/contracts/system.js';
import { hasTrait, kindsWith } from '../../core/ports/fault-kinds.js';
import type { FaultKind, FaultSupport } from '../../core/ports/faults.js';
import { abilityFromAdapter, CAN_INJECT, cannotInject } from '../ability.js';
import { byzantineAbility } from '../byzantine.js';
import { maintenanceAbility } from '../maintenance.js';
import { isInFolder } from '../start-and-volumes/volume-owners.js';
import { upgradeAbility } from '../upgrades.js';
import { DATA_DIR } from './containers/first-files.js';
import { serverTraitsOf } from './server.js';

/** Faults that a library in the server's process injects. */
export const PRELOAD_FAULTS: readonly FaultKind[] = ['clock-jump', 'disk-slow'];

/**
 * For each kind of fault, whether this backend can inject it into the system, and if not, why.
 *
 * @param wanted the kinds of fault that the run injects
 */
export function abilitiesFor(system: System, wanted: readonly FaultKind[] = []): Abilities {
  const abilities: Record<FaultKind, FaultSupport> = {
    cut: CAN_INJECT,
    kill: CAN_INJECT,
    pause: CAN_INJECT,
    power: CAN_INJECT,
    'disk-full': CAN_INJECT,
    'disk-slow': CAN_INJECT,
    'disk-unreadable': CAN_INJECT,
    'bit-flip': CAN_INJECT,
    'clock-jump': CAN_INJECT,
    'clock-rate': CAN_INJECT,
    maintenance: maintenanceAbility(system),
    'transfer-leadership': abilityFromAdapter(system, 'transferLeadership'),
    'remove-member': abilityFromAdapter(system, 'changeMembership'),
    upgrade: upgradeAbility(system, wanted),
    byzantine: byzantineAbility(system),
    delay: CAN_INJECT,
    loss: CAN_INJECT,
    duplicate: cannotInject(
      'containers communicate over TCP, and TCP drops duplicates, so no server would see them. Try --backend sim',
    ),
    reorder: cannotInject(
      'containers communicate over TCP, and TCP restores the order of packets, so a server would only see a delay. Try --backend sim',
    ),
    'late-requests': cannotInject(
      "clients connect directly to a container's port, so nothing can delay a request. Try --backend sim",
    ),
    'disk-error': cannotInject('Assay cannot make one specific write or sync fail on a real disk. Try --backend sim'),
    'slow-apply': cannotInject("only the simulator slows a node's state machine. Try --backend sim"),
    reset: cannotInject('in Docker, Assay cannot see when a server writes to a connection. Try --backend sim'),
  };
  const server = serverTraitsOf(system);
  if (server.checksummedFiles === undefined) {
    abilities['bit-flip'] = cannotInject(
      `the adapter of ${system.name} names no \`checksummedFiles\`, so Assay does not know in which files the server must detect a flipped bit`,
    );
  }
  if (server.dataFolder === undefined) {
    const reason = cannotInject(
      `the adapter of ${system.name} names no \`dataFolder\`, so Assay does not know where its data is`,
    );
    for (const kind of kindsWith('needs-own-disk')) abilities[kind] = reason;
  }
  const volume = sharedDataVolume(system);
  if (volume !== undefined) {
    const reason = cannotInject(
      `this fault needs a separate file system for the server, but other containers may share the server's data through the volume ${volume}. Try --backend sim`,
    );
    for (const kind of kindsWith('needs-own-disk')) if (abilities[kind].able) abilities[kind] = reason;
    if (system.returnsEmpty && abilities['remove-member'].able) abilities['remove-member'] = reason;
  }
  if (!nodeTraitsOf(system).hosted) {
    abilities['clock-rate'] = cannotInject(
      `in Docker, Assay can change the clock rate only for TypeScript state machines, not for ${system.name}`,
    );
  }
  const { immune } = server;
  if (immune['clock-jump'] !== undefined && abilities['disk-slow'].able) {
    // Refuse slow disks too. Their probe measures a separate process, so it would confirm the fault even though the
    // server is unaffected.
    abilities['disk-slow'] = cannotInject(
      `Assay delays syncs with a preloaded library, and such libraries have no effect on ${system.name} (${immune['clock-jump']})`,
    );
  }
  for (const [kind, reason] of Object.entries(immune)) abilities[kind as FaultKind] = cannotInject(reason);
  return abilities;
}

/** Whether this system's servers need a disk of their own for faults of this kind. */
export function needsOwnDisk(system: System, kind: FaultKind): boolean {
  if (sharedDataVolume(system) !== undefined) return false;
  if (kind === 'remove-member') {
    // A server that returns empty needs its data wiped. The engine can wipe only Assay's own data folder, so a server
    // with any other data folder needs a disk that can be replaced.
    const { dataFolder = DATA_DIR } = serverTraitsOf(system);
    return system.returnsEmpty === true && !`${dataFolder}/`.startsWith(`${DATA_DIR}/`);
  }
  // Assay's own nodes need no disk for power failures, because they drop their unsynced writes themselves.
  return hasTrait(kind, 'needs-own-disk') && !(kind === 'power' && nodeTraitsOf(system).hosted);
}

/** A volume through which another machine may see a node's data. It would not see a disk that is mounted there. */
function sharedDataVolume(system: System): string | undefined {
  const { perNode = {} } = serverTraitsOf(system);
  const all = Object.entries(perNode).flatMap(([id, { volumes = [] }]) => volumes.map((each) => ({ ...each, id })));
  return all.find(({ id, name, path }) => {
    const { dataFolder } = serverTraitsOf(system, id);
    if (dataFolder === undefined) return false;
    const [data, folder] = [posix.resolve('/', dataFolder), posix.resolve('/', path)];
    const isShared = system.companions !== undefined || all.some((other) => other.name === name && other.id !== id);
    return isShared && (isInFolder(data, folder) || isInFolder(folder, data));
  })?.name;
}
