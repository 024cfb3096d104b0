import type { NodeId } from '../../../core/kernel/ids.js';
import type { Fault } from '../../../core/ports/faults.js';
import { isSteered } from '../../../core/ports/steering.js';

/**
 * The same fault on other nodes. A node for which `rename` returns no name is dropped. Undefined if the fault then hits
 * nothing.
 */
export function faultOnOtherNodes(fault: Fault, rename: (node: NodeId) => readonly NodeId[]): Fault | undefined {
  if ('links' in fault) {
    const links = fault.links.flatMap((link) =>
      rename(link.from).flatMap((from) => rename(link.to).map((to) => ({ ...link, from, to }))),
    );
    if (links.length > 0 && isSteered(fault))
      return { ...fault, links, step: fault.step.replace(/\bn\d+\b/g, (node) => rename(node)[0] ?? 'a removed node') };
    return links.length > 0 ? { ...fault, links } : undefined;
  }
  const nodes = fault.nodes.flatMap(rename);
  return nodes.length > 0 ? ({ ...fault, nodes } as Fault) : undefined;
}

/**
 * Maps the nodes of a schedule to the nodes of this run. Real nodes elect a different leader in each run, and a fault
 * that hit the leader must do so again. The mapping changes only when the leader requires it, so that a later fault
 * still hits the node that was cut off earlier.
 */
export class NodeMapping {
  /** This run's node for each name in the schedule. If absent, it is the node of that name. */
  private readonly players = new Map<NodeId, NodeId>();

  /**
   * Renames the fault's nodes for this run. `scheduled` is the node that led at this point of the schedule, and
   * `leader` the one that leads now.
   */
  cast(fault: Fault, scheduled: NodeId | undefined, leader: NodeId | undefined): Fault {
    this.align(scheduled, leader);
    return this.players.size === 0 ? fault : (faultOnOtherNodes(fault, (node) => [this.playerOf(node)]) ?? fault);
  }

  /** Lets the node that leads now take the place of the one that led in the schedule. */
  align(scheduled: NodeId | undefined, leader: NodeId | undefined): void {
    if (scheduled === undefined || leader === undefined) return;
    this.players.set(this.partOf(leader), this.playerOf(scheduled));
    this.players.set(scheduled, leader);
  }

  /** This run's node for a name in the schedule. */
  playerOf(part: NodeId): NodeId {
    return this.players.get(part) ?? part;
  }

  /** The schedule's name for a node of this run. */
  partOf(node: NodeId): NodeId {
    return [...this.players].find(([, player]) => player === node)?.[0] ?? node;
  }
}
