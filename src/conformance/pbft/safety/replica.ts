import type { NodeId } from '../../../core/kernel/ids.js';
import type { Micros } from '../../../core/kernel/units.js';
import { CheckpointVotes } from '../checkpoint-votes.js';

/** The view and digest that prepared at a sequence number. */
export interface Certificate {
  readonly view: number;
  readonly digest: string;
}

/** A view, with the checkpoint and proposals that it began with when a replica entered it. */
export interface EnteredView {
  readonly view: number;
  /** min-s of the paper: the stable checkpoint with which the view begins. */
  readonly stable: number;
  /** O of the paper: the digests that the view begins with, by sequence number. */
  readonly proposals: ReadonlyMap<number, string>;
}

/** The state of one replica, as its trace shows it while the replica is honest. */
export class Replica {
  started = false;
  /** Whether the replica has restarted. */
  restarted = false;
  /** Whether the replica has turned traitor. It then counts as one for the rest of the run. */
  turned = false;
  /** Time of the replica's latest event. */
  lastUs: Micros = Number.NEGATIVE_INFINITY;
  view = 0;
  active = true;
  /** The highest view in the messages that the replica has sent. It must not restart in an earlier view. */
  promisedView = 0;
  entered: EnteredView = { view: 0, stable: 0, proposals: new Map() };
  stable = 0;
  /**
   * The highest stable checkpoint in the VIEW-CHANGEs that the replica has sent. It must not restart with an earlier
   * one.
   */
  promisedStable = 0;
  executed = 0;
  /**
   * For each sequence number above the stable checkpoint: the last view and digest that the replica prepared since its
   * latest start.
   */
  readonly prepared = new Map<number, Certificate>();
  /**
   * For each sequence number above the stable checkpoint: the last view and digest for which the replica sent a COMMIT,
   * even before a restart.
   */
  readonly committing = new Map<number, Certificate>();
  readonly checkpointVotes: CheckpointVotes;

  constructor(
    readonly id: NodeId,
    readonly nodeIndex: number,
    /** Whether events of different nodes are in the order in which they happened. Then no event is missing. */
    private readonly inOrder: boolean,
    quorum: number,
  ) {
    this.checkpointVotes = new CheckpointVotes(quorum);
  }

  /**
   * Whether the replica's trace may lack events from before `timeUs`. This is possible if it restarted, never started,
   * or recorded nothing after that time.
   */
  mayHaveDoneUnseen(timeUs: Micros): boolean {
    return !this.inOrder && (this.restarted || !this.started || this.lastUs <= timeUs);
  }

  /**
   * The latest checkpoint that the replica can prove to be stable, even if it lacks the state. The replica may use it
   * as its low watermark.
   */
  get proved(): number {
    return Math.max(this.stable, this.entered.stable, this.checkpointVotes.proved);
  }

  /** Moves the stable checkpoint and forgets everything up to it. */
  stabilize(sequence: number): void {
    if (sequence <= this.stable) return;
    this.stable = sequence;
    for (const above of this.prepared.keys()) if (above <= sequence) this.prepared.delete(above);
    for (const above of this.committing.keys()) if (above <= sequence) this.committing.delete(above);
    this.checkpointVotes.forget(sequence);
  }

  /** For stories: "in view 3" or "in no view, waiting for view 4". */
  describe(): string {
    return this.active ? `in view ${this.view}` : `in no view, waiting for view ${this.view}`;
  }
}
