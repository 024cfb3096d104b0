import type { NodeId } from '../kernel/ids.js';
import type { NodeStatus } from './events.js';

/** Whether a node reports that it is the leader. If its status has no role, that means naming itself as `leader`. */
export function leads(node: NodeId, { role, leader }: NodeStatus): boolean {
  return role === undefined ? leader === node : role === 'leader';
}
