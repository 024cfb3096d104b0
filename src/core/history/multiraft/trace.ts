import type { ProtocolTrace } from '../protocol-trace.js';
import { raftTrace } from '../raft/trace.js';

/**
 * The trace of a node with many Raft groups. Each group's steps are shortened as in Raft's trace. The node's role and
 * term are those that it has in the group `map`.
 */
export const multiRaftTrace: ProtocolTrace = {
  shorten(step) {
    if (step.name !== 'GroupStep' || !step.step) return undefined;
    const short = raftTrace.shorten(step.step);
    return short && { ...step, step: short };
  },
  nodeChanges: {
    GroupStep: ({ group, step }, node, nodes) => {
      const change = raftTrace.nodeChanges[step.name] as ((...given: unknown[]) => object) | undefined;
      return group === 'map' ? (change?.(step, node, nodes) ?? {}) : {};
    },
  },
};
