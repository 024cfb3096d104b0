import type { RequestRef } from '../../../core/history/pbft/steps.js';
import type { Micros } from '../../../core/kernel/units.js';
import type { Replica } from './replica.js';
import type { SafetyRule } from './rules.js';

/** Bit flags for `ReplicaAction.what`: what a replica did, or received from another replica, for one view and digest. */
export const ACCEPTED = 1;
export const PREPARE_SENT = 2;
export const PREPARED = 4;
export const COMMIT_SENT = 8;
export const PROPOSAL_HEARD = 16;
export const PREPARE_HEARD = 32;
export const COMMIT_HEARD = 64;
/** The next two flags do not depend on a view, because an executed batch is decided in all views. */
export const EXECUTED = 512;
export const DECISION_HEARD = 1024;
/**
 * Flags for an accept or a prepare that still binds the replica. A restart clears them, unless the replica had already
 * sent the corresponding vote: a replica may forget what no other replica knows.
 */
export const STILL_ACCEPTED = 128;
export const STILL_PREPARED = 256;

/** What one replica did, or received from another one, for one view and digest of a sequence number. */
export interface ReplicaAction {
  readonly view: number;
  readonly digest: string;
  /** A set of the bits above. */
  what: number;
  readonly next: ReplicaAction | undefined;
}

/**
 * Maximum number of distinct acts kept per sender, receiver and sequence number. Without a limit, traitors could fill
 * the memory.
 */
const HEARD = 16;

/**
 * A pending check: the replica `told` relies on an act of the replica `by`, but the trace has not shown that act yet.
 */
export interface PendingClaim {
  readonly rule: SafetyRule;
  readonly by: Replica;
  readonly what: number;
  readonly view: number;
  readonly digest: string;
  readonly told: Replica;
  readonly timeUs: Micros;
}

/** The digest that was decided, and the first replica that knew of the decision. */
export interface Decision {
  readonly digest: string;
  readonly by: Replica;
  readonly timeUs: Micros;
  readonly how: 'committed' | 'learnt' | 'executed';
}

export interface Commitment {
  readonly view: number;
  readonly digest: string;
  readonly by: Replica;
  readonly timeUs: Micros;
}

export interface Execution {
  readonly requests: readonly RequestRef[];
  readonly skipped: readonly RequestRef[];
  readonly by: Replica;
  readonly timeUs: Micros;
}

/** Facts about one sequence number, over all views. */
export class SequenceFacts {
  private readonly acts: (ReplicaAction | undefined)[] = [];
  private readonly hearsay: (ReplicaAction | undefined)[] = [];
  decision: Decision | undefined;
  execution: Execution | undefined;
  /** The first commit of each view and digest. */
  readonly committed: Commitment[] = [];
  readonly claims: PendingClaim[] = [];

  constructor(
    readonly sequence: number,
    private readonly size: number,
  ) {}

  /** Records what `replica` did. */
  did({ nodeIndex }: Replica, view: number, digest: string, what: number): void {
    const known = find(this.acts[nodeIndex], view, digest);
    if (known !== undefined) known.what |= what;
    else this.acts[nodeIndex] = { view, digest, what, next: this.acts[nodeIndex] };
  }

  has({ nodeIndex }: Replica, view: number, digest: string, what: number): boolean {
    const act = find(this.acts[nodeIndex], view, digest);
    return act !== undefined && (act.what & what) === what;
  }

  /** A different digest for which the replica did one of the acts in `what` in the same view, if any. */
  otherDigest({ nodeIndex }: Replica, view: number, digest: string, what: number): string | undefined {
    for (let act = this.acts[nodeIndex]; act !== undefined; act = act.next) {
      if (act.view === view && (act.what & what) !== 0 && act.digest !== digest) return act.digest;
    }
    return undefined;
  }

  /** The views and digests for which the replica did `what`. */
  allDone({ nodeIndex }: Replica, what: number): ReplicaAction[] {
    return withBits(this.acts[nodeIndex], what);
  }

  /** Records a restart: the replica may have forgotten the acts that it had not told others about. */
  restart({ nodeIndex }: Replica): void {
    for (let act = this.acts[nodeIndex]; act !== undefined; act = act.next) {
      if ((act.what & PREPARE_SENT) === 0) act.what &= ~STILL_ACCEPTED;
      if ((act.what & COMMIT_SENT) === 0) act.what &= ~STILL_PREPARED;
    }
  }

  /** Records what `listener` received from the replica with index `author`. */
  hears(listener: Replica, author: number, view: number, digest: string, what: number): void {
    const index = listener.nodeIndex * this.size + author;
    const first = this.hearsay[index];
    const known = find(first, view, digest);
    if (known !== undefined) known.what |= what;
    else if (lengthOf(first) < HEARD) this.hearsay[index] = { view, digest, what, next: first };
  }

  /** The views and digests for which `listener` received `what` from the replica with index `author`. */
  allHeard(listener: Replica, author: number, what: number): ReplicaAction[] {
    return withBits(this.hearsay[listener.nodeIndex * this.size + author], what);
  }

  /**
   * Whether `listener` may have received `what` from `author` for this view and digest. Always true once the limit
   * {@link HEARD} is reached.
   */
  mayHaveHeard(listener: Replica, author: number, view: number, digest: string, what: number): boolean {
    const first = this.hearsay[listener.nodeIndex * this.size + author];
    const act = find(first, view, digest);
    return (act !== undefined && (act.what & what) !== 0) || lengthOf(first) === HEARD;
  }
}

function find(first: ReplicaAction | undefined, view: number, digest: string): ReplicaAction | undefined {
  let act = first;
  while (act !== undefined && (act.view !== view || act.digest !== digest)) act = act.next;
  return act;
}

function withBits(first: ReplicaAction | undefined, what: number): ReplicaAction[] {
  const acts: ReplicaAction[] = [];
  for (let act = first; act !== undefined; act = act.next) if ((act.what & what) !== 0) acts.push(act);
  return acts;
}

function lengthOf(first: ReplicaAction | undefined): number {
  let count = 0;
  for (let act = first; act !== undefined; act = act.next) count++;
  return count;
}
