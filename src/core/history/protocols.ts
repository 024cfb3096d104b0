import type { NodeId } from '../kernel/ids.js';
import { multiRaftTraceFormat } from './multiraft/trace.js';
import { parallelRaftTraceFormat } from './parallel-raft/trace.js';
import { pbftTraceFormat } from './pbft/trace.js';
import type { NodeStateChange, ProtocolTraceFormat } from './protocol-trace.js';
import { raftTraceFormat } from './raft/trace.js';
import type { BuiltInStep, TraceEvent } from './trace.js';
import { isBuiltInStep } from './trace-vocabulary.js';

export const PROTOCOL_TRACES: readonly ProtocolTraceFormat[] = [
  raftTraceFormat,
  pbftTraceFormat,
  parallelRaftTraceFormat,
  multiRaftTraceFormat,
];

const CHANGES: ReadonlyMap<string, (step: BuiltInStep, node: NodeId, nodes: readonly NodeId[]) => NodeStateChange> =
  new Map(PROTOCOL_TRACES.flatMap(({ nodeChanges }) => Object.entries(nodeChanges)) as []);

/** Whether a step of this name changes the role, term or progress of its node. */
export function changesNode(name: string): boolean {
  return CHANGES.has(name);
}

export function nodeChangeOf(event: TraceEvent, nodes: readonly NodeId[]): NodeStateChange | undefined {
  const change = CHANGES.get(event.name);
  return change && isBuiltInStep(event) ? change(event, event.node, nodes) : undefined;
}
