import type { NodeId } from '../kernel/ids.js';
import type { NodeStatus } from './events.js';
import type { MultiRaftStep } from './multiraft/steps.js';
import { multiRaftTrace } from './multiraft/trace.js';
import type { ParallelRaftStep } from './parallel-raft/steps.js';
import { parallelRaftTrace } from './parallel-raft/trace.js';
import type { PbftStep } from './pbft/steps.js';
import { pbftTrace } from './pbft/trace.js';
import type { RaftStep } from './raft/steps.js';
import { raftTrace } from './raft/trace.js';
import type { TraceEvent } from './trace.js';
import { isBuiltInStep } from './trace-vocabulary.js';

/** Steps of Assay's own protocols. A new protocol adds its steps here, and its trace below. */
export type BuiltInStep = RaftStep | PbftStep | ParallelRaftStep | MultiRaftStep;

export const PROTOCOL_TRACES: readonly ProtocolTrace[] = [raftTrace, pbftTrace, parallelRaftTrace, multiRaftTrace];

/** What the codec of traces and the report must know about one protocol's trace. */
export interface ProtocolTrace {
  /**
   * A copy of the step, or of its event, for the trace's file: commands, signatures or the bytes of snapshots are left out.
   * Undefined if the step is another protocol's, even under the same name, or if nothing is left out.
   */
  shorten(step: BuiltInStep): object | undefined;
  /** How steps change the role, term or progress of the node that takes them. Other steps are absent. */
  readonly nodeChanges: NodeChanges;
}

export type NodeChanges = {
  readonly [Name in BuiltInStep['name']]?: (
    step: Extract<BuiltInStep, { readonly name: Name }>,
    node: NodeId,
    nodes: readonly NodeId[],
  ) => NodeChange;
};

/** Absent fields stay as they were. */
export interface NodeChange {
  readonly role?: NonNullable<NodeStatus['role']>;
  /** The term, or the protocol's counterpart: PBFT's view. */
  readonly term?: number;
  /** The highest committed log index, or the highest executed sequence number. */
  readonly progress?: number;
}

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
