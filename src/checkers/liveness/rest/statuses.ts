import type { Checker } from '../../../core/contracts/checker.js';
import type { NodeStatus } from '../../../core/history/events.js';
import type { NodeId } from '../../../core/kernel/ids.js';
import type { Micros } from '../../../core/kernel/units.js';

/** A state in which there is one leader, and all other nodes are followers with the same term and commit index. */
export interface LeaderAgreement {
  readonly leader: NodeId;
  readonly followers: readonly NodeId[];
  /** The term and the commit index as one string, for detecting changes. */
  readonly state: string;
}

/** The latest status of each node in the last phase. */
export class LatestStatuses {
  private readonly latest = new Map<NodeId, NodeStatus>();

  constructor(readonly nodes: readonly NodeId[]) {}

  update(changed: Readonly<Record<NodeId, NodeStatus>>): void {
    for (const [node, status] of Object.entries(changed)) this.latest.set(node, status);
  }

  of(node: NodeId): NodeStatus {
    return this.latest.get(node) ?? { up: false };
  }

  withRole(role: NodeStatus['role']): NodeId[] {
    return this.nodes.filter((node) => this.of(node).role === role);
  }

  agreement(): LeaderAgreement | undefined {
    const [leader] = this.withRole('leader');
    const followers = this.withRole('follower');
    const [state = '', ...others] = new Set(
      this.nodes.map((node) => `${this.of(node).term} ${this.of(node).commitIndex}`),
    );
    return leader && followers.length === this.nodes.length - 1 && others.length === 0
      ? { leader, followers, state }
      : undefined;
  }

  /** Passes the statuses to a checker as `status` events. */
  tell(checker: Pick<Checker, 'observe'>, timeUs: Micros): void {
    for (const node of this.nodes) checker.observe({ kind: 'status', timeUs, node, status: this.of(node) });
  }
}
