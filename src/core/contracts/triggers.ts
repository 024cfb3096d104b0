import { FAULT_KINDS } from '../ports/fault-kinds.js';
import type { FaultKind } from '../ports/faults.js';

/** What may set a failure off: a kind of fault, or `restart` for any fault after which a node has started again. */
export type Trigger = FaultKind | 'restart';

export const TRIGGERS: readonly Trigger[] = ['restart', ...FAULT_KINDS];
