import type { Operation } from '../../core/history/events.js';
import type { RaftStep, ReadHow } from '../../core/history/trace.js';
import { type Micros, usFromMs } from '../../core/kernel/units.js';
import { type LeaderStamp, NO_ROUND } from './messages.js';
import type { RaftOptions } from './options.js';
import type { Progress } from './progress.js';
import type { Quorum } from './quorum.js';

/** A read that waits until a majority has echoed its round and `readIndex` has been applied. */
interface PendingRead {
  readonly id: number;
  readonly operation: Operation;
  readonly readIndex: number;
  readonly round: number;
}

/** The part of a node that {@link Reads} uses. */
export interface ReadingNode {
  term(): number;
  lastApplied(): number;
  /** Sends the client what the state machine holds now. */
  answer(id: number, operation: Operation): void;
  sendHeartbeats(): void;
  trace(step: RaftStep): void;
}

/** Reads without a log entry: by ReadIndex (thesis §6.4) or by lease (thesis §6.4.1). */
export class Reads {
  private pending: PendingRead[] = [];
  /** Number of the current round of confirmation: see {@link LeaderStamp}. */
  private round = 0;
  /** Whether a message has carried the current round. If so, the next read needs a new round. */
  private roundSent = false;
  /** The newest round that was broadcast to confirm reads. */
  private broadcastRound = 0;
  /** The newest round that a majority has echoed. */
  private confirmedRound = 0;
  private leaseGivenUp = false;
  private readonly leaseUs: Micros;

  constructor(
    private readonly node: ReadingNode,
    private readonly quorum: Quorum,
    options: RaftOptions,
  ) {
    this.leaseUs = Math.floor(usFromMs(options.electionTimeoutMs) / options.clockDriftBound);
  }

  get size(): number {
    return this.pending.length;
  }

  beginLeadership(): void {
    this.confirmedRound = this.round;
    this.broadcastRound = this.round;
    this.round++;
    this.roundSent = false;
    this.leaseGivenUp = false;
  }

  /** Drops the pending reads, and returns their request ids. */
  endLeadership(): readonly number[] {
    return this.pending.splice(0).map(({ id }) => id);
  }

  /** The round for a message that the leader sends now. */
  roundToSend(): number {
    this.roundSent = true;
    return this.round;
  }

  recordEcho(progress: Progress, { round, sentAtUs }: LeaderStamp): void {
    if (round !== NO_ROUND) progress.recordEcho(round, sentAtUs);
  }

  /** Answers without asking any other node. */
  serveAtOnce(how: ReadHow, id: number, operation: Operation): void {
    this.traceServed(how, [id]);
    this.node.answer(id, operation);
  }

  /** Answers once a majority has confirmed the leadership and `readIndex` has been applied. */
  add(id: number, operation: Operation, readIndex: number): void {
    if (this.roundSent) {
      this.round++;
      this.roundSent = false;
    }
    this.pending.push({ id, operation, readIndex, round: this.round });
    this.node.trace({ name: 'ReadRequest', term: this.node.term(), read: id, readIndex, round: this.round });
    this.broadcast();
    this.confirm();
  }

  /**
   * Updates the confirmed round, and answers the reads that are ready. Call it whenever a majority may have echoed a
   * new round.
   */
  confirm(): void {
    if (this.pending.length === 0) return;
    this.confirmedRound = Math.max(this.confirmedRound, this.quorum.agreed(this.round, echoedRoundOf));
    this.serve();
    this.broadcast();
  }

  /**
   * Step 3 of thesis §6.4: sends heartbeats for a new round, unless a round is still in flight. Reads that arrive
   * during a round are confirmed together by the next one.
   */
  private broadcast(): void {
    const newest = this.pending.at(-1)?.round ?? 0;
    if (newest <= this.broadcastRound || this.broadcastRound > this.confirmedRound) return;
    this.broadcastRound = newest;
    this.node.sendHeartbeats();
  }

  /** Step 4: answers the confirmed reads whose `readIndex` has been applied. */
  serve(): void {
    let ready = 0;
    for (const { readIndex, round } of this.pending) {
      if (round > this.confirmedRound) break;
      if (readIndex > this.node.lastApplied()) break;
      ready++;
    }
    if (ready === 0) return;
    const served = this.pending.splice(0, ready);
    this.traceServed(
      'read-index',
      served.map(({ id }) => id),
    );
    for (const { id, operation } of served) this.node.answer(id, operation);
  }

  private traceServed(how: ReadHow, reads: readonly number[]): void {
    const { node } = this;
    node.trace({ name: 'ServeRead', term: node.term(), how, reads, index: node.lastApplied() });
  }

  /**
   * Whether the leader may answer reads from its lease. The lease begins at `start`, the latest time at which a
   * majority is known to have followed this leader. Those nodes elect no other leader for a minimum election timeout,
   * by their own clocks. On the leader's clock, that is at least the timeout divided by `clockDriftBound`.
   */
  holdsLease(nowUs: Micros): boolean {
    const start = this.quorum.agreed(nowUs, echoedSentAtUsOf);
    return nowUs - start < this.leaseUs && !this.leaseGivenUp;
  }

  /** For the rest of this leadership, no read is served by lease. */
  giveUpLease(): void {
    this.leaseGivenUp = true;
  }
}

const echoedRoundOf = (progress: Progress): number => progress.echoedRound;
const echoedSentAtUsOf = (progress: Progress): Micros => progress.echoedSentAtUs;
