import type { NodeId } from '../kernel/ids.js';
import { multiRaftTrace } from './multiraft/trace.js';
import { parallelRaftTrace } from './parallel-raft/trace.js';
import { pbftTrace } from './pbft/trace.js';
import type { NodeChange, ProtocolTrace } from './protocol-trace.js';
import { raftTrace } from './raft/trace.js';
import type { BuiltInStep, TraceEvent } from './trace.js';
import { isBuiltInStep } from './trace-vocabulary.js';

export const PROTOCOL_TRACES: readonly ProtocolTrace[] = [raftTrace, pbftTrace, parallelRaftTrace, multiRaftTrace];

const CHANGES: ReadonlyMap<string, (step: BuiltInStep, node: NodeId, nodes: readonly NodeId[]) => NodeChange> = new Map(
  PROTOCOL_TRACES.flatMap(({ nodeChanges }) => Object.entries(nodeChanges)) as [],
);

/** Whether a step of this name changes the role, term or progress of its node. */
export function changesNode(name: string): boolean {
  return CHANGES.has(name);
}

export function nodeChangeOf(event: TraceEvent, nodes: readonly NodeId[]): NodeChange | undefined {
  const change = CHANGES.get(event.name);
  return change && isBuiltInStep(event) ? change(event, event.node, nodes) : undefined;
}
