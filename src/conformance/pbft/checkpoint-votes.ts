/** Number of checkpoints whose votes are kept. Without a limit, traitors could fill the memory with invented ones. */
const REMEMBERED = 512;

/**
 * The CHECKPOINTs that a replica received, as messages or inside a proof. Those in a proof may be forged, because traces
 * do not show signatures.
 */
export class CheckpointVotes {
  /** By sequence number, digest and author: whether the CHECKPOINT arrived as a message. */
  private readonly heard = new Map<number, Map<string, Map<number, boolean>>>();
  /** Whether some were not kept. Then any CHECKPOINT may have been received. */
  private overflowed = false;
  /** The latest checkpoint that the replica can prove, perhaps with its own CHECKPOINT: a quorum sent the same digest. */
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

  /** Whether the replica may have received this CHECKPOINT. */
  mayHave(sequence: number, digest: string, author: number): boolean {
    return this.overflowed || this.heard.get(sequence)?.get(digest)?.has(author) === true;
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
