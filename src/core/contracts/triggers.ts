import { FAULT_KINDS, type FaultKind } from '../ports/faults.js';

/** What may set a failure off: a kind of fault, or `restart` for any fault after which a node has started again. */
export type Trigger = FaultKind | 'restart';

export const TRIGGERS: readonly Trigger[] = ['restart', ...FAULT_KINDS];

/** The kinds of fault that always restart their nodes. */
export const RESTARTING: readonly FaultKind[] = ['kill', 'power', 'disk-unreadable', 'bit-flip', 'upgrade'];
