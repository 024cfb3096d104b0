import type { Operation } from '../../core/history/events.js';
import type { NodeId } from '../../core/kernel/ids.js';

/** Asks for one of the workload's next operations, and sends it to a node. Only the workload knows which values are unused. */
export interface Aimed {
  readonly node: NodeId;
  /** Whether to take this one. If not, the workload is told that it failed, and draws the next. */
  takes(operation: Operation, skipped: number): boolean;
}

const drawn = new WeakMap<Operation, Operation>();

/** The operation for this node, unless it names one itself. */
export function aimedAt(operation: Operation, node: NodeId | undefined): Operation {
  if (node === undefined || operation.node !== undefined) return operation;
  const aimed = { ...operation, node };
  drawn.set(aimed, operation);
  return aimed;
}

/** The object that the workload has drawn, by which it may know the operation. */
export function asDrawn(operation: Operation): Operation {
  return drawn.get(operation) ?? operation;
}
