import { companionsOf } from '../../core/contracts/adapter/companions.js';
import type { Companion } from '../../core/contracts/companions.js';
import { nodeTraitsOf } from '../../core/contracts/node-traits.js';
import type { NodeCommand, ServerImage, System } from '../../core/contracts/system.js';
import { type NodeId, nodeIds } from '../../core/kernel/ids.js';
import { tryOrUndefined } from '../../core/kernel/thrown.js';

export interface MachineCommand {
  readonly id: NodeId;
  /** Absent for a node. */
  readonly companion?: Companion<ServerImage, NodeCommand>;
  readonly command: NodeCommand | undefined;
}

/** The machines of a cluster. It has the default size unless told, so that a build does not depend on a run's nodes. */
export function defaultMachinesOf(
  system: System,
  options: unknown,
  nodes: readonly NodeId[] = nodeIds(system.defaultNodes),
): MachineCommand[] {
  const { guest, image } = nodeTraitsOf(system);
  // An adapter may refuse these options with that many nodes.
  const ofNode = (id: NodeId): MachineCommand => ({
    id,
    command: tryOrUndefined(() => (guest ?? image)?.command({ id, nodes, options })),
  });
  const companions = Object.entries(companionsOf(system, options)).map(([id, companion]) => ({
    id,
    companion,
    command: tryOrUndefined(() => companion.command?.({ id, nodes, options })),
  }));
  return [...nodes.map(ofNode), ...companions];
}
