import type { NodeId } from '../../core/kernel/ids.js';
import type { Status } from './messages.js';

/**
 * Number of consecutive STATUS messages without progress after which resending counts as failed. Resending gets two
 * chances before that. After the second STATUS the peers resend their votes, which show the replica which pre-prepares
 * it lacks. After the third they resend those pre-prepares.
 */
const STATUSES_IN_VAIN = 4;

/** What the STATUS messages of another replica show. */
export interface Lag {
  /** Its STATUS before the latest one. */
  readonly before: Status | undefined;
  /** Whether its stable checkpoint is still stuck after CHECKPOINTs were resent. */
  readonly needsProof: boolean;
  /** Whether it still cannot execute its next batch after votes were resent. */
  readonly needsDecisions: boolean;
}

/**
 * A replica's last STATUS, and how long it has been stuck. The counters say how many consecutive STATUS messages were
 * behind this replica with an unchanged `stable`, or an unchanged `executed`.
 */
interface Heard {
  readonly status: Status;
  readonly sameStable: number;
  readonly sameExecuted: number;
}

/**
 * Detects, from STATUS messages, replicas that stay behind even though their peers resend messages to them. That
 * happens if the quorum included a traitor: the traitor resends nothing, so the resent messages fall short of a quorum.
 */
export class PeerStatuses {
  private readonly heard = new Map<NodeId, Heard>();

  /** @param own the checkpoint that this replica can prove, and the sequence number that it has executed */
  add(status: Status, own: { readonly stable: number; readonly executed: number }): Lag {
    const last = this.heard.get(status.replica);
    const inARow = (field: 'stable' | 'executed', earlier = 0): number => {
      if (status[field] >= own[field]) return 0;
      return status[field] === last?.status[field] ? earlier + 1 : 1;
    };
    const sameStable = inARow('stable', last?.sameStable);
    const sameExecuted = inARow('executed', last?.sameExecuted);
    this.heard.set(status.replica, { status, sameStable, sameExecuted });
    return {
      before: last?.status,
      needsProof: sameStable >= STATUSES_IN_VAIN,
      needsDecisions: sameExecuted >= STATUSES_IN_VAIN,
    };
  }
}
