import type { NodeId } from '../../core/kernel/ids.js';
import type { Status } from './messages.js';

/**
 * Number of STATUS messages in a row that show that resending does not help. The second brings the votes, from which the
 * replica learns which pre-prepares it lacks. The third brings those.
 */
const STATUSES_IN_VAIN = 4;

/** What the STATUS messages of another replica show. */
export interface Lag {
  /** Its STATUS before the latest one. */
  readonly before: Status | undefined;
  /** Whether resent CHECKPOINTs have not moved its stable checkpoint. */
  readonly needsProof: boolean;
  /** Whether resent votes have not let it execute its next batch. */
  readonly needsDecisions: boolean;
}

/** The last STATUS of a replica, and in how many in a row it was behind with the same two numbers. */
interface Heard {
  readonly status: Status;
  readonly sameStable: number;
  readonly sameExecuted: number;
}

/**
 * Tells from STATUS messages who stays behind although the others resend their own messages. Those are too few if the
 * quorum included a traitor, which resends nothing.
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
