import { companionsOf } from '../../core/contracts/adapter/companions.js';
import type { Companion } from '../../core/contracts/companions.js';
import { nodeTraitsOf } from '../../core/contracts/node-traits.js';
import type { NodeCommand, ServerImage, System } from '../../core/contracts/system.js';
import { type NodeId, nodeIds } from '../../core/kernel/ids.js';
import { orUndefined } from '../../core/kernel/thrown.js';

export interface Machine {
  readonly id: NodeId;
  /** Absent for a node. */
  readonly companion?: Companion<ServerImage, NodeCommand>;
  readonly command: NodeCommand | undefined;
}

/** The machines of a cluster of the default size, so that a build does not depend on a run's number of nodes. */
export function machinesOf(system: System, options: unknown): Machine[] {
  const { guest, image } = nodeTraitsOf(system);
  const nodes = nodeIds(system.defaultNodes);
  // An adapter may refuse these options with that many nodes.
  const ofNode = (id: NodeId): Machine => ({
    id,
    command: orUndefined(() => (guest ?? image)?.command({ id, nodes, options })),
  });
  const companions = Object.entries(companionsOf(system, options)).map(([id, companion]) => ({
    id,
    companion,
    command: orUndefined(() => companion.command?.({ id, nodes, options })),
  }));
  return [...nodes.map(ofNode), ...companions];
}
