import type { FaultEvent } from '../../core/history/events.js';

/**
 * Whether this is the heal of a fault of the network that its probe did not confirm. The fault may then still be in force, and
 * the harness is to blame for it. A node that does not come back is different: that may be the system's fault.
 */
export function leavesLinksUnhealed({ phase, probe, fault }: FaultEvent): boolean {
  return phase === 'heal' && !probe.confirmed && 'links' in fault;
}

/** Whether the harness has given up adding removed nodes again. They do not count towards a quorum from then on. */
export function leavesOutsiders({ phase, probe, fault }: FaultEvent): boolean {
  return phase === 'heal' && !probe.confirmed && fault.kind === 'remove-member';
}
