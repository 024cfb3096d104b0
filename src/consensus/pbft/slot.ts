import type { NodeId } from '../../core/kernel/ids.js';
import type { Commit, Digest, PrePrepare, Prepare, PreparedClaim, Proposal } from './messages.js';

/**
 * The votes of one phase for one sequence number. Only one vote per replica is kept, so that traitors cannot exhaust
 * memory: the first vote in the latest view in which that replica voted. That view may be ahead of this replica's own,
 * because messages are reordered.
 */
export class Votes<Vote extends Prepare | Commit> {
  private readonly byReplica = new Map<NodeId, Vote>();

  /** Does nothing if the replica has voted in this view or a later one. */
  add(vote: Vote): void {
    const earlier = this.byReplica.get(vote.replica);
    if (earlier === undefined || earlier.view < vote.view) this.byReplica.set(vote.replica, vote);
  }

  of(replica: NodeId): Vote | undefined {
    return this.byReplica.get(replica);
  }

  /** Length of the list that {@link for} would return, without building the list: this runs for every vote. */
  count(view: number, digest: Digest): number {
    let count = 0;
    for (const vote of this.byReplica.values()) if (vote.view === view && vote.digest === digest) count++;
    return count;
  }

  /** The votes for this digest in this view. */
  for(view: number, digest: Digest): Vote[] {
    const votes: Vote[] = [];
    for (const vote of this.byReplica.values()) {
      if (vote.view === view && vote.digest === digest) votes.push(vote);
    }
    return votes;
  }
}

/** Everything that a replica knows about one sequence number. */
export class Slot {
  /** The last pre-prepare that the replica accepted, which may be of an earlier view. */
  accepted: PrePrepare | undefined;
  readonly prepares = new Votes<Prepare>();
  readonly commits = new Votes<Commit>();
  /** A pre-prepare for a view that is not active yet. */
  early: Proposal | undefined;
  /** A pre-prepare with requests that this replica cannot authenticate by itself. */
  unverified: Proposal | undefined;
  /** The last batch that prepared here, for the next VIEW-CHANGE: an element of P. */
  prepared: PreparedClaim | undefined;
  /** The latest view in which the replica pre-prepared each digest: elements of Q (thesis §3.2.4). */
  readonly prePrepared = new Map<Digest, number>();
  /** Whether `accepted` is committed-local. */
  committed = false;
  /** The first digest that each other replica reported as decided. */
  readonly decisions = new Map<NodeId, Digest>();
  /** Digest of the batch that this replica executed, or that f+1 others reported as decided. */
  decided: Digest | undefined;

  constructor(readonly sequence: number) {}

  /** The predicate prepared(m, v, n, i) for the accepted pre-prepare (§4.2). */
  get isPrepared(): boolean {
    const { accepted, prepared } = this;
    return accepted !== undefined && prepared?.view === accepted.view && prepared.digest === accepted.digest;
  }

  /** Digests of the batches that this slot needs. */
  get needed(): Digest[] {
    const { accepted, decided } = this;
    return [accepted?.digest, decided].filter((digest) => digest !== undefined);
  }

  accept(prePrepare: PrePrepare): void {
    this.accepted = prePrepare;
    this.committed = false;
    this.prePrepared.set(prePrepare.digest, prePrepare.view);
  }
}
