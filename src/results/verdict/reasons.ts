// Every reason for which a finding does not count as a violation.
import type { MarkReason } from '../../core/contracts/marks.js';

/**
 * - `excused`: a correct system may do this. The check can be valid.
 * - `unproven`: it may be a bug, but the run cannot prove that. The check can be valid, with a warning.
 * - `doubted`: something other than the system may have caused it. The check is unknown.
 * - `consequence`: it follows from another finding, which is reported.
 */
export type Effect = 'excused' | 'unproven' | 'doubted' | 'consequence';

export interface Reason {
  readonly effect: Effect;
  /** Continues "Excused because …". */
  readonly because: string;
}

export const REASONS: Readonly<Record<MarkReason, Reason>> = {
  // Crashes, assertions and test commands
  'bad-disk': { effect: 'excused', because: "a fault had broken the node's disk" },
  'no-member': { effect: 'excused', because: 'the node had been removed from the cluster' },
  'lost-connection': { effect: 'excused', because: 'a thread had lost its connection' },
  shutdown: { effect: 'excused', because: 'the run was stopping the nodes' },
  traitor: { effect: 'excused', because: 'the node was a traitor' },

  // Replicas

  // Traces and histories

  // Liveness

  // Whole runs and campaigns
  'cut-off': { effect: 'doubted', because: 'the run was cut off before its end' },
  known: { effect: 'excused', because: 'it is listed as a known failure' },
};
