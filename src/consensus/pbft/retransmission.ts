import type { NodeId } from '../../core/kernel/ids.js';
import { usFromMs } from '../../core/kernel/units.js';
import type { Batch, Checkpoint, Decided, Digest, FetchBatch, Request, Status } from './messages.js';
import type { Pbft } from './pbft.js';
import { PeerStatuses } from './peer-statuses.js';
import { STATUS_TIMER } from './timers.js';

/** Maximum number of sequence numbers that one response to a STATUS covers. */
const RESENT_AT_ONCE = 32;

/** Replicas report their progress in STATUS messages, and send each other what was lost (thesis §5.2). */
export class Retransmission {
  executedAtLastStatus = 0;
  private readonly peerStatuses = new PeerStatuses();

  constructor(private readonly node: Pbft) {}

  /** Reports this replica's progress. If there was none since the last report, asks for missing batches and state. */
  statusTimerFired(): void {
    const { node } = this;
    const { view, active, executed } = node;
    const stable = node.stable.sequence;
    const missing = active ? this.missingSequences() : [];
    const status = node.statement<Status>({ type: 'Status', view, active, stable, executed, missing });
    for (const peer of node.peers) node.send(peer, status);
    const isStuck = executed === this.executedAtLastStatus;
    if (isStuck && node.target !== undefined) node.stateFetching.poll();
    if (isStuck) this.fetchMissing();
    this.executedAtLastStatus = executed;
    node.setTimer(STATUS_TIMER, usFromMs(node.options.statusMs));
  }

  /** Sequence numbers up to the highest known one whose pre-prepare or batch this replica lacks. */
  private missingSequences(): number[] {
    const { node } = this;
    let last = node.executed;
    for (const { sequence } of node.slots.values()) if (sequence > last) last = sequence;
    const missing: number[] = [];
    for (let sequence = node.executed + 1; sequence <= last && missing.length < RESENT_AT_ONCE; sequence++) {
      const accepted = node.slots.get(sequence)?.accepted;
      if (accepted?.view !== node.view || this.wantsBatch(accepted.digest)) missing.push(sequence);
    }
    // If there is no gap but a request is still pending, report the next sequence number as missing: the request may be
    // in a batch whose messages were all lost.
    return missing.length === 0 && node.requests.size > 0 ? [last + 1] : missing;
  }

  /**
   * Resends what another replica lacks, if two consecutive STATUS messages from it show the same gap. After only one,
   * the missing messages may still be in flight.
   *
   * If resending does not help, a traitor may be withholding its part of a quorum. The lagging replica then gets
   * messages that do not depend on the traitor: the proof of the stable checkpoint, and DECIDED for the batches after
   * it.
   */
  handleStatus(status: Status): void {
    const { node } = this;
    const { replica, view, active, stable, executed } = status;
    const own = { stable: node.checkpointing.provenCheckpoint.sequence, executed: node.executed };
    const { before, needsProof, needsDecisions } = this.peerStatuses.add(status, own);
    if (before === undefined) return;
    if (stable === before.stable) this.resendCheckpoints(replica, stable);
    if (needsProof) this.relayProof(replica);
    if (view !== before.view || active !== before.active) return;
    const isBehind = view < node.view || (view === node.view && !active);
    if (isBehind) this.resendView(replica);
    // Resend no votes if the other replica is making progress, or must first enter this view. Its next STATUS will show
    // what it still lacks.
    if (executed !== before.executed || (isBehind && node.active)) return;
    const isInThisView = view === node.view && active && node.active;
    if (isInThisView) this.resendVotes(status);
    if (!isInThisView || needsDecisions) this.sendDecisions(status);
  }

  /** Resends this replica's CHECKPOINTs above `stable`, the other replica's stable checkpoint. */
  private resendCheckpoints(to: NodeId, stable: number): void {
    const { node } = this;
    for (const { sequence, digest } of [node.stable, ...node.checkpoints.values()]) {
      if (sequence <= stable) continue;
      node.sendWhenDurable(to, node.statement<Checkpoint>({ type: 'Checkpoint', sequence, digest }));
    }
  }

  private relayProof(to: NodeId): void {
    const { node } = this;
    const { sequence, digest, proof } = node.checkpointing.provenCheckpoint;
    node.sendWhenDurable(to, { type: 'StableProof', sequence, digest, proof });
  }

  private resendView(to: NodeId): void {
    const { node } = this;
    const message = node.active ? node.newView : node.viewChanges.get(node.id);
    if (message !== undefined) node.sendWhenDurable(to, message);
  }

  private resendVotes({ replica: to, executed, missing }: Status): void {
    const { node } = this;
    for (let sequence = executed + 1; sequence <= executed + RESENT_AT_ONCE; sequence++) {
      const slot = node.slots.get(sequence);
      const accepted = slot?.accepted;
      if (slot === undefined || accepted?.view !== node.view) continue;
      const requests = node.batches.of(accepted.digest);
      if (missing.includes(sequence) && requests !== undefined && requests.length > 0) {
        node.sendWhenDurable(to, { ...accepted, requests });
      }
      for (const vote of [slot.prepares.of(node.id), slot.commits.of(node.id)]) {
        if (vote?.view === node.view) node.sendWhenDurable(to, vote);
      }
    }
  }

  /**
   * Sends DECIDED for executed batches to a replica that votes cannot help: it is not active in this view, has accepted
   * another batch, or receives too few votes.
   *
   * That replica must catch up, or it may block a client that needs replies from a quorum (Berger et al., "Making Reads
   * in BFT State Machine Replication Fast, Linearizable, and Live", 2021).
   */
  private sendDecisions({ replica: to, executed }: Status): void {
    const { node } = this;
    const last = Math.min(node.executed, executed + RESENT_AT_ONCE);
    for (let sequence = executed + 1; sequence <= last; sequence++) {
      const digest = node.slots.get(sequence)?.decided;
      if (digest === undefined) continue;
      node.sendWhenDurable(to, node.statement<Decided>({ type: 'Decided', sequence, digest }));
    }
  }

  /**
   * Accepts a decision that f+1 replicas report. One of them is honest, so a quorum committed the batch in some view,
   * and no later view can order another batch at this sequence number.
   */
  handleDecided({ sequence, digest, replica }: Decided): void {
    const { node } = this;
    if (sequence <= node.executed || !node.checkpointing.isInWindow(sequence)) return;
    const slot = node.slot(sequence);
    const { decided, decisions } = slot;
    if (decided !== undefined || decisions.has(replica)) return;
    decisions.set(replica, digest);
    const by = [...decisions.keys()].filter((other) => decisions.get(other) === digest);
    if (by.length < node.quorums.weak) return;
    slot.decided = digest;
    node.trace({ name: 'LearnDecision', sequence, digest, by });
    this.fetchBatch(digest);
    node.normalCase.executeCommitted();
  }

  /** Asks for batches of which this replica has only the digest. */
  fetchMissing(): void {
    for (const { needed } of this.node.slots.values()) for (const digest of needed) this.fetchBatch(digest);
  }

  private wantsBatch(digest: Digest): boolean {
    return this.node.batches.of(digest) === undefined;
  }

  private fetchBatch(digest: Digest): void {
    const { node } = this;
    if (!this.wantsBatch(digest)) return;
    const ask = node.statement<FetchBatch>({ type: 'FetchBatch', digest });
    for (const peer of node.peers) node.send(peer, ask);
  }

  handleFetchBatch({ digest, replica }: FetchBatch): void {
    const { node } = this;
    const requests = node.batches.of(digest);
    if (requests !== undefined && requests.length > 0) node.send(replica, { type: 'Batch', requests });
  }

  handleBatch({ requests }: Batch): void {
    this.learnMissingBatch(this.node.batches.digestOf(requests), requests);
  }

  /** Stores a missing batch. Its requests need no check: its digest was ordered, so an honest replica checked them. */
  learnMissingBatch(digest: Digest, requests: readonly Request[]): void {
    const { node } = this;
    if (node.batches.of(digest) !== undefined) return;
    const slot = [...node.slots.values()].find(({ needed }) => needed.includes(digest));
    if (slot === undefined) return;
    node.normalCase.learnBatch(digest, requests, slot.sequence);
    for (const request of requests) node.requests.markProposed(request);
    node.trace({ name: 'AcceptBatch', digest, requests: node.batches.refsOf(digest) ?? [] });
    node.normalCase.executeCommitted();
  }
}
