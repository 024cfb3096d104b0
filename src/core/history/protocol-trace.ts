import type { NodeId } from '../kernel/ids.js';
import type { NodeStatus } from './events.js';
import type { BuiltInStep } from './trace.js';

/** What the codec of traces and the report must know about one protocol's trace. */
export interface ProtocolTraceFormat {
  /**
   * A shortened copy of the step, or of its event, for the trace file: without commands, signatures or snapshot data.
   * Undefined if there is nothing to omit, or if the step belongs to another protocol, even under the same name.
   */
  shorten(step: BuiltInStep): object | undefined;
  /** How steps change the role, term or progress of the node that takes them. Other steps are absent. */
  readonly nodeChanges: StateChangeByStep;
}

export type StateChangeByStep = {
  readonly [Name in BuiltInStep['name']]?: (
    step: Extract<BuiltInStep, { readonly name: Name }>,
    node: NodeId,
    nodes: readonly NodeId[],
  ) => NodeStateChange;
};

/** How a step changes its node. Absent fields stay as they were. */
export interface NodeStateChange {
  readonly role?: NonNullable<NodeStatus['role']>;
  /** The term, or the protocol's counterpart: PBFT's view. */
  readonly term?: number;
  /** The highest committed log index, or the highest executed sequence number. */
  readonly progress?: number;
}
