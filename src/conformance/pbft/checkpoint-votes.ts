import { getOrAdd } from '../../core/kernel/maps.js';
import { readStateProof } from './message.js';
import { type Mismatch, mismatchOf } from './mismatch.js';
import type { PbftReader } from './reader.js';

/**
 * Maximum number of checkpoints whose votes are kept. Without a limit, traitors could fill the memory with invented
 * checkpoints.
 */
const REMEMBERED = 512;

/**
 * The CHECKPOINTs that a replica received, as separate messages or inside a proof. A CHECKPOINT inside a proof may be
 * forged, and the trace cannot tell, because it does not show signatures. A relayed proof (`StableProof`) is the
 * exception: a replica records one only after verifying all its signatures.
 */
export class CheckpointVotes {
  /**
   * The received votes, by sequence number, digest and author. The value is true if the CHECKPOINT arrived as a
   * separate message, and false if only inside a proof.
   */
  private readonly heard = new Map<number, Map<string, Map<number, boolean>>>();
  /**
   * Whether votes were dropped because of {@link REMEMBERED}. From then on, the check assumes that any CHECKPOINT may
   * have been received.
   */
  private overflowed = false;
  /**
   * The latest checkpoint for which the replica has matching digests from a quorum, possibly counting its own
   * CHECKPOINT.
   */
  proved = 0;

  constructor(private readonly quorum: number) {}

  /**
   * Records a CHECKPOINT from `author`.
   *
   * @param byItself whether it arrived as a separate message, not inside a proof
   */
  add(sequence: number, digest: string, author: number, byItself: boolean): void {
    let digests = this.heard.get(sequence);
    if (digests === undefined) {
      if (this.heard.size === REMEMBERED) {
        this.overflowed = true;
        return;
      }
      digests = new Map();
      this.heard.set(sequence, digests);
    }
    const authors = getOrAdd(digests, digest, () => new Map());
    authors.set(author, byItself || authors.get(author) === true);
    if (!byItself || sequence <= this.proved) return;
    let count = 0;
    for (const isOwnWord of authors.values()) if (isOwnWord) count++;
    if (count >= this.quorum - 1) this.proved = sequence;
  }

  /** Records a relayed proof. Returns whether it has a quorum for this checkpoint; if not, it proves nothing. */
  addRelayed(reader: Pick<PbftReader, 'sequence' | 'digest' | 'message' | 'nodeIndexOf'>): boolean {
    const { sequence, digest, message } = reader;
    const matching = (readStateProof(message) ?? []).filter(
      (vote) => vote.sequence === sequence && vote.digest === digest,
    );
    const authors = new Set(
      matching.map(({ replica }) => reader.nodeIndexOf(replica)).filter((nodeIndex) => nodeIndex >= 0),
    );
    for (const author of authors) this.add(sequence, digest, author, false);
    if (authors.size < this.quorum) return false;
    this.proved = Math.max(this.proved, sequence);
    return true;
  }

  /** Whether the replica may have received this CHECKPOINT. */
  mayHave(sequence: number, digest: string, author: number): boolean {
    return this.overflowed || this.heard.get(sequence)?.get(digest)?.has(author) === true;
  }

  /**
   * Describes how the CHECKPOINT received from `author` differs from `digest`. Undefined if the author sent none for
   * this sequence number.
   */
  mismatch(sequence: number, digest: string, author: number): Mismatch | undefined {
    const came = [...(this.heard.get(sequence) ?? [])].filter(([, authors]) => authors.has(author));
    return mismatchOf(
      { view: 0, digest },
      came.map(([other]) => ({ view: 0, digest: other })),
    );
  }

  /**
   * Marks all votes as received only inside a proof. After a restart, the replica still has a CHECKPOINT only if it was
   * part of a proof on its disk.
   */
  restart(): void {
    for (const digests of this.heard.values()) {
      for (const authors of digests.values()) for (const author of authors.keys()) authors.set(author, false);
    }
  }

  /** Forgets checkpoints before the stable one. */
  forget(stable: number): void {
    for (const sequence of this.heard.keys()) if (sequence < stable) this.heard.delete(sequence);
  }
}
