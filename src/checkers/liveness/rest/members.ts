import type { NodeStatus, RunEvent } from '../../../core/history/events.js';
import { reportsLeading } from '../../../core/history/leaders.js';
import type { NodeId } from '../../../core/kernel/ids.js';
import { getOrAdd } from '../../../core/kernel/maps.js';

interface Signs {
  /**
   * The nodes connected with this one, where each node is linked to every node that it has named as its leader. All
   * nodes of a group share the same `Set` object.
   */
  group: Set<NodeId>;
  hasServed: boolean;
  /** The roles that it has reported. */
  hasFollowed: boolean;
  hasCampaigned: boolean;
  hasLed: boolean;
  term: number | undefined;
  commitIndex: number | undefined;
}

/**
 * Collects, over a whole run, the evidence that each node belongs to the cluster. Clients alone would not notice a
 * server that never joined.
 */
export class MembershipEvidence {
  private readonly signs = new Map<NodeId, Signs>();
  /** Whether the adapter reports which node each node believes to be the leader. */
  private namesLeaders = false;

  observe(event: RunEvent): void {
    if (event.kind === 'status') this.observeStatus(event.node, event.status);
    else if (event.kind === 'ok' && event.node !== undefined) this.of(event.node).hasServed = true;
  }

  observeStatus(node: NodeId, status: NodeStatus): void {
    const { role, leader, term, commitIndex } = status;
    const signs = this.of(node);
    this.namesLeaders ||= leader !== undefined;
    if (leader !== undefined && !signs.group.has(leader)) this.merge(signs.group, this.of(leader).group);
    signs.hasFollowed ||= role === 'follower';
    signs.hasCampaigned ||= role === 'candidate';
    signs.hasLed ||= reportsLeading(node, status);
    if (term !== undefined) signs.term = Math.max(term, signs.term ?? term);
    if (commitIndex !== undefined) signs.commitIndex = Math.max(commitIndex, signs.commitIndex ?? 0);
  }

  /** Whether anything in the run shows that the node is in the cluster that `leader` leads. */
  hasJoined(node: NodeId, leader: NodeId): boolean {
    const [own, leaders] = [this.of(node), this.of(leader)];
    if (own.group.has(leader)) return true;
    // The node is in a group without `leader`. That group is a separate cluster if one of its members has led. If none
    // has, accept the node: its status probably identifies leaders by something other than node names.
    if (own.group.size > 1) return ![...own.group].some((other) => this.of(other).hasLed);
    // A node that has led but never followed may be a single-node cluster of its own. Accept it only if the adapter
    // never reports leaders' names, so that there is no way to tell.
    if (own.hasLed && !own.hasFollowed) return !this.namesLeaders;
    if (own.commitIndex !== undefined && (leaders.commitIndex ?? 0) > 0) return own.commitIndex > 0;
    if (own.hasLed || own.hasServed) return true;
    if (leaders.term !== undefined && leaders.term > 0) return own.term === leaders.term && own.hasFollowed;
    return !this.namesLeaders && (own.hasFollowed || !own.hasCampaigned);
  }

  private merge(group: Set<NodeId>, other: ReadonlySet<NodeId>): void {
    for (const node of other) this.of(node).group = group.add(node);
  }

  private of(node: NodeId): Signs {
    return getOrAdd(this.signs, node, () => ({
      group: new Set([node]),
      hasServed: false,
      hasFollowed: false,
      hasCampaigned: false,
      hasLed: false,
      term: undefined,
      commitIndex: undefined,
    }));
  }
}
