import { CheckpointVotes } from './checkpoint-votes.js';
import type { Checkpoint, Digest, StableProof } from './messages.js';
import type { Pbft } from './pbft.js';
import type { StateCheckpoint } from './records.js';

/** Garbage collection (§4.3): checkpoints, their proofs, and the watermarks that follow from them. */
export class Checkpointing {
  private readonly checkpointVotes: CheckpointVotes;

  constructor(private readonly node: Pbft) {
    this.checkpointVotes = new CheckpointVotes(node.options.logWindow, node.options.checkpointInterval);
  }

  /** Whether a sequence number n is between the watermarks: h < n ≤ h + L. */
  isInWindow(sequence: number): boolean {
    const { node } = this;
    const { logWindow } = node.options;
    // Refuse numbers more than L below the proven checkpoint: `learnStable` deleted their slots, so the replica no
    // longer knows what it accepted there.
    if (sequence <= Math.max(node.stable.sequence, this.provenCheckpoint.sequence - logWindow)) return false;
    return sequence <= this.provenCheckpoint.sequence + logWindow;
  }

  /** The latest checkpoint that this replica can prove to be stable, with or without its state: the low watermark h. */
  get provenCheckpoint(): Omit<StateCheckpoint, 'data'> {
    const { node } = this;
    return node.target ?? node.stable;
  }

  takeCheckpoint(): void {
    const { node } = this;
    const sequence = node.executed;
    const { data } = node.machine.encode();
    const digest = node.keys.digest(data);
    const checkpoint = { sequence, digest, data, proof: [] };
    node.checkpoints.set(sequence, checkpoint);
    // Persist the state before announcing it. Once a quorum has sent CHECKPOINTs for it, other replicas may fetch it,
    // even if that whole quorum has restarted since.
    node.persistence.write({ kind: 'checkpoint', checkpoint });
    node.trace({ name: 'TakeCheckpoint', sequence, digest });
    const message = node.statement<Checkpoint>({ type: 'Checkpoint', sequence, digest });
    this.checkpointVotes.add(message, node.stable.sequence);
    node.broadcastWhenDurable(message);
    if (node.target?.sequence === sequence) this.learnStable(node.target);
    this.checkStable(sequence, digest);
  }

  handleCheckpoint(message: Checkpoint): void {
    const { node } = this;
    this.checkpointVotes.add(message, node.stable.sequence);
    this.checkStable(message.sequence, message.digest);
    // If the checkpoint became stable, the primary may propose more batches.
    node.normalCase.propose();
  }

  /**
   * Accepts the proof as a whole, instead of adding its CHECKPOINTs to the votes. Only a replica's first vote counts
   * there, so a traitor could spoil the proof by sending a false CHECKPOINT first.
   */
  handleStableProof({ sequence, digest, proof }: StableProof): void {
    this.learnStable({ sequence, digest, proof });
    this.node.normalCase.propose();
  }

  private checkStable(sequence: number, digest: Digest): void {
    const proof = this.checkpointVotes.for(sequence, digest);
    if (proof.length >= this.node.quorums.quorum) this.learnStable({ sequence, digest, proof });
  }

  /** Handles the proof of a stable checkpoint: CHECKPOINTs of a quorum with the same digest. */
  learnStable(proved: Omit<StateCheckpoint, 'data'>): void {
    const { node } = this;
    const { sequence, digest, proof } = proved;
    if (sequence <= node.stable.sequence) return;
    const own = node.checkpoints.get(sequence);
    if (own?.digest === digest) {
      if (sequence > node.executed) node.stateFetching.installState({ ...own, proof });
      else this.makeStable({ ...own, proof });
    } else if (sequence > this.provenCheckpoint.sequence) {
      node.target = proved;
      node.persistence.write({ kind: 'target', target: proved });
      // Delete the slots more than L below the checkpoint: only a state transfer can supply those. Keep the later ones,
      // whose batches may still be executed in order.
      const end = sequence - node.options.logWindow;
      for (const slot of node.slots.values()) if (slot.sequence <= end) node.slots.delete(slot.sequence);
    }
  }

  /** Discards everything at or below a stable checkpoint, in memory and on disk (§4.3). */
  makeStable(checkpoint: StateCheckpoint): void {
    const { node } = this;
    const { sequence, digest, proof } = checkpoint;
    node.stable = checkpoint;
    node.trace({ name: 'StabilizeCheckpoint', sequence, digest, by: proof.map(({ replica }) => replica) });
    for (const slot of node.slots.values()) if (slot.sequence <= sequence) node.slots.delete(slot.sequence);
    for (const taken of node.checkpoints.keys()) if (taken <= sequence) node.checkpoints.delete(taken);
    node.batches.forgetUpTo(sequence, new Set([...node.slots.values()].flatMap(({ needed }) => needed)));
    this.checkpointVotes.forgetUpTo(sequence);
    if (node.target !== undefined && node.target.sequence <= sequence) node.target = undefined;
    if (node.lastSequence < sequence) node.lastSequence = sequence;
    node.persistence.replace(node.recovery.records());
  }
}
