import type { NodeId } from '../kernel/ids.js';
import type { NodeStatus } from './events.js';

/** Whether a node reports that it is the leader. If its status has no role, that means naming itself as `leader`. */
export function reportsLeading(node: NodeId, { role, leader }: NodeStatus): boolean {
  return role === undefined ? leader === node : role === 'leader';
}

export interface Leader {
  readonly node: NodeId;
  readonly term: number | undefined;
  /** The node whose status says so. */
  readonly witness: NodeId;
}

/** The nodes that lead by these statuses, the highest term first. A traitor leads if an honest node names it. */
export function leadersIn(statuses: ReadonlyMap<NodeId, NodeStatus>, traitors: ReadonlySet<NodeId>): Leader[] {
  const leaders: Leader[] = [];
  for (const [witness, status] of statuses) {
    if (!status.up || traitors.has(witness)) continue;
    const { leader, term } = status;
    if (reportsLeading(witness, status)) leaders.push({ node: witness, term, witness });
    else if (leader !== undefined && traitors.has(leader)) leaders.push({ node: leader, term, witness });
  }
  return leaders
    .sort((left, right) => (right.term ?? 0) - (left.term ?? 0))
    .filter(({ node }, index, all) => all.findIndex((each) => each.node === node) === index);
}
