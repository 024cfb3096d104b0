import { readStateProof } from './message.js';
import { type Mismatch, mismatchOf } from './mismatch.js';
import type { PbftReader } from './reader.js';

/** Number of checkpoints whose votes are kept. Without a limit, traitors could fill the memory with invented ones. */
const REMEMBERED = 512;

/**
 * The CHECKPOINTs that a replica received, as messages or inside a proof. Those in a proof may be forged, because traces
 * do not show signatures. A relayed proof is the exception: a replica records it only if all of it is authentic.
 */
export class CheckpointVotes {
  /** By sequence number, digest and author: whether the CHECKPOINT arrived as a message. */
  private readonly heard = new Map<number, Map<string, Map<number, boolean>>>();
  /** Whether some votes were dropped at the limit. If so, any CHECKPOINT may have been received. */
  private overflowed = false;
  /**
   * The latest checkpoint for which the replica has matching digests from a quorum, possibly counting its own
   * CHECKPOINT.
   */
  proved = 0;

  constructor(private readonly quorum: number) {}

  /** @param byItself whether it arrived as a message, not inside a proof */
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
    let authors = digests.get(digest);
    if (authors === undefined) {
      authors = new Map();
      digests.set(digest, authors);
    }
    authors.set(author, byItself || authors.get(author) === true);
    if (!byItself || sequence <= this.proved) return;
    let count = 0;
    for (const isOwnWord of authors.values()) if (isOwnWord) count++;
    if (count >= this.quorum - 1) this.proved = sequence;
  }

  /** Records a relayed proof. Returns whether it has a quorum for this checkpoint; if not, it proves nothing. */
  addRelayed(reader: Pick<PbftReader, 'sequence' | 'digest' | 'message' | 'placeOf'>): boolean {
    const { sequence, digest, message } = reader;
    const matching = (readStateProof(message) ?? []).filter(
      (vote) => vote.sequence === sequence && vote.digest === digest,
    );
    const authors = new Set(matching.map(({ replica }) => reader.placeOf(replica)).filter((place) => place >= 0));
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
   * How the CHECKPOINT that the author really sent differs from this one. Undefined if none arrived for this sequence
   * number.
   */
  mismatch(sequence: number, digest: string, author: number): Mismatch | undefined {
    const came = [...(this.heard.get(sequence) ?? [])].filter(([, authors]) => authors.has(author));
    return mismatchOf(
      { view: 0, digest },
      came.map(([other]) => ({ view: 0, digest: other })),
    );
  }

  /** After a restart, the replica may still have earlier CHECKPOINTs, but only inside a proof that it had written to disk. */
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
