import type { NodeId } from '../../core/kernel/ids.js';
import type { Fault } from '../../core/ports/faults.js';

/** The same fault for other nodes. A node that `rename` gives no name is left out. Undefined if the fault then hits nothing. */
export function renamedFault(fault: Fault, rename: (node: NodeId) => readonly NodeId[]): Fault | undefined {
  if ('links' in fault) {
    const links = fault.links.flatMap((link) =>
      rename(link.from).flatMap((from) => rename(link.to).map((to) => ({ from, to }))),
    );
    return links.length > 0 ? { ...fault, links } : undefined;
  }
  const nodes = fault.nodes.flatMap(rename);
  return nodes.length > 0 ? ({ ...fault, nodes } as Fault) : undefined;
}

/**
 * Says which node plays which of a schedule. Real nodes elect another leader each time, and a fault that hit the leader must do so
 * again. Two nodes swap their parts only when that is needed, so that a node that was cut off before is the same one later.
 */
export class Roles {
  /** By the name in the schedule. Absent: the node of that name. */
  private readonly players = new Map<NodeId, NodeId>();

  /** The fault for this run, in which `leader` leads where the schedule had `scheduled`. */
  cast(fault: Fault, scheduled: NodeId | undefined, leader: NodeId | undefined): Fault {
    if (scheduled !== undefined && leader !== undefined) {
      const [formerPart = leader] = [...this.players].find(([, player]) => player === leader) ?? [];
      this.players.set(formerPart, this.playerOf(scheduled));
      this.players.set(scheduled, leader);
    }
    return this.players.size === 0 ? fault : (renamedFault(fault, (node) => [this.playerOf(node)]) ?? fault);
  }

  private playerOf(part: NodeId): NodeId {
    return this.players.get(part) ?? part;
  }
}
