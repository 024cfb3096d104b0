import type { NodeId } from '../../core/kernel/ids.js';
import type { Checkpoint, Digest } from './messages.js';

/**
 * CHECKPOINT messages above the stable checkpoint. For each replica, keeps all messages within the window and the
 * latest one beyond it. A quorum of messages beyond the window shows a lagging replica which state to fetch.
 */
export class CheckpointVotes {
  private readonly byReplica = new Map<NodeId, Map<number, Checkpoint>>();

  constructor(
    private readonly window: number,
    private readonly interval: number,
  ) {}

  add(vote: Checkpoint, stable: number): void {
    if (vote.sequence <= stable) return;
    let votes = this.byReplica.get(vote.replica);
    if (votes === undefined) {
      votes = new Map();
      this.byReplica.set(vote.replica, votes);
    }
    if (vote.sequence <= stable + this.window) {
      // Only the first CHECKPOINT of a replica for a sequence number counts.
      if (vote.sequence % this.interval === 0 && !votes.has(vote.sequence)) votes.set(vote.sequence, vote);
      return;
    }
    for (const sequence of votes.keys()) {
      if (sequence <= stable + this.window) continue;
      if (sequence >= vote.sequence) return;
      votes.delete(sequence);
    }
    votes.set(vote.sequence, vote);
  }

  for(sequence: number, digest: Digest): Checkpoint[] {
    const votes: Checkpoint[] = [];
    for (const ofReplica of this.byReplica.values()) {
      const vote = ofReplica.get(sequence);
      if (vote?.digest === digest) votes.push(vote);
    }
    return votes;
  }

  forgetUpTo(stable: number): void {
    for (const votes of this.byReplica.values()) {
      for (const sequence of votes.keys()) if (sequence <= stable) votes.delete(sequence);
    }
  }
}
