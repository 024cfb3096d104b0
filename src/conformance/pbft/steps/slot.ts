import { type Content, type Mismatch, mismatchOf } from '../mismatch.js';

/** Bits for what a replica did with one digest in one view of a sequence number. */
export const ACCEPTED = 1;
export const PREPARED = 2;
export const COMMITTED = 4;

/** How often a vote was sent. */
export interface Sends {
  /** By the receiver's place. */
  readonly times: number[];
  /** Number of STATUS messages that the replica had received when it decided on the vote. */
  statuses: number;
}

/** What a replica did with one digest in one view. */
export interface Act {
  readonly view: number;
  readonly digest: string;
  /** A set of the bits above. */
  what: number;
  /** Its PREPARE, or its pre-prepare if it is the primary. */
  readonly vote: Sends;
  readonly commit: Sends;
  /** A set of the bits above: the acts that others may know about, also from before a restart. */
  promised: number;
}

export interface Vote {
  readonly view: number;
  readonly digest: string;
  /** Whether it arrived when the receiver could count it. */
  counts: boolean;
}

/** Number of different votes of one replica that are kept. A traitor can send any number. */
const REMEMBERED = 16;

/** A place that no replica has. */
const NOBODY = -1;

/** Votes of one phase, by the voter's place. */
export class PhaseVotes {
  private readonly votes: Vote[][] = [];

  add(voter: number, view: number, digest: string, counts: boolean): void {
    let votes = this.votes[voter];
    if (votes === undefined) {
      votes = [];
      this.votes[voter] = votes;
    }
    for (const known of votes) {
      if (known.view !== view || known.digest !== digest) continue;
      known.counts ||= counts;
      return;
    }
    if (votes.length < REMEMBERED) votes.push({ view, digest, counts });
  }

  /** The largest number of replicas that certainly voted for one digest in this view. */
  most(view: number): number {
    const digests = new Set(this.votes.flatMap((votes) => votes.map(({ digest }) => digest)));
    return Math.max(0, ...[...digests].map((digest) => this.counted(view, digest, NOBODY)));
  }

  /** Whether the voter may have voted for this. True if it sent too many votes to keep them all. */
  mayCount(voter: number, view: number, digest: string): boolean {
    const votes = this.votes[voter];
    if (votes === undefined) return false;
    return votes.length === REMEMBERED || votes.some((vote) => vote.view === view && vote.digest === digest);
  }

  /** How the vote that did come from the voter differs from `counted`. Undefined if none came. */
  mismatch(voter: number, counted: Content): Mismatch | undefined {
    return mismatchOf(counted, this.votes[voter] ?? []);
  }

  /** Number of votes that the receiver must count: of voters that sent no other vote for this view or a later one. */
  counted(view: number, digest: string, except: number): number {
    let count = 0;
    for (let voter = 0; voter < this.votes.length; voter++) {
      const votes = this.votes[voter];
      if (voter === except || votes === undefined) continue;
      let counts = false;
      for (const vote of votes) {
        if (vote.view < view) continue;
        counts = vote.view === view && vote.digest === digest && vote.counts;
        if (!counts) break;
      }
      if (counts) count++;
    }
    return count;
  }
}

function unsent(): Sends {
  return { times: [], statuses: 0 };
}

/** The state of one sequence number at one replica, since its latest start. */
export class StepSlot {
  /** In the order in which they began. */
  readonly acts: Act[] = [];
  readonly prepares = new PhaseVotes();
  readonly commits = new PhaseVotes();
  readonly proposals = new PhaseVotes();
  /** Those of them that arrived before their view began. */
  readonly earlyProposals = new PhaseVotes();
  /** DECIDED messages: what others say that they executed. */
  readonly decisions = new PhaseVotes();
  /** The digest that f+1 others executed, once the replica has accepted that. */
  learnt: string | undefined;
  /** The digest that the replica has executed. */
  executed: string | undefined;
  /** The latest pre-prepare that the replica accepted. */
  accepted: Act | undefined;
  /** With MACs: the last pre-prepare that the replica got from the primary itself, at a time when it could accept it. */
  offered: { readonly view: number; readonly digest: string } | undefined;
  /** What prepared last. */
  prepared: Act | undefined;
  /** Whether it has changed since the last message. */
  touched = false;

  constructor(readonly sequence: number) {}

  /** Whether this replica needs the batch of the digest here. */
  needs(digest: string): boolean {
    return this.accepted?.digest === digest || this.learnt === digest;
  }

  find(view: number, digest: string): Act | undefined {
    for (const act of this.acts) if (act.view === view && act.digest === digest) return act;
    return undefined;
  }

  act(view: number, digest: string): Act {
    let act = this.find(view, digest);
    if (act === undefined) {
      act = { view, digest, what: 0, vote: unsent(), commit: unsent(), promised: 0 };
      this.acts.push(act);
    }
    return act;
  }

  /** Another digest that was accepted in the same view. */
  otherAccepted(view: number, digest: string): Act | undefined {
    for (const act of this.acts) {
      if (act.view === view && act.digest !== digest && (act.what & ACCEPTED) !== 0) return act;
    }
    return undefined;
  }

  did(view: number, digest: string, what: number): boolean {
    const act = this.find(view, digest);
    return act !== undefined && (act.what & what) !== 0;
  }

  /** Whether this digest committed at the replica in any view, or f+1 others executed it. */
  decided(digest: string): boolean {
    if (this.learnt === digest) return true;
    return this.acts.some((act) => act.digest === digest && (act.what & COMMITTED) !== 0);
  }
}
