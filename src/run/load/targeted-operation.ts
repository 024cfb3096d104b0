import type { Operation } from '../../core/history/events.js';
import { onlyReads } from '../../core/history/only-reads.js';
import type { NodeId } from '../../core/kernel/ids.js';

/** Asks for one of the workload's next operations, and sends it to a node. Only the workload knows which values are unused. */
export interface TargetedOperation {
  /** Undefined: the client chooses. */
  readonly node: NodeId | undefined;
  /** Whether it looks for an update. Default: false. */
  readonly isUpdate?: boolean;
  /** Whether it takes the first that it gets, so that any workload of the run may draw it. Default: false. */
  readonly takesAny?: boolean;
  /** The operation whose key it looks for, if any. Only that operation's workload can draw one. */
  like?(): Operation | undefined;
  /** Whether to take this one. If not, the workload is told that it failed, and draws the next. */
  takes(operation: Operation, skipped: number): boolean;
}

/** How many operations are drawn to find an update of the right key, and then to find any update. */
const DRAWS = { forKey: 48, inAll: 64 } as const;

interface WantedUpdate {
  /** An operation whose key the update should have. Default: any key. */
  readonly like?: Operation | undefined;
  /** Whether the workload bears it that some of its draws are never invoked. Default: true. */
  readonly maySkip?: boolean;
  readonly onTaken?: (update: Operation) => void;
}

/** The workload's next update, for this node. */
export function updateForNode(node: NodeId, { like, maySkip = true, onTaken }: WantedUpdate): TargetedOperation {
  const keys = like ? keysOf(like) : [];
  const isOfKey = (operation: Operation) => keys.length === 0 || keysOf(operation).some((key) => keys.includes(key));
  return {
    node,
    isUpdate: true,
    like: () => like,
    takes(operation, skipped) {
      const isWanted = !onlyReads(operation) && (!maySkip || skipped >= DRAWS.forKey || isOfKey(operation));
      if (isWanted) onTaken?.(operation);
      return isWanted || !maySkip || skipped >= DRAWS.inAll;
    },
  };
}

/** The workload's next operation, and an update of the same key. Ask for them in this order. */
export function conflictForNode(node: NodeId, maySkip: boolean): [TargetedOperation, TargetedOperation] {
  let update = updateForNode(node, { maySkip });
  const takesFirst = (like: Operation): boolean => {
    update = updateForNode(node, { like, maySkip });
    return true;
  };
  return [
    { node, takes: takesFirst },
    { ...update, like: () => update.like?.(), takes: (operation, skipped) => update.takes(operation, skipped) },
  ];
}

function keysOf({ f, key, value }: Operation): unknown[] {
  if (key !== undefined) return [key];
  return f === 'txn' && Array.isArray(value) ? value.flatMap((step) => (Array.isArray(step) ? [step[1]] : [])) : [];
}

const drawn = new WeakMap<Operation, Operation>();

/** The operation for this node, unless it names one itself. */
export function targetedAtNode(operation: Operation, node: NodeId | undefined): Operation {
  if (node === undefined || operation.node !== undefined) return operation;
  const aimed = { ...operation, node };
  drawn.set(aimed, operation);
  return aimed;
}

/** The object that the workload has drawn, by which it may know the operation. */
export function originalOperation(operation: Operation): Operation {
  return drawn.get(operation) ?? operation;
}
