import { certificateProblem } from '../../../../spec/pbft/certificates.js';
import type { NewViewMessage, PbftMessage } from '../../../../spec/pbft/messages.js';
import { highWatermark } from '../../../../spec/pbft/pre-prepares.js';
import { type Certificate, provedBy, type Replica, type SignedViewChange } from '../../../../spec/pbft/replica.js';
import type { Votes } from '../../../../spec/pbft/restarts.js';
import type { Setting } from '../../../../spec/pbft/setting.js';
import { CheckpointVotes } from '../checkpoint-votes.js';
import { readStateProof } from '../message.js';
import type { PbftReader } from '../reader.js';
import { HeardViewChanges } from './heard-view-changes.js';
import { HeardVotes, type Vote } from './heard-votes.js';
import { isVote } from './messages.js';

/** Number of received NEW-VIEWs that are kept. */
const REMEMBERED = 16;

/** Whether a sequence number is certainly between the replica's watermarks. */
export function isBetweenWatermarks({ bounds }: Setting, state: Replica, sequence: number): boolean {
  return mustKeepMessages(bounds.window, state, sequence) && sequence <= state.low + bounds.window;
}

/**
 * Whether the replica must still keep messages for this sequence number. If the number is a whole window below a proven
 * checkpoint, the replica may drop them and fetch the state instead.
 */
export function mustKeepMessages(window: number, state: Replica, sequence: number): boolean {
  return sequence > Math.max(state.low, provedBy(state) - window);
}

/**
 * One replica's part of the specification's network: the messages that it has received and sent. A real replica buffers
 * a message until it can use it; the specification models this as the network delaying the message.
 */
export class Mailbox {
  isTraitor = false;
  hasRestarted = false;
  votes = new HeardVotes();
  readonly checkpoints: CheckpointVotes;
  /** By author: the valid VIEW-CHANGEs for views that the replica had not entered. */
  viewChanges: HeardViewChanges[] = [];
  newViews: NewViewMessage[] = [];
  /** The last received message, in the form in which the trace recorded it. */
  last: unknown;
  private toldView = 0;
  private toldStable = 0;
  /** The votes that the replica has sent, by sequence number. */
  private readonly toldVotes = new Map<number, Vote[]>();

  constructor(
    private readonly setting: Setting,
    private readonly reader: PbftReader,
  ) {
    this.checkpoints = new CheckpointVotes(setting.quorums.quorum);
  }

  hear(state: Replica, message: PbftMessage, content: unknown): void {
    const { setting } = this;
    const isAhead = (view: number): boolean => view > state.view || (view === state.view && !state.active);
    this.last = content;
    switch (message.type) {
      case 'Checkpoint':
        if (message.sequence > state.low)
          this.checkpoints.add(message.sequence, message.history as string, message.from, true);
        break;
      case 'ViewChange': {
        const { content: change, from } = message;
        this.hearProof(state, change);
        if (!isAhead(change.view) || certificateProblem(setting, change) !== undefined) break;
        this.viewChanges[from] ??= new HeardViewChanges();
        this.viewChanges[from].hear(change, state.view);
        break;
      }
      case 'NewView':
        for (const change of message.viewChanges) this.hearProof(state, change);
        this.newViews = [...this.newViews.slice(1 - REMEMBERED), message];
        break;
      case 'Other':
        if (message.kind === 'StableProof') this.provenBy(state, content);
        for (const { sequence, digest, replica } of (message.kind === 'StateChunk' && readStateProof(content)) || [])
          this.hearProof(state, {
            stable: sequence,
            history: digest,
            signers: { checkpoint: [this.reader.nodeIndexOf(replica)], prepared: [] },
          });
        break;
      default: {
        const { sequence } = message;
        // To limit memory, drop votes at or below the low watermark, and those more than one window above the high
        // watermark.
        if (sequence <= state.low || sequence > highWatermark(setting, state) + setting.bounds.window) break;
        const isDecision = message.type === 'Decided';
        const vote: Vote = isDecision ? { ...message, view: 0 } : message;
        const counts = (isDecision || vote.view >= state.view) && isBetweenWatermarks(setting, state, sequence);
        this.votes.add(vote, counts, isAhead(vote.view));
      }
    }
  }

  /**
   * Records the CHECKPOINTs inside a proof. They may be forged, so the replica is allowed to count them but is not
   * required to.
   */
  private hearProof(
    { low }: Replica,
    { stable, history, signers }: Pick<SignedViewChange, 'stable' | 'history' | 'signers'>,
  ): void {
    for (const author of signers?.checkpoint ?? [])
      if (author >= 0 && stable >= low) this.checkpoints.add(stable, history as string, author, false);
  }

  /**
   * Records a relayed proof. Returns the proven checkpoint if it is later than the replica's stable one and a quorum
   * has signed it.
   */
  provenBy({ low }: Replica, message: unknown): { readonly sequence: number; readonly history: string } | undefined {
    const { sequence, digest } = message as { readonly sequence: number; readonly digest: string };
    const nodeIndexOf = (id: unknown): number => this.reader.nodeIndexOf(id);
    const isProof = sequence > low && this.checkpoints.addRelayed({ sequence, digest, message, nodeIndexOf });
    return isProof ? { sequence, history: digest } : undefined;
  }

  /** Records that the replica has sent a message of its own. */
  tell({ low }: Replica, message: PbftMessage): void {
    const view =
      message.type === 'ViewChange'
        ? message.content.view
        : isVote(message) || message.type === 'NewView'
          ? message.view
          : 0;
    this.toldView = Math.max(this.toldView, view);
    // Cap at the replica's own stable checkpoint: a VIEW-CHANGE may name a later one whose state the replica lacks.
    if (message.type === 'ViewChange')
      this.toldStable = Math.max(this.toldStable, Math.min(message.content.stable, low));
    if (isVote(message) && message.sequence > low) this.tellVote(message);
  }

  tellVote(message: Vote): void {
    const { type, view, sequence, digest } = message;
    const told = this.toldVotes.get(sequence) ?? [];
    if (!told.some((vote) => vote.type === type && vote.view === view && vote.digest === digest))
      this.toldVotes.set(sequence, [...told, message]);
  }

  /** The view, stable checkpoint and votes that the replica has revealed to others. */
  get told(): Votes {
    const votes = [...this.toldVotes.values()].flat();
    const of = (isCommit: boolean): Certificate[] => votes.filter(({ type }) => (type === 'Commit') === isCommit);
    return { view: this.toldView, stable: this.toldStable, accepted: of(false), prepared: of(true) };
  }

  forgetUpTo(low: number): void {
    this.votes.forgetUpTo(low);
    this.checkpoints.forget(low);
    for (const sequence of this.toldVotes.keys()) if (sequence <= low) this.toldVotes.delete(sequence);
  }

  /** Clears the received messages when the replica starts, because it kept them only in memory. */
  start(isRestart: boolean): void {
    this.hasRestarted = isRestart;
    this.votes = new HeardVotes();
    this.checkpoints.restart();
    this.viewChanges = [];
    this.newViews = [];
    this.last = undefined;
  }
}
