import type { RequestRef } from '../../../history/pbft/steps.js';
import type { NodeId } from '../../../kernel/ids.js';
import type { Micros } from '../../../kernel/units.js';
import { CheckpointVotes } from '../checkpoint-votes.js';
import { type NewViewRef, NULL_DIGEST, type PreparedRef, type StatusRef, type ViewChangeRef } from '../message.js';
import { HeardViewChanges } from './heard-view-changes.js';
import { OwedMessages } from './owed-messages.js';
import { ACCEPTED, StepSlot } from './slot.js';

/** Number of dropped checkpoints whose digests are remembered. */
const EARLIER_CHECKPOINTS = 1024;

/** Number of its own VIEW-CHANGEs, of received NEW-VIEWs and of those that began its views, that are kept. */
const REMEMBERED = 16;

/** The content that a replica's VIEW-CHANGE must have. */
export interface OwnViewChange {
  readonly view: number;
  readonly stable: number;
  readonly prepared: readonly Omit<PreparedRef, 'authors'>[];
  /** The latest view of each pre-prepared batch, by sequence number and digest. */
  readonly prePrepared: ReadonlyMap<string, number>;
  /** The same for the batches that it has voted for, also before a restart. */
  readonly voted: ReadonlyMap<string, number>;
}

/** A step that a replica must take before it handles its next message. */
export interface Demand {
  /** Whether the replica's state shows that it took the step. */
  isMet(): boolean;
  /** Reports that the replica did not take the step. */
  fail(): void;
}

interface KnownBatch {
  readonly requests: readonly RequestRef[];
  /** The latest sequence number for which it was accepted. */
  sequence: number;
  /** False if the replica may have lost it in a restart, or dropped it at a checkpoint. */
  isSure: boolean;
}

/** The state of one replica according to its trace, with the messages that it received since its latest start. */
export class StepReplica {
  started = false;
  /** Whether the replica has restarted. */
  restarted = false;
  /** Whether the replica has been a traitor. */
  turned = false;
  /** Number of its current event, starting at 1. */
  eventNumber = 0;
  lastUs: Micros = Number.NEGATIVE_INFINITY;
  view = 0;
  active = true;
  stable = 0;
  stableDigest = '';
  executed = 0;
  /** What the view began with: min-s and, by sequence number, O of the paper. */
  minS = 0;
  proposals: ReadonlyMap<number, string> = new Map();
  /** If it is the primary: the last sequence number that it has assigned. */
  lastSequence = 0;
  /** The highest view and stable checkpoint that it has told others. It must not go back below them after a restart. */
  promisedView = 0;
  promisedStable = 0;
  readonly slots = new Map<number, StepSlot>();
  /** Batches by digest, also from before a restart. */
  private readonly batches = new Map<string, KnownBatch>();
  /** Digests of its checkpoints, by sequence number: those that it holds, and those that it lost in a restart or dropped. */
  readonly checkpoints = new Map<number, string>();
  readonly earlierCheckpoints = new Map<number, string>();
  readonly checkpointVotes: CheckpointVotes;
  /** The latest checkpoint that it could prove to be stable before its latest start or its latest view. */
  private provedBefore = 0;
  /** CHECKPOINTs that it must count: by sequence number, then by the sender's place, the digest. */
  readonly countedCheckpoints = new Map<number, string[]>();
  /** By the sender's place: received VIEW-CHANGEs for views that this replica has not entered. */
  viewChanges: HeardViewChanges[] = [];
  /** Received NEW-VIEWs of views that this replica has not entered. */
  newViews: NewViewRef[] = [];
  /** NEW-VIEWs of the latest views that it entered. One that waits for the disk may be forwarded in the next view. */
  begunBy: NewViewRef[] = [];
  /**
   * The latest view whose VIEW-CHANGE or NEW-VIEW is no longer kept. A message may wait for a slow disk for any number of views,
   * so one for such a view cannot be checked.
   */
  forgottenView = -1;
  /** Digest of the last NEW-VIEW that it sent as a primary. */
  toldNewView: number | undefined;
  /** The content of its VIEW-CHANGEs since its latest start. */
  ownViewChanges: OwnViewChange[] = [];
  /** The last VIEW-CHANGE that it sent since its latest start. */
  toldViewChange: ViewChangeRef | undefined;
  /** Whether it has started a view change, and has neither made progress nor restarted since. */
  isStalled = false;
  /** The shortest time that it has given a view change. */
  shortestTimeoutUs: Micros | undefined;
  /** The time that it has given its latest view change. */
  timeoutUs: Micros | undefined;
  /** Number of STATUS messages that it has sent while the timer of its view change had to run. */
  statusesWaited = 0;
  /** The latest view that it has entered, also before a restart. */
  enteredView = 0;
  /** By the sender's place: the last STATUS that it received. */
  lastStatuses: (StatusRef | undefined)[] = [];
  owed = new OwedMessages();
  /** Digests of the batches that it lacks and has not asked for, with the number of STATUS messages that omitted each. */
  readonly unasked = new Map<string, number>();
  /** Number of STATUS messages that it received. Each may report missing messages. */
  statuses = 0;
  /** The last message that it received, if that contains a batch. */
  received: unknown;
  /** Steps that it must take before it handles its next message. */
  readonly demands: Demand[] = [];
  /** Slots that have changed since the last message. */
  readonly touched: StepSlot[] = [];

  constructor(
    readonly id: NodeId,
    readonly place: number,
    quorum: number,
  ) {
    this.checkpointVotes = new CheckpointVotes(quorum);
  }

  /** The latest checkpoint that it can prove to be stable, even if it lacks the state. It may be its low watermark. */
  get proved(): number {
    return Math.max(this.stable, this.minS, this.checkpointVotes.proved, this.provedBefore);
  }

  /** Enters a view. It may begin with an earlier checkpoint than a view that only this replica has entered. */
  enter(view: number, minS: number): void {
    this.provedBefore = this.proved;
    this.view = view;
    this.enteredView = view;
    this.active = true;
    this.minS = minS;
  }

  slot(sequence: number): StepSlot {
    let slot = this.slots.get(sequence);
    if (slot === undefined) {
      slot = new StepSlot(sequence);
      this.slots.set(sequence, slot);
    }
    return slot;
  }

  /** Marks a slot to be checked before the next message. */
  touch(slot: StepSlot): void {
    if (slot.touched) return;
    slot.touched = true;
    this.touched.push(slot);
  }

  learnBatch(digest: string, requests: readonly RequestRef[] | null, sequence: number): void {
    if (requests !== null) this.unasked.delete(digest);
    const known = this.batches.get(digest);
    if (known === undefined) {
      if (requests !== null) this.batches.set(digest, { requests, sequence, isSure: true });
      return;
    }
    known.sequence = Math.max(known.sequence, sequence);
    if (requests !== null) known.isSure = true;
  }

  batch(digest: string): readonly RequestRef[] | undefined {
    return digest === NULL_DIGEST ? NOTHING : this.batches.get(digest)?.requests;
  }

  /** Whether it certainly has the batch. */
  surelyHas(digest: string): boolean {
    return digest === NULL_DIGEST || this.batches.get(digest)?.isSure === true;
  }

  /** Moves the stable checkpoint and forgets what it covers. */
  stabilize(sequence: number, digest: string): void {
    this.stable = sequence;
    this.stableDigest = digest;
    this.lastSequence = Math.max(this.lastSequence, sequence);
    for (const known of this.slots.keys()) if (known <= sequence) this.slots.delete(known);
    // Until this checkpoint is on its disk, a restart takes the replica back, and it may repeat its votes for those in between.
    for (const [known, own] of this.checkpoints) {
      if (known >= sequence) continue;
      this.checkpoints.delete(known);
      this.earlierCheckpoints.set(known, own);
    }
    for (const oldest of this.earlierCheckpoints.keys()) {
      if (this.earlierCheckpoints.size <= EARLIER_CHECKPOINTS) break;
      if (oldest < sequence) this.earlierCheckpoints.delete(oldest);
    }
    for (const known of this.countedCheckpoints.keys()) if (known <= sequence) this.countedCheckpoints.delete(known);
    this.forgetBatches();
    this.checkpointVotes.forget(sequence);
  }

  /**
   * A traitor may propose one batch for two sequence numbers. So a batch that came for a number below the stable checkpoint
   * stays if a later slot needs it. The replica may have dropped any batch that no slot needs.
   */
  private forgetBatches(): void {
    const needed = new Set([...this.slots.values()].flatMap(({ accepted, learnt }) => [accepted?.digest, learnt]));
    for (const [digest, batch] of this.batches) {
      if (needed.has(digest)) continue;
      if (batch.sequence <= this.stable) this.batches.delete(digest);
      else batch.isSure = false;
    }
  }

  hearsViewChange(author: number, change: ViewChangeRef): void {
    let heard = this.viewChanges[author];
    if (heard === undefined) {
      heard = new HeardViewChanges();
      this.viewChanges[author] = heard;
    }
    heard.hear(change, this.view);
  }

  hearsNewView(newView: NewViewRef): void {
    if (this.newViews.length === REMEMBERED) this.newViews.shift();
    this.newViews.push(newView);
  }

  /** Records the content that the VIEW-CHANGE for its new view must have. */
  notesViewChange(): void {
    const slots = [...this.slots.values()].sort((left, right) => left.sequence - right.sequence);
    const prePrepared = new Map<string, number>();
    const voted = new Map<string, number>();
    for (const { sequence, acts } of slots) {
      for (const { view, digest, what, promised } of acts) {
        const key = `${sequence} ${digest}`;
        if (what !== 0 && (prePrepared.get(key) ?? -1) < view) prePrepared.set(key, view);
        if ((promised & ACCEPTED) !== 0 && (voted.get(key) ?? -1) < view) voted.set(key, view);
      }
    }
    this.ownViewChanges.push({
      view: this.view,
      stable: this.stable,
      prepared: slots.flatMap(({ sequence, prepared }) =>
        prepared === undefined ? [] : { sequence, view: prepared.view, digest: prepared.digest },
      ),
      prePrepared,
      voted,
    });
    this.keepLatest(this.ownViewChanges);
  }

  /** Records the NEW-VIEWs with which it may have entered its view. */
  notesBeginning(newViews: readonly NewViewRef[]): void {
    this.begunBy.push(...newViews);
    this.keepLatest(this.begunBy);
  }

  private keepLatest(oldestFirst: { readonly view: number }[]): void {
    for (const { view } of oldestFirst.splice(0, oldestFirst.length - REMEMBERED)) {
      this.forgottenView = Math.max(this.forgottenView, view);
    }
  }

  /** The replica restarts and loses what was only in memory. */
  forgetAll(): void {
    this.slots.clear();
    for (const batch of this.batches.values()) batch.isSure = false;
    for (const [sequence, digest] of this.checkpoints) this.earlierCheckpoints.set(sequence, digest);
    this.checkpoints.clear();
    this.countedCheckpoints.clear();
    this.provedBefore = this.proved;
    this.checkpointVotes.restart();
    this.viewChanges = [];
    this.newViews = [];
    this.ownViewChanges = [];
    this.toldViewChange = undefined;
    this.isStalled = false;
    this.statusesWaited = 0;
    this.lastStatuses = [];
    this.owed = new OwedMessages();
    this.unasked.clear();
    this.received = undefined;
    this.demands.length = 0;
    this.touched.length = 0;
  }

  /** Its state in words: "in view 3, stable checkpoint 100, executed up to 117". */
  describe(): string {
    const view = this.active ? `in view ${this.view}` : `in no view, waiting for view ${this.view}`;
    return `${view}, stable checkpoint ${this.stable}, executed up to ${this.executed}`;
  }
}

const NOTHING: readonly RequestRef[] = [];
