import type { Checker } from '../../core/contracts/checker.js';
import type { TraceContext } from '../../core/contracts/system.js';
import type { Micros } from '../../core/kernel/units.js';
import { raftStepsChecker } from './raft-steps.js';
import { RaftSafety } from './safety/raft-safety.js';
import type { Timeouts } from './safety/timers/timing.js';

/** What the check of a trace must know about an implementation of Raft. */
export interface RaftCheckSettings {
  /** Whether nodes ask for pre-votes before they raise their term. */
  readonly preVote: boolean;
  /** Whether voters ignore candidates while they hear from a leader. */
  readonly stickToLeader: boolean;
  /** How long voters ignore candidates after hearing from a leader. If absent, this duration is not checked. */
  readonly stickToLeaderUs?: Micros | undefined;
  /** Whether leaders answer reads by lease. */
  readonly leases?: boolean | undefined;
  /** The maximum duration of a lease. If absent, the expiry of leases is not checked. */
  readonly leaseUs?: Micros | undefined;
  /** The nodes' timeouts. If absent, their timers are not checked. */
  readonly timeouts?: Timeouts | undefined;
}

/** The checkers for a complete trace of one Raft cluster. */
export function raftCheckers(
  {
    nodes,
    inOrder,
    steadyClocks,
    virtualTime,
    oneClock,
  }: Omit<TraceContext<unknown>, 'options'> & { readonly oneClock?: boolean },
  { preVote, stickToLeader, stickToLeaderUs, leases, leaseUs: longest, timeouts: given }: RaftCheckSettings,
): [safety: Checker, steps: Checker] {
  // Check times only for simulated traces. Any other trace may come from nodes whose timeouts differ from these
  // settings.
  const leaseUs = inOrder ? longest : undefined;
  const timeouts = virtualTime ? given : undefined;
  const safety = new RaftSafety({ nodes, inOrder, stickToLeader, stickToLeaderUs, steadyClocks, leases, timeouts });
  return [safety.checker(), raftStepsChecker({ nodes, preVote, stickToLeader, leaseUs, inOrder, oneClock, safety })];
}
