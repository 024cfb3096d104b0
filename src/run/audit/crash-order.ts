import type { NodeId } from '../../core/kernel/ids.js';
import type { Random } from '../../core/kernel/random.js';

/** The share of the audits in which the leader may be a witness although no disk speaks for that. */
const LEADER_SHARE = 0.15;

/** What makes a node likely to lose an update. */
export interface Suspicions {
  readonly leader: NodeId | undefined;
  /** Nodes that have returned with less before, or that hold unsynced writes as the power fails. */
  readonly suspects: readonly NodeId[];
}

/**
 * Chooses the parts that nodes play in the crash of an audit. The absent ones are down while a bare quorum acknowledges
 * an update. They then return with the witnesses, which are as few of that quorum as they need. So the update survives
 * only if a witness has stored it, and a witness will lead. The nodes take turns at that.
 */
export class CrashOrder {
  /** The node that has been a witness least recently comes first. */
  private turns: readonly NodeId[];
  private audits = 0;

  constructor(
    nodes: readonly NodeId[],
    private readonly quorum: number,
    private readonly random: Random,
  ) {
    this.turns = random.shuffle(nodes);
  }

  /** As many nodes as the cluster can spare. The leader stays, which saves an election. */
  absent({ leader, suspects }: Suspicions): NodeId[] {
    const spare = Math.max(0, Math.min(this.turns.length - this.quorum, this.quorum - 1));
    const rank = (node: NodeId) => (node === leader ? 2 : suspects.includes(node) ? 1 : 0);
    return sortedBy(this.turns.toReversed(), rank).slice(0, spare);
  }

  witnesses(absent: readonly NodeId[], { leader, suspects }: Suspicions): NodeId[] {
    // A program may also hold an update back in its own buffers, which no disk shows.
    const leadersRank = this.audits++ > 0 && this.random.chance(LEADER_SHARE) ? -1 : 1;
    const rank = (node: NodeId) => (suspects.includes(node) ? 0 : 3) + (node === leader ? leadersRank : 0);
    const present = this.turns.filter((node) => !absent.includes(node));
    const chosen = sortedBy(present, rank).slice(0, this.quorum - absent.length);
    this.turns = [...this.turns.filter((node) => !chosen.includes(node)), ...chosen];
    return chosen;
  }
}

function sortedBy(nodes: readonly NodeId[], rank: (node: NodeId) => number): NodeId[] {
  return nodes.toSorted((left, right) => rank(left) - rank(right));
}
