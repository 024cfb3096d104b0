import type { Phase, StatusEvent } from '../../core/history/events.js';
import { reportsLeading } from '../../core/history/leaders.js';
import type { NodeId } from '../../core/kernel/ids.js';
import { hasTrait } from '../../core/ports/fault-kinds.js';
import { type Fault, nodesOf } from '../../core/ports/faults.js';

/**
 * Counts leader changes from the status that nodes report. A new term with a leader is a change even if the same node
 * leads again.
 */
export class LeaderChangeCounter {
  changes = 0;
  /** The latest leader. */
  leader: string | undefined;
  private term = -1;
  /** Nodes whose latest status says that they are the leader. */
  private readonly leading = new Set<string>();

  get known(): boolean {
    return this.leader !== undefined;
  }

  /** Without terms, a node that is elected again looks like a node that never stopped leading. */
  get hasTerms(): boolean {
    return this.term >= 0;
  }

  observe({ node, status }: StatusEvent, phase: Phase | undefined): void {
    const wasLeading = this.leading.delete(node);
    if (!status.up) return;
    const isLeading = reportsLeading(node, status);
    if (isLeading) this.leading.add(node);
    const leader = isLeading ? node : status.leader;
    if (leader === undefined) return;
    const term = status.term ?? this.term;
    // Decide whether this is a new leader. With terms, only a higher term counts, which ignores a deposed leader that
    // still believes it leads. Without terms, only a node's own report counts, and only when it begins to lead, because
    // several nodes may claim to lead at the same time.
    const isNew = status.term === undefined ? isLeading && !wasLeading && leader !== this.leader : term > this.term;
    if (!isNew) return;
    if (this.leader !== undefined && phase !== 'setup') this.changes++;
    this.leader = leader;
    this.term = term;
  }
}

/**
 * Whether the fault takes this leader away from its followers, or asks it to hand over.
 *
 * @param quorum how many nodes can go on without it
 */
export function strikesLeader(fault: Fault, leader: NodeId, quorum: number): boolean {
  if (fault.kind === 'transfer-leadership') return true;
  // A leader that hears nobody may go on sending heartbeats, and so stay in office.
  if (fault.kind === 'cut') return fault.links.filter(({ from }) => from === leader).length >= quorum;
  return hasTrait(fault.kind, 'takes-away') && nodesOf(fault).includes(leader);
}
