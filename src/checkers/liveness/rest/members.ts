import type { NodeStatus, RunEvent } from '../../../core/history/events.js';
import type { NodeId } from '../../../core/kernel/ids.js';

interface Signs {
  /** It named another node as its leader, or another named it. */
  isLinked: boolean;
  hasServed: boolean;
  /** It has reported the role `follower`, and the role `leader`. */
  hasFollowed: boolean;
  hasLed: boolean;
  term: number | undefined;
  commitIndex: number | undefined;
}

/** Collects, over a whole run, the signs that each node belongs to the cluster. Clients do not notice servers that never joined it. */
export class Members {
  private readonly signs = new Map<NodeId, Signs>();
  /** Whether the adapter reports whom a node takes for the leader. */
  private namesLeaders = false;

  observe(event: RunEvent): void {
    if (event.kind === 'status') this.observeStatus(event.node, event.status);
    else if (event.kind === 'ok' && event.node !== undefined) this.of(event.node).hasServed = true;
  }

  observeStatus(node: NodeId, { role, leader, term, commitIndex }: NodeStatus): void {
    const signs = this.of(node);
    this.namesLeaders ||= leader !== undefined;
    if (leader !== undefined && leader !== node) signs.isLinked = this.of(leader).isLinked = true;
    signs.hasFollowed ||= role === 'follower';
    signs.hasLed ||= role === 'leader';
    if (term !== undefined) signs.term = Math.max(term, signs.term ?? term);
    if (commitIndex !== undefined) signs.commitIndex = Math.max(commitIndex, signs.commitIndex ?? 0);
  }

  /** Whether anything in the run shows that the node is in the cluster that `leader` leads. */
  hasJoined(node: NodeId, leader: NodeId): boolean {
    const [own, leaders] = [this.of(node), this.of(leader)];
    if (node === leader || own.isLinked) return true;
    // It has led from the start, so it may be a cluster of its own.
    if (own.hasLed && !own.hasFollowed) return !this.namesLeaders;
    if (own.commitIndex !== undefined && (leaders.commitIndex ?? 0) > 0) return own.commitIndex > 0;
    if (own.hasLed || own.hasServed) return true;
    if (leaders.term !== undefined && leaders.term > 0) return own.term === leaders.term && own.hasFollowed;
    return !this.namesLeaders;
  }

  private of(node: NodeId): Signs {
    let signs = this.signs.get(node);
    if (!signs) {
      const unknown = { term: undefined, commitIndex: undefined };
      signs = { isLinked: false, hasServed: false, hasFollowed: false, hasLed: false, ...unknown };
      this.signs.set(node, signs);
    }
    return signs;
  }
}
