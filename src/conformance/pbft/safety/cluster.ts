import type { NodeId } from '../../../core/kernel/ids.js';
import { getOrAdd } from '../../../core/kernel/maps.js';
import type { Micros } from '../../../core/kernel/units.js';
import { StateHashes } from '../../state-hashes.js';
import { CheckpointFacts } from './checkpoint-facts.js';
import { settleClaims } from './claims.js';
import type { EnteredView, Replica } from './replica.js';
import { Replicas } from './replicas.js';
import { RequestFacts } from './request-facts.js';
import { SequenceFacts } from './sequence.js';

/** How many sequence numbers below the latest stable checkpoint are kept, for replicas that fell behind. */
const KEPT = 1 << 13;
/** Number of views that are kept. */
const KEPT_VIEWS = 256;

/** A view that an honest replica entered. */
export interface BegunView extends EnteredView {
  readonly by: Replica;
  readonly timeUs: Micros;
}

/**
 * Everything that `pbft-safety` knows: the current state of each replica, and facts about the cluster's history, such
 * as who voted for what.
 */
export class PbftSafetyState extends Replicas {
  readonly states = new StateHashes();
  readonly requests = new RequestFacts();
  readonly checkpoints = new Map<number, CheckpointFacts>();
  /**
   * The different ways in which honest replicas entered views. Several may have the same view number, because a
   * traitorous primary can send two different NEW-VIEWs.
   */
  views: BegunView[] = [];
  private readonly sequences = new Map<number, SequenceFacts>();
  /** Facts about sequence numbers up to this one have been forgotten. */
  floor = 0;
  /** Number of restarts of all replicas. */
  restarts = 0;

  constructor(
    ids: readonly NodeId[],
    inOrder: boolean,
    /** L, the distance between the watermarks (§4.3); undefined if unknown. */
    readonly window: number | undefined,
  ) {
    super(ids, inOrder);
  }

  /** Facts about a sequence number; undefined if they have been forgotten. */
  sequence(sequence: number): SequenceFacts | undefined {
    if (sequence <= this.floor) return undefined;
    return getOrAdd(this.sequences, sequence, () => new SequenceFacts(sequence, this.all.length));
  }

  knownSequences(): Iterable<SequenceFacts> {
    return this.sequences.values();
  }

  /** Facts about the checkpoint at a sequence number; undefined if they have been forgotten. */
  checkpoint(sequence: number): CheckpointFacts | undefined {
    if (sequence < this.floor) return undefined;
    return getOrAdd(this.checkpoints, sequence, () => new CheckpointFacts(sequence));
  }

  /**
   * Forgets the sequence numbers up to the lowest stable checkpoint of the honest replicas, so that memory does not
   * grow with the trace. A replica whose trace has not been read yet has no stable checkpoint. So if traces are read
   * one after another, only {@link KEPT} bounds the memory.
   */
  forget(): void {
    const stable = this.honest().map((replica) => replica.stable);
    const floor = Math.max(Math.min(...stable), Math.max(...stable) - KEPT);
    if (stable.length === 0 || floor <= this.floor) return;
    for (const [sequence, facts] of this.sequences) {
      if (sequence > floor) continue;
      settleClaims(this, facts, false);
      this.requests.settle(facts);
      this.sequences.delete(sequence);
    }
    for (const [sequence, facts] of this.checkpoints) {
      if (sequence >= floor) continue;
      facts.settle(this);
      this.checkpoints.delete(sequence);
    }
    this.requests.forgetUpTo(floor);
    this.floor = floor;
  }

  /**
   * Forgets the views that all honest replicas have reached, because no batch can commit in an earlier view any more.
   */
  forgetViews(): void {
    const least = Math.min(...this.honest().map(({ view }) => view));
    this.views = this.views.filter(({ view }) => view > least).slice(-KEPT_VIEWS);
  }
}
