import type { ProtocolTraceFormat } from '../protocol-trace.js';
import { raftTraceFormat } from '../raft/trace.js';

/**
 * The trace of a node with many Raft groups. Each group's steps are shortened as in Raft's trace. The node's role and
 * term are those that it has in the group `map`.
 */
export const multiRaftTraceFormat: ProtocolTraceFormat = {
  shorten(step) {
    if (step.name !== 'GroupStep' || !step.step) return undefined;
    const short = raftTraceFormat.shorten(step.step);
    return short && { ...step, step: short };
  },
  nodeChanges: {
    GroupStep: ({ group, step }, node, nodes) => {
      const change = raftTraceFormat.nodeChanges[step.name] as ((...given: unknown[]) => object) | undefined;
      return group === 'map' ? (change?.(step, node, nodes) ?? {}) : {};
    },
  },
};
