import { FAULT_KINDS } from '../ports/fault-kinds.js';
import type { FaultKind } from '../ports/faults.js';

/** What may set a failure off: a kind of fault, or `restart` for any fault after which a node has started again. */
export type FailureTrigger = FaultKind | 'restart';

export const FAILURE_TRIGGERS: readonly FailureTrigger[] = ['restart', ...FAULT_KINDS];
