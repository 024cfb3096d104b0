import type { RequestRef } from '../../core/history/pbft/steps.js';
import { type Micros, usFromMs } from '../../core/kernel/units.js';
import { withFields } from '../../core/kernel/with-fields.js';
import type { Commit, Digest, PrePrepare, Prepare, Proposal, Request } from './messages.js';
import type { Pbft } from './pbft.js';
import type { Slot } from './slot.js';
import { BATCH_TIMER } from './timers.js';

/** Normal-case operation (§4.2): pre-prepare, prepare, commit, execute. */
export class NormalCase {
  private proposedAtUs: Micros = Number.NEGATIVE_INFINITY;

  constructor(private readonly node: Pbft) {}

  /** As primary, proposes pending requests in batches. Keeps few in flight, so that batches fill up (thesis §5.1.4). */
  propose(): void {
    const { node } = this;
    const { batchesInFlight, batchRequests, batchIntervalMs } = node.options;
    if (!node.active || node.primary !== node.id) return;
    while (
      node.lastSequence - node.executed < batchesInFlight &&
      node.checkpointing.isInWindow(node.lastSequence + 1)
    ) {
      const waitUs = this.proposedAtUs + usFromMs(batchIntervalMs) - node.nowUs;
      if (waitUs > 0) {
        if (node.requests.hasUnproposed()) node.setTimer(BATCH_TIMER, waitUs);
        return;
      }
      const requests = node.requests.takeUnproposed(batchRequests);
      if (requests.length === 0) return;
      this.proposedAtUs = node.nowUs;
      const digest = node.batches.digestOf(requests);
      const sequence = ++node.lastSequence;
      const header = node.statement<PrePrepare>({ type: 'PrePrepare', view: node.view, sequence, digest });
      const proposal: Proposal = withFields(header, { requests });
      this.learnBatch(digest, requests, sequence);
      for (const peer of node.peers) node.sendWhenDurable(peer, proposal);
      this.accept(node.slot(sequence), header);
      this.executeIfAwaited(digest);
    }
  }

  handlePrePrepare(proposal: Proposal): void {
    const { node } = this;
    const { view, sequence, digest, replica, requests } = proposal;
    if (replica !== node.certificates.primaryOf(view)) return;
    if (!node.checkpointing.isInWindow(sequence)) return;
    if (view > node.view || (view === node.view && !node.active)) {
      // This pre-prepare overtook its NEW-VIEW, so buffer it until that view starts. Each slot buffers only the one of
      // the latest view.
      const slot = node.slot(sequence);
      if (slot.early === undefined || slot.early.view < view) slot.early = proposal;
      return;
    }
    if (!node.participatesIn(view)) return;
    if (requests.length === 0) {
      node.reject();
      return;
    }
    if (node.batches.digestOf(requests) !== digest) {
      node.reject();
      return;
    }
    const slot = node.slot(sequence);
    if (slot.accepted?.view === view) {
      if (slot.accepted.digest === digest) {
        // This pre-prepare is already accepted, but take its batch: the earlier copy may have come in a NEW-VIEW, which
        // carries only digests.
        node.retransmission.learnMissingBatch(digest, requests);
        return;
      }
      node.counters.equivocations++;
      return;
    }
    if (!this.areAuthentic(requests)) {
      // A faulty client can send MACs that convince only some replicas. So keep the proposal, and accept it once f
      // backups have sent PREPAREs for it: at least one honest replica has then authenticated the requests (thesis
      // §3.2.2).
      if (node.options.authentication === 'macs') slot.unverified = proposal;
      if (!this.hasWeakCertificate(slot)) {
        node.reject();
        return;
      }
    }
    this.acceptProposal(slot, proposal);
  }

  private acceptProposal(slot: Slot, { requests, ...header }: Proposal): void {
    const { node } = this;
    slot.unverified = undefined;
    this.learnBatch(header.digest, requests, slot.sequence);
    this.accept(slot, header);
    for (const request of requests) {
      if (node.machine.refusalOf(request.client)) continue;
      const latest = node.machine.latestOf(request.client);
      if (latest === undefined || latest.serial < request.timestamp) node.requests.add(request);
    }
    node.viewChanging.updateViewChangeTimer();
    this.executeIfAwaited(header.digest);
  }

  /**
   * Executes the next sequence number if it was waiting for this batch. A new primary may propose the same requests
   * again at a later sequence number, and so supply the missing batch.
   */
  private executeIfAwaited(digest: Digest): void {
    const { node } = this;
    const next = node.slots.get(node.executed + 1);
    if (next !== undefined && this.decisionOf(next)?.digest === digest) this.executeCommitted();
  }

  private areAuthentic(requests: readonly Request[]): boolean {
    const { node } = this;
    return requests.every(
      (request) => node.requests.isKnown(request) || node.authenticator.isAuthenticRequest(request),
    );
  }

  /** Whether the primary and f backups vouch for the unverified proposal. One of these f+1 replicas is honest. */
  private hasWeakCertificate({ unverified, prepares }: Slot): boolean {
    if (unverified === undefined) return false;
    const { view, digest, replica: primary } = unverified;
    const backups = prepares.for(view, digest).filter(({ replica }) => replica !== primary);
    return backups.length + 1 >= this.node.quorums.weak;
  }

  /**
   * Accepts a pre-prepare, and prepares it as a backup. The record is durable before the PREPARE leaves, so that the
   * replica never prepares two digests for one sequence number in one view, even if it restarts.
   */
  accept(slot: Slot, header: PrePrepare): void {
    const { node } = this;
    const { view, sequence, digest, replica } = header;
    slot.accept(header);
    node.persistence.write({ kind: 'accepted', prePrepare: header });
    node.trace({
      name: 'AcceptPrePrepare',
      view,
      sequence,
      digest,
      requests: node.batches.refsOf(digest) ?? null,
    });
    if (replica !== node.id) {
      const prepare = node.statement<Prepare>({ type: 'Prepare', view, sequence, digest });
      slot.prepares.add(prepare);
      node.broadcastWhenDurable(prepare);
    }
    this.advance(slot);
  }

  handlePrepare(prepare: Prepare): void {
    const { node } = this;
    const slot = this.slotForVote(prepare);
    if (slot === undefined) return;
    slot.prepares.add(prepare);
    const { unverified } = slot;
    if (unverified !== undefined && node.participatesIn(unverified.view) && this.hasWeakCertificate(slot)) {
      this.acceptProposal(slot, unverified);
    }
    if (node.participatesIn(prepare.view)) this.advance(slot);
  }

  handleCommit(commit: Commit): void {
    const slot = this.slotForVote(commit);
    if (slot === undefined) return;
    slot.commits.add(commit);
    if (this.node.participatesIn(commit.view)) this.advance(slot);
  }

  /** The slot in which to store a vote for the current or a later view. Undefined if the vote no longer matters. */
  private slotForVote({ view, sequence }: Prepare | Commit): Slot | undefined {
    const { node } = this;
    if (view < node.view || !node.checkpointing.isInWindow(sequence)) return undefined;
    return node.slot(sequence);
  }

  /** Takes a slot as far as its votes allow: prepared, committed-local, executed (§4.2). */
  private advance(slot: Slot): void {
    const { node } = this;
    const { accepted } = slot;
    if (accepted === undefined || !node.participatesIn(accepted.view)) return;
    const { view, digest } = accepted;
    if (!slot.isPrepared && this.mayBePrepared(slot, accepted)) {
      const prepares = this.preparesFor(slot, accepted);
      if (prepares.length >= node.quorums.quorum - 1) this.becomePrepared(slot, accepted, prepares);
    }
    if (slot.committed || !slot.isPrepared) return;
    if (slot.commits.count(view, digest) < node.quorums.quorum) return;
    slot.committed = true;
    const by = slot.commits.for(view, digest).map(({ replica }) => replica);
    node.trace({ name: 'CommittedLocal', view, sequence: slot.sequence, digest, by });
    this.executeCommitted();
  }

  /**
   * A cheap test before {@link preparesFor} lists the votes. It may include a PREPARE from the primary, which does not
   * count.
   */
  private mayBePrepared({ prepares }: Slot, { view, digest }: PrePrepare): boolean {
    return prepares.count(view, digest) >= this.node.quorums.quorum - 1;
  }

  private preparesFor({ prepares }: Slot, { view, digest, replica }: PrePrepare): Prepare[] {
    return prepares.for(view, digest).filter((prepare) => prepare.replica !== replica);
  }

  private becomePrepared(slot: Slot, accepted: PrePrepare, prepares: readonly Prepare[]): void {
    const { node } = this;
    const { view, sequence, digest, replica } = accepted;
    const proof =
      node.options.authentication === 'signatures'
        ? { prePrepare: accepted, prepares: prepares.slice(0, node.quorums.quorum - 1) }
        : null;
    slot.prepared = { sequence, view, digest, proof };
    node.persistence.write({ kind: 'prepared', claim: slot.prepared });
    node.trace({ name: 'Prepared', view, sequence, digest, by: [replica, ...prepares.map((each) => each.replica)] });
    const commit = node.statement<Commit>({ type: 'Commit', view, sequence, digest });
    slot.commits.add(commit);
    node.broadcastWhenDurable(commit);
  }

  /** The batch to execute in this slot, because it is committed-local or because f+1 replicas executed it. */
  private decisionOf(slot: Slot): Pick<PrePrepare, 'view' | 'digest'> | undefined {
    const { accepted, committed, decided } = slot;
    if (accepted && committed) return accepted;
    return decided === undefined ? undefined : { view: this.node.view, digest: decided };
  }

  /** Executes batches in the order of their sequence numbers, without gaps. */
  executeCommitted(): void {
    const { node } = this;
    for (;;) {
      const slot = node.slots.get(node.executed + 1);
      const decision = slot && this.decisionOf(slot);
      if (slot === undefined || decision === undefined) break;
      const requests = node.batches.of(decision.digest);
      if (requests === undefined) break;
      node.executed = slot.sequence;
      slot.decided = decision.digest;
      // Only a commit in the current view shows that its primary works, so only that resets the timeout.
      if (decision === slot.accepted) node.viewChangesWithoutProgress = 0;
      else this.persistExecuted();
      this.execute(slot, decision, requests);
      node.clients.refuseExpired();
      if (node.executed % node.options.checkpointInterval === 0) node.checkpointing.takeCheckpoint();
    }
    this.propose();
    node.viewChanging.updateViewChangeTimer();
  }

  /**
   * Persists that a batch was executed on the strength of DECIDED messages. This replica did not commit the batch
   * itself, so nothing else on its disk would show the execution after a restart.
   */
  private persistExecuted(): void {
    const { node } = this;
    node.executedBeforeRestart = Math.max(node.executedBeforeRestart, node.executed);
    node.persistence.write({ kind: 'executed', sequence: node.executed });
    if (node.lastSequence < node.executed) node.lastSequence = node.executed;
  }

  private execute(
    { sequence }: Slot,
    { view, digest }: Pick<PrePrepare, 'view' | 'digest'>,
    requests: readonly Request[],
  ): void {
    const { node } = this;
    const skipped: RequestRef[] = [];
    const executed: RequestRef[] = [];
    for (const request of requests) {
      const { client, timestamp, operation } = request;
      const latest = node.machine.latestOf(client);
      const isNew = latest === undefined || latest.serial < timestamp;
      const refusal = node.machine.admit(client, timestamp);
      const outcome = refusal ?? node.machine.apply({ operation, session: { client, serial: timestamp } });
      // The request counts as executed only if the state machine recorded it. It does not if the client's session was
      // dropped, or if the client's first timestamp is not 1.
      const isRemembered = node.machine.latestOf(client)?.serial === timestamp;
      (isNew && isRemembered ? executed : skipped).push(node.batches.refOf(request));
      node.requests.markExecuted(client, timestamp);
      node.clients.replyToWaiting(request, outcome);
    }
    node.trace({ name: 'Execute', view, sequence, digest, requests: executed, skipped, stateHash: node.machine.hash });
  }

  learnBatch(digest: Digest, requests: readonly Request[], sequence: number): void {
    const { node } = this;
    if (node.batches.add(digest, requests, sequence)) {
      node.persistence.write({ kind: 'batch', sequence, digest, requests });
    }
  }
}
