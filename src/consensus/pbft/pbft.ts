import type {
  ClientRequest,
  DurableRecord,
  Effect,
  Input,
  Protocol,
  ProtocolStatus,
} from '../../contracts/protocol.js';
import type { Outcome } from '../../history/events.js';
import type { PbftStep, RequestRef } from '../../history/pbft/steps.js';
import { unreachable } from '../../kernel/errors.js';
import type { NodeId } from '../../kernel/ids.js';
import { type Micros, usFromMs } from '../../kernel/units.js';
import type { Keyring, Principal } from '../../ports/keys.js';
import { BugSwitches } from '../bug-switches.js';
import { StateMachine, type StateMachineOptions } from '../kv/state-machine.js';
import { Persistence } from '../persistence.js';
import { Authenticator, type Statement } from './authentication.js';
import { Batches, clientExtra } from './batches.js';
import { type BugName, NO_BUGS } from './bugs.js';
import { Certificates, type Selection } from './certificates.js';
import { CheckpointVotes } from './checkpoint-votes.js';
import type {
  Batch,
  Checkpoint,
  Commit,
  Decided,
  Digest,
  FetchBatch,
  FetchState,
  NewView,
  PbftMessage,
  PrePrepare,
  Prepare,
  Proposal,
  Request,
  StableProof,
  StateChunk,
  Status,
  ViewChange,
} from './messages.js';
import type { PbftOptions } from './options.js';
import { PeerStatuses } from './peer-statuses.js';
import { type Quorums, quorumsOf } from './quorums.js';
import type { PbftRecord, StateCheckpoint } from './records.js';
import { Requests } from './requests.js';
import { Slot } from './slot.js';
import { type Fetch, StateTransfer } from './state-transfer.js';
import { type Limits, wellFormed } from './well-formed.js';

export interface PbftContext {
  readonly id: NodeId;
  /** All replicas, including this one, in the order in which they become primary. The set never changes. */
  readonly nodes: readonly NodeId[];
  readonly keys: Keyring;
  readonly options: PbftOptions;
}

const VIEW_CHANGE_TIMER = 'view-change';
const STATUS_TIMER = 'status';
const BATCH_TIMER = 'batch';
/**
 * Maximum number of times that the view-change timeout doubles. Without a limit, a minute of faults could cost hours of
 * waiting.
 */
const MAX_DOUBLINGS = 6;
/** Maximum number of sequence numbers that one response to a STATUS covers. */
const RESENT_AT_ONCE = 32;

/**
 * One replica of a PBFT cluster. Names follow Castro and Liskov, "Practical Byzantine Fault Tolerance" (OSDI '99),
 * cited as `§`, and Castro's thesis of the same title, cited as `thesis §`. The set of n ≥ 4 replicas never changes.
 * Up to f = ⌊(n−1)/3⌋ of them may be Byzantine.
 *
 * Every message may come from a traitor. So the replica handles only messages that are well-formed, authentic and
 * justified by its state. It drops all others and counts them in its metrics.
 */
export class Pbft implements Protocol<PbftMessage> {
  private view = 0;
  /** False during a view change: after sending a VIEW-CHANGE, until a valid NEW-VIEW arrives (§4.4). */
  private active = true;
  /** The view that a restart would recover, and the later ones with the tokens of the writes that contain them. */
  private durableView = 0;
  private readonly viewsByToken = new Map<number, number>();
  /** The view that was active before the current view change. */
  private formerView = 0;
  /** NEW-VIEW that started the latest active view. Undefined for view 0. */
  private newView: NewView | undefined;
  /** The VIEW-CHANGE of each replica for its highest view. All these views are later than the last active one. */
  private readonly viewChanges = new Map<NodeId, ViewChange>();
  /** The latest view for whose NEW-VIEW the timer was started. */
  private timedView = 0;
  /** Number of view changes since a batch committed and was executed. Each doubles the timeout (§4.5.2). */
  private viewChangesWithoutProgress = 0;

  private readonly slots = new Map<number, Slot>();
  private readonly batches: Batches;
  /** The last sequence number that this replica assigned as primary (§4.2). */
  private lastSequence = 0;
  private proposedAtUs: Micros = Number.NEGATIVE_INFINITY;
  private executed = 0;
  /** Highest sequence number that this replica may have executed, and reported to clients, before it restarted. */
  private executedBeforeRestart = 0;
  private machine: StateMachine;
  private readonly machineOptions: StateMachineOptions;
  private readonly requests: Requests;
  /** The request that must be executed before the view-change timer fires. */
  private timedRequest: Request | undefined;

  private stable: StateCheckpoint;
  /** Checkpoints that this replica took and that are not stable yet. */
  private readonly checkpoints = new Map<number, StateCheckpoint>();
  private readonly checkpointVotes: CheckpointVotes;
  /** A stable checkpoint whose state this replica does not have yet. */
  private target: Omit<StateCheckpoint, 'data'> | undefined;
  private readonly transfer: StateTransfer;
  private executedAtLastStatus = 0;
  private readonly peerStatuses = new PeerStatuses();

  // Valid during one step.
  private nowUs: Micros = 0;
  private effects: Effect<PbftMessage>[] = [];
  private readonly emit = (effect: Effect<PbftMessage>): void => {
    this.effects.push(effect);
  };

  private readonly id: NodeId;
  private readonly nodes: readonly NodeId[];
  private readonly peers: readonly NodeId[];
  private readonly keys: Keyring;
  private readonly options: PbftOptions;
  private readonly bugs: BugSwitches<BugName>;
  private readonly quorums: Quorums;
  private readonly limits: Limits;
  private readonly authenticator: Authenticator;
  private readonly certificates: Certificates;
  private readonly persistence: Persistence<PbftMessage, PbftRecord>;
  private readonly timeoutUs: Micros;
  private readonly counters = {
    malformed: 0,
    unauthenticated: 0,
    unjustified: 0,
    equivocations: 0,
    viewChanges: 0,
    statesInstalled: 0,
  };

  constructor({ id, nodes, keys, options }: PbftContext) {
    this.id = id;
    this.nodes = nodes;
    this.peers = nodes.filter((node) => node !== id);
    this.keys = keys;
    this.options = options;
    this.bugs = new BugSwitches(options.bugs);
    this.quorums = this.chooseQuorums();
    this.limits = { nodes: new Set(nodes), logWindow: options.logWindow, batchRequests: options.batchRequests };
    this.authenticator = new Authenticator(keys, nodes, options.authentication, this.bugs);
    this.certificates = new Certificates(nodes, this.quorums, options, this.authenticator, this.bugs);
    this.persistence = new Persistence(
      ({ kind }) => ['accepted', 'pre-prepared', 'prepared'].includes(kind) && this.bugs.strikes('persistsNoVotes'),
    );
    this.timeoutUs = usFromMs(options.viewChangeTimeoutMs);
    this.batches = new Batches(keys);
    this.requests = new Requests(options.maxSessions);
    this.transfer = new StateTransfer(this.peers);
    this.checkpointVotes = new CheckpointVotes(options.logWindow, options.checkpointInterval);
    this.machineOptions = {
      maxSessions: options.maxSessions,
      executesAgain: () => this.bugs.strikes('executesReplays'),
      snapshotSessions: !this.bugs.on.omitsReplies,
    };
    this.machine = StateMachine.empty(this.machineOptions);
    this.stable = { sequence: 0, digest: keys.digest(this.machine.encode().data), data: '', proof: [] };
  }

  private chooseQuorums(): Quorums {
    const n = this.nodes.length;
    const quorums = quorumsOf(n);
    const wrong = this.options.bugs.quorumOfMajority
      ? Math.floor(n / 2) + 1
      : this.options.bugs.quorumOfTwoFaultyAndOne
        ? 2 * quorums.faulty + 1
        : quorums.quorum;
    return { ...quorums, quorum: wrong };
  }

  // ---------------------------------------------------------------- inputs

  start(recovered: readonly DurableRecord[], nowUs: Micros): Effect<PbftMessage>[] {
    this.nowUs = nowUs;
    this.effects = [];
    for (const record of recovered as readonly PbftRecord[]) this.recover(record);
    this.durableView = this.view;
    this.machine = StateMachine.decode(this.stable.data, this.machineOptions);
    this.executed = this.stable.sequence;
    for (const { prepared } of this.slots.values()) {
      if (prepared !== undefined) this.executedBeforeRestart = Math.max(this.executedBeforeRestart, prepared.sequence);
    }
    this.executedAtLastStatus = this.executed;
    this.lastSequence = Math.max(this.stable.sequence, this.lastAccepted());
    this.trace({
      name: 'InitReplica',
      view: this.view,
      active: this.active,
      stable: this.stable.sequence,
      digest: this.stable.digest,
      slots: [...this.slots.values()].flatMap(({ sequence, accepted, prepared }) => {
        if (accepted === undefined) return [];
        const { view, digest } = accepted;
        return { sequence, view, digest, prepared: prepared ? { view: prepared.view, digest: prepared.digest } : null };
      }),
      stateHash: this.machine.hash,
    });
    if (this.active) for (const slot of this.slots.values()) this.restoreVotes(slot);
    else this.viewChanges.set(this.id, this.ownViewChange());
    if (this.active && this.newView !== undefined) this.resumeView(this.newView);
    this.setTimer(STATUS_TIMER, usFromMs(this.options.statusMs));
    return this.end();
  }

  step(input: Input<PbftMessage>, nowUs: Micros): Effect<PbftMessage>[] {
    this.nowUs = nowUs;
    this.effects = [];
    switch (input.kind) {
      case 'receive':
        this.receive(input.from, input.message);
        break;
      case 'timer':
        if (input.timer === STATUS_TIMER) this.statusTimerFired();
        else if (input.timer === BATCH_TIMER) this.propose();
        else this.viewChangeTimerFired();
        break;
      case 'persisted':
        this.persisted(input.token);
        break;
      case 'request':
        this.handleClientRequest(input.id, input.request);
        break;
      default:
        unreachable(input);
    }
    return this.end();
  }

  private persisted(token: number): void {
    this.persistence.completed(token);
    for (const [written, view] of this.viewsByToken) {
      if (written > token) break;
      this.durableView = view;
      this.viewsByToken.delete(written);
    }
  }

  private end(): Effect<PbftMessage>[] {
    this.persistence.flush(this.emit);
    return this.effects;
  }

  private recover(record: PbftRecord): void {
    switch (record.kind) {
      case 'stable':
        this.stable = record.checkpoint;
        break;
      case 'checkpoint':
        this.checkpoints.set(record.checkpoint.sequence, record.checkpoint);
        break;
      case 'target':
        this.target = record.target;
        break;
      case 'view':
        this.view = record.view;
        this.active = false;
        break;
      case 'new-view':
        this.view = record.newView.view;
        this.active = true;
        this.newView = record.newView;
        break;
      case 'accepted':
        this.slot(record.prePrepare.sequence).accept(record.prePrepare);
        break;
      case 'pre-prepared':
        this.slot(record.claim.sequence).prePrepared.set(record.claim.digest, record.claim.view);
        break;
      case 'batch':
        this.batches.add(record.digest, record.requests, record.sequence);
        break;
      case 'prepared':
        this.slot(record.claim.sequence).prepared = record.claim;
        break;
      case 'executed':
        this.executedBeforeRestart = Math.max(this.executedBeforeRestart, record.sequence);
        break;
      default:
        unreachable(record);
    }
  }

  /**
   * A power failure may keep the record of a NEW-VIEW and lose those of its pre-prepares. Their sequence numbers would then
   * seem free, and the replica could propose or accept other batches for them.
   */
  private resumeView({ view, viewChanges, prePrepares }: NewView): void {
    const minS = Math.max(...viewChanges.map(({ stable }) => stable));
    this.lastSequence = Math.max(this.lastSequence, minS, prePrepares.at(-1)?.sequence ?? 0);
    for (const header of prePrepares) {
      const isLost = this.slots.get(header.sequence)?.accepted?.view !== view;
      // Slots far below a proven checkpoint were dropped on purpose.
      const isKept = header.sequence > this.provenCheckpoint.sequence - this.options.logWindow;
      if (isLost && isKept) this.acceptFromNewView(header);
    }
  }

  /** Recreates this replica's votes after a restart. They equal the earlier ones, because signing is deterministic. */
  private restoreVotes(slot: Slot): void {
    const { accepted } = slot;
    if (accepted === undefined || accepted.view !== this.view) return;
    const { view, sequence, digest } = accepted;
    if (accepted.replica !== this.id) slot.prepares.add(this.statement({ type: 'Prepare', view, sequence, digest }));
    if (slot.isPrepared) slot.commits.add(this.statement({ type: 'Commit', view, sequence, digest }));
  }

  private receive(from: NodeId, content: PbftMessage): void {
    const message = wellFormed(content, this.limits);
    if (message === undefined) {
      this.counters.malformed++;
      if (this.bugs.strikes('crashesOnMalformed')) throw new TypeError(`malformed message from ${from}`);
      return;
    }
    if (!this.isAuthentic(from, message)) {
      this.counters.unauthenticated++;
      return;
    }
    this.trace({ name: 'Receive', from, message });
    switch (message.type) {
      case 'Request':
        this.handleRequest(message);
        break;
      case 'PrePrepare':
        this.handlePrePrepare(message);
        break;
      case 'Prepare':
        this.handlePrepare(message);
        break;
      case 'Commit':
        this.handleCommit(message);
        break;
      case 'Checkpoint':
        this.handleCheckpoint(message);
        break;
      case 'StableProof':
        this.handleStableProof(message);
        break;
      case 'ViewChange':
        this.handleViewChange(message);
        break;
      case 'NewView':
        this.handleNewView(message);
        break;
      case 'Status':
        // A traitor that replayed an old STATUS between two new ones would keep their author from ever seeming stuck.
        if (from === message.replica) this.handleStatus(message);
        break;
      case 'Decided':
        this.handleDecided(message);
        break;
      case 'FetchBatch':
        this.handleFetchBatch(message);
        break;
      case 'Batch':
        this.handleBatch(message);
        break;
      case 'FetchState':
        this.handleFetchState(message);
        break;
      case 'StateChunk':
        this.handleStateChunk(from, message);
        break;
      default:
        unreachable(message);
    }
  }

  /**
   * Whether the message comes from the replica or client that it names. Batches and states are proved by their digests,
   * and the proof of a checkpoint is authentic only as a whole.
   */
  private isAuthentic(from: NodeId, message: PbftMessage): boolean {
    if (message.type === 'StableProof')
      return this.certificates.isStable(message.sequence, message.digest, message.proof);
    if (!('auth' in message)) return true;
    if (message.type === 'Request') {
      return this.authenticator.isAuthenticRequest(message) || this.bugs.strikes('trustsRequests');
    }
    if (message.replica === this.id) return false;
    if (this.authenticator.isAuthentic(message)) return true;
    if (this.bugs.on.trustsBodies) {
      return this.authenticator.isAuthenticFrom(from, message) && this.bugs.strikes('trustsBodies');
    }
    return this.bugs.strikes('trustsSenders');
  }

  // ---------------------------------------------------------------- clients (§4.1)

  private handleClientRequest(id: number, { operation, session, extra: unparsed }: ClientRequest): void {
    const extra = clientExtra(unparsed);
    if (session === undefined || extra === undefined || session.serial < 1) {
      this.replyError(id, { type: 'fail', error: 'not a valid client request' });
      return;
    }
    const { client, serial: timestamp } = session;
    if (extra.kind === 'await') {
      this.awaitReply(client, timestamp, id);
      return;
    }
    const { readOnly, auth } = extra;
    const request: Request = { type: 'Request', client, timestamp, operation, readOnly, auth };
    const isShaped = wellFormed(request, this.limits) !== undefined;
    if (!isShaped || (!this.authenticator.isAuthenticRequest(request) && !this.bugs.strikes('trustsRequests'))) {
      this.counters[isShaped ? 'unauthenticated' : 'malformed']++;
      this.replyError(id, { type: 'fail', error: 'the request is not authentic' });
      return;
    }
    if (readOnly && operation.f === 'read') {
      if (this.executed < this.executedBeforeRestart) {
        this.replyError(id, { type: 'fail', error: 'the replica is still recovering its state after a restart' });
        return;
      }
      this.reply(id, request, { type: 'ok', value: this.machine.read(operation.key ?? '') });
      return;
    }
    this.awaitReply(client, timestamp, id);
    // Relay a retry again: the first relay may be lost, or may have gone to an earlier primary.
    if (this.requests.has(request) && this.active && this.primary !== this.id) this.send(this.primary, request);
    this.handleRequest(request);
  }

  private awaitReply(client: Principal, timestamp: number, id: number): void {
    const latest = this.machine.latestOf(client);
    if (latest?.serial === timestamp) {
      this.reply(id, { client, timestamp }, latest.outcome);
      return;
    }
    for (const other of this.requests.addWaiting(client, timestamp, id)) {
      this.replyError(other, { type: 'info', error: 'the replica no longer waits for this reply' });
    }
  }

  /** A request from its client or relayed. The primary orders it; a backup relays it and starts its timer (§4.4). */
  private handleRequest(request: Request): void {
    const latest = this.machine.latestOf(request.client);
    if (latest !== undefined && latest.serial >= request.timestamp) return;
    const isPrimary = this.primary === this.id;
    if (!isPrimary && this.bugs.strikes('noTimerForRelayedRequests')) {
      if (this.active) this.send(this.primary, request);
      return;
    }
    if (!this.requests.add(request)) return;
    if (!this.active) return;
    if (isPrimary) this.propose();
    else this.send(this.primary, request);
    this.updateViewChangeTimer();
  }

  private replyToWaiting({ client, timestamp }: Request, outcome: Outcome): void {
    for (const id of this.requests.takeWaiting(client, timestamp)) this.reply(id, { client, timestamp }, outcome);
  }

  private reply(id: number, request: { client: Principal; timestamp: number }, outcome: Outcome): void {
    const mac = this.authenticator.replyMac(request, this.view, outcome);
    const voucher = { replica: this.id, view: this.view, mac };
    // The reply waits until this replica's own votes are durable. If a crash erased them, too few honest replicas might
    // know that the request was committed.
    this.persistence.hold({ kind: 'reply', id, response: { type: 'vouched', outcome, voucher } });
  }

  private replyError(id: number, outcome: Outcome): void {
    this.emit({ kind: 'reply', id, response: outcome });
  }

  // ---------------------------------------------------------------- normal case (§4.2)

  /** The primary of `view`, which may not be active yet. */
  private get primary(): NodeId {
    return this.certificates.primaryOf(this.view);
  }

  /** As primary, proposes pending requests in batches. Keeps few in flight, so that batches fill up (thesis §5.1.4). */
  private propose(): void {
    const { batchesInFlight, batchRequests, batchIntervalMs } = this.options;
    if (!this.active || this.primary !== this.id) return;
    while (this.lastSequence - this.executed < batchesInFlight && this.isInWindow(this.lastSequence + 1)) {
      const waitUs = this.proposedAtUs + usFromMs(batchIntervalMs) - this.nowUs;
      if (waitUs > 0) {
        if (this.requests.hasUnproposed()) this.setTimer(BATCH_TIMER, waitUs);
        return;
      }
      const requests = this.requests.takeUnproposed(batchRequests);
      if (requests.length === 0) return;
      this.proposedAtUs = this.nowUs;
      const digest = this.batches.digestOf(requests);
      const sequence = ++this.lastSequence;
      const header = this.statement<PrePrepare>({ type: 'PrePrepare', view: this.view, sequence, digest });
      const proposal: Proposal = { ...header, requests };
      this.learnBatch(digest, requests, sequence);
      for (const peer of this.peers) this.sendWhenDurable(peer, proposal);
      this.accept(this.slot(sequence), header);
      this.executeIfAwaited(digest);
    }
  }

  private handlePrePrepare(proposal: Proposal): void {
    const { view, sequence, digest, replica, requests } = proposal;
    if (replica !== this.certificates.primaryOf(view) && !this.bugs.strikes('acceptsProposalsOfBackups')) return;
    if (!this.isInWindow(sequence)) return;
    if (view > this.view || (view === this.view && !this.active)) {
      // This pre-prepare overtook its NEW-VIEW. Keep only the one of the latest view for each sequence number.
      const slot = this.slot(sequence);
      if (slot.early === undefined || slot.early.view < view) slot.early = proposal;
      return;
    }
    if (!this.participatesIn(view)) return;
    if (requests.length === 0) {
      this.reject();
      return;
    }
    if (this.batches.digestOf(requests) !== digest && !this.bugs.strikes('trustsDigest')) {
      this.reject();
      return;
    }
    const slot = this.slot(sequence);
    if (slot.accepted?.view === view) {
      if (slot.accepted.digest === digest) {
        // If the pre-prepare came in a NEW-VIEW, it had only the digest, so the batch may be missing.
        this.learnMissingBatch(digest, requests);
        return;
      }
      this.counters.equivocations++;
      if (!this.bugs.strikes('acceptsConflictingPrePrepare')) return;
    }
    if (!this.areAuthentic(requests)) {
      // A faulty client can send MACs that convince only some replicas. So keep the proposal: with PREPAREs of f backups
      // it would show that an honest replica authenticated the requests (thesis §3.2.2).
      if (this.options.authentication === 'macs') slot.unverified = proposal;
      if (!this.hasWeakCertificate(slot) && !this.bugs.strikes('trustsRequests')) {
        this.reject();
        return;
      }
    }
    this.acceptProposal(slot, proposal);
  }

  private acceptProposal(slot: Slot, { requests, ...header }: Proposal): void {
    slot.unverified = undefined;
    this.learnBatch(header.digest, requests, slot.sequence);
    this.accept(slot, header);
    for (const request of requests) {
      const latest = this.machine.latestOf(request.client);
      if (latest === undefined || latest.serial < request.timestamp) this.requests.add(request);
    }
    this.updateViewChangeTimer();
    this.executeIfAwaited(header.digest);
  }

  /** A new primary may propose the same requests again, and so deliver the batch for which an earlier sequence number waits. */
  private executeIfAwaited(digest: Digest): void {
    const next = this.slots.get(this.executed + 1);
    if (next !== undefined && this.decisionOf(next)?.digest === digest) this.executeCommitted();
  }

  private areAuthentic(requests: readonly Request[]): boolean {
    return requests.every(
      (request) => this.requests.isKnown(request) || this.authenticator.isAuthenticRequest(request),
    );
  }

  /** Whether the primary and f backups vouch for the unverified proposal. One of these f+1 replicas is honest. */
  private hasWeakCertificate({ unverified, prepares }: Slot): boolean {
    if (unverified === undefined) return false;
    const { view, digest, replica: primary } = unverified;
    const backups = prepares.for(view, digest).filter(({ replica }) => replica !== primary);
    return backups.length + 1 >= this.quorums.weak && !this.bugs.strikes('neverBelievesOthers');
  }

  /**
   * Accepts a pre-prepare, and prepares it as a backup. The record is durable before the PREPARE leaves, so that the
   * replica never prepares two digests for one sequence number in one view, even if it restarts.
   */
  private accept(slot: Slot, header: PrePrepare): void {
    const { view, sequence, digest, replica } = header;
    if (slot.prepared !== undefined && slot.prepared.digest !== digest && this.bugs.strikes('locksForEver')) return;
    slot.accept(header);
    this.persistence.write({ kind: 'accepted', prePrepare: header });
    this.trace({
      name: 'AcceptPrePrepare',
      view,
      sequence,
      digest,
      requests: this.batches.refsOf(digest) ?? null,
    });
    if (replica !== this.id) {
      const prepare = this.statement<Prepare>({ type: 'Prepare', view, sequence, digest });
      slot.prepares.add(prepare);
      this.broadcastWhenDurable(prepare);
    }
    this.advance(slot);
  }

  private handlePrepare(prepare: Prepare): void {
    const slot = this.slotForVote(prepare);
    if (slot === undefined) return;
    if (!slot.prepares.add(prepare)) slot.prepares.repeated++;
    const { unverified } = slot;
    if (unverified !== undefined && this.participatesIn(unverified.view) && this.hasWeakCertificate(slot)) {
      this.acceptProposal(slot, unverified);
    }
    if (!this.participatesIn(prepare.view)) return;
    if (slot.isPrepared && this.bugs.strikes('commitsPerPrepare')) {
      const commit = slot.commits.of(this.id);
      if (commit !== undefined) this.broadcastWhenDurable(commit);
    }
    this.advance(slot);
  }

  private handleCommit(commit: Commit): void {
    const slot = this.slotForVote(commit);
    if (slot === undefined) return;
    if (!slot.commits.add(commit)) slot.commits.repeated++;
    if (this.participatesIn(commit.view)) this.advance(slot);
  }

  /** The slot that keeps a vote for the current or a later view. Undefined for votes that no longer matter. */
  private slotForVote({ view, sequence }: Prepare | Commit): Slot | undefined {
    if (view < this.view && !this.participatesIn(view)) return undefined;
    if (!this.isInWindow(sequence)) return undefined;
    const slot = this.slots.get(sequence);
    if (slot?.accepted?.view !== view && this.bugs.strikes('dropsEarlyVotes')) return undefined;
    return slot ?? this.slot(sequence);
  }

  /** Takes a slot as far as its votes allow: prepared, committed-local, executed (§4.2). */
  private advance(slot: Slot): void {
    const { accepted } = slot;
    if (accepted === undefined || !this.participatesIn(accepted.view)) return;
    const { view, digest } = accepted;
    if (!slot.isPrepared && this.mayBePrepared(slot, accepted)) {
      const prepares = this.preparesFor(slot, accepted);
      if (prepares.length + this.repeatedOf(slot.prepares) >= this.quorums.quorum - 1) {
        this.becomePrepared(slot, accepted, prepares);
      }
    }
    if (slot.committed) return;
    const unprepared = !slot.isPrepared;
    if (unprepared && !this.bugs.on.countsOwnCommitUnprepared) return;
    const own = unprepared ? 1 : 0;
    const count = slot.commits.count(view, digest);
    if (count + own + this.repeatedOf(slot.commits) < this.quorums.quorum) return;
    if (unprepared) this.bugs.tookEffect();
    slot.committed = true;
    const by = slot.commits.for(view, digest).map(({ replica }) => replica);
    this.trace({ name: 'CommittedLocal', view, sequence: slot.sequence, digest, by });
    if (slot.sequence <= this.executed && this.bugs.strikes('reexecutes')) {
      this.execute(slot, accepted, this.batches.of(digest) ?? []);
    }
    this.executeCommitted();
  }

  /** A cheap test before {@link preparesFor} lists the votes. It may count a PREPARE of the primary, which is void. */
  private mayBePrepared({ prepares }: Slot, { view, digest }: PrePrepare): boolean {
    const { countsPreparesOfOtherDigests, countsDuplicateVotes } = this.bugs.on;
    if (countsPreparesOfOtherDigests || countsDuplicateVotes) return true;
    return prepares.count(view, digest) >= this.quorums.quorum - 1;
  }

  private preparesFor({ prepares }: Slot, { view, digest, replica }: PrePrepare): Prepare[] {
    const matching = prepares.for(view, digest).filter((prepare) => prepare.replica !== replica);
    if (!this.bugs.on.countsPreparesOfOtherDigests) return matching;
    const all = [...prepares.all()].filter((prepare) => prepare.replica !== replica);
    if (all.length > matching.length) this.bugs.tookEffect();
    return all;
  }

  private repeatedOf({ repeated }: { readonly repeated: number }): number {
    return repeated > 0 && this.bugs.strikes('countsDuplicateVotes') ? repeated : 0;
  }

  private becomePrepared(slot: Slot, accepted: PrePrepare, prepares: readonly Prepare[]): void {
    const { view, sequence, digest, replica } = accepted;
    const proof =
      this.options.authentication === 'signatures'
        ? { prePrepare: accepted, prepares: prepares.slice(0, this.quorums.quorum - 1) }
        : null;
    slot.prepared = { sequence, view, digest, proof };
    this.persistence.write({ kind: 'prepared', claim: slot.prepared });
    this.trace({ name: 'Prepared', view, sequence, digest, by: [replica, ...prepares.map((each) => each.replica)] });
    const commit = this.statement<Commit>({ type: 'Commit', view, sequence, digest });
    slot.commits.add(commit);
    this.broadcastWhenDurable(commit);
    if (this.bugs.strikes('executesPrepared')) this.executeCommitted();
  }

  /** The batch to execute in this slot, because it is committed-local or because f+1 replicas executed it. */
  private decisionOf(slot: Slot): Pick<PrePrepare, 'view' | 'digest'> | undefined {
    const { accepted, committed, decided } = slot;
    if (accepted && (committed || (this.bugs.on.executesPrepared && slot.isPrepared))) return accepted;
    return decided === undefined ? undefined : { view: this.view, digest: decided };
  }

  /** Executes batches in the order of their sequence numbers, without gaps. */
  private executeCommitted(): void {
    for (;;) {
      const slot = this.slots.get(this.executed + 1) ?? this.decidedAfterGap();
      const decision = slot && this.decisionOf(slot);
      if (slot === undefined || decision === undefined) break;
      const requests = this.batches.of(decision.digest);
      if (requests === undefined) break;
      this.executed = slot.sequence;
      slot.decided = decision.digest;
      // Only a commit in the current view shows that its primary works, so only that resets the timeout.
      if (decision === slot.accepted) this.viewChangesWithoutProgress = 0;
      else this.persistExecuted();
      this.execute(slot, decision, requests);
      if (this.executed % this.options.checkpointInterval === 0) this.takeCheckpoint();
    }
    this.propose();
    this.updateViewChangeTimer();
  }

  /** Persists that the batch was executed, because no vote of this replica shows it after a restart. */
  private persistExecuted(): void {
    this.executedBeforeRestart = Math.max(this.executedBeforeRestart, this.executed);
    this.persistence.write({ kind: 'executed', sequence: this.executed });
    if (this.lastSequence < this.executed) this.lastSequence = this.executed;
  }

  /** The next batch after a gap. Only a mutant executes it. */
  private decidedAfterGap(): Slot | undefined {
    if (!this.bugs.on.executesOutOfOrder) return undefined;
    const later = [...this.slots.values()].filter(({ sequence }) => sequence > this.executed);
    const decided = later.sort((left, right) => left.sequence - right.sequence).find((slot) => this.decisionOf(slot));
    if (decided !== undefined) this.bugs.tookEffect();
    return decided;
  }

  private execute(
    { sequence }: Slot,
    { view, digest }: Pick<PrePrepare, 'view' | 'digest'>,
    requests: readonly Request[],
  ): void {
    const skipped: RequestRef[] = [];
    const executed: RequestRef[] = [];
    for (const request of requests) {
      const { client, timestamp, operation } = request;
      const latest = this.machine.latestOf(client);
      const isNew = latest === undefined || latest.serial < timestamp;
      const outcome = this.machine.apply({ operation, session: { client, serial: timestamp } });
      // The state machine rejects a client if it has dropped its session, or if its first timestamp is not 1.
      const isRemembered = this.machine.latestOf(client)?.serial === timestamp;
      const isExecuted = (isNew && isRemembered) || this.bugs.on.executesReplays;
      (isExecuted ? executed : skipped).push(this.batches.refOf(request));
      this.requests.markExecuted(client, timestamp);
      this.replyToWaiting(request, outcome);
    }
    this.trace({ name: 'Execute', view, sequence, digest, requests: executed, skipped, stateHash: this.machine.hash });
  }

  // ---------------------------------------------------------------- checkpoints (§4.3)

  /** Whether a sequence number n is between the watermarks: h < n ≤ h + L. */
  private isInWindow(sequence: number): boolean {
    const { logWindow } = this.options;
    // Slots far below `target` were deleted, and must not be accepted a second time.
    if (sequence <= Math.max(this.stable.sequence, this.provenCheckpoint.sequence - logWindow)) return false;
    return sequence <= this.provenCheckpoint.sequence + logWindow || this.bugs.strikes('noHighWatermark');
  }

  /** The latest checkpoint that this replica can prove to be stable, with or without its state: the low watermark h. */
  private get provenCheckpoint(): Omit<StateCheckpoint, 'data'> {
    return this.target ?? this.stable;
  }

  private takeCheckpoint(): void {
    const sequence = this.executed;
    const { data } = this.machine.encode();
    const digest = this.keys.digest(data);
    const checkpoint = { sequence, digest, data, proof: [] };
    this.checkpoints.set(sequence, checkpoint);
    // The state is persisted, because others may ask for it once a quorum has sent CHECKPOINTs for it, even if the
    // whole quorum has restarted.
    this.persistence.write({ kind: 'checkpoint', checkpoint });
    this.trace({ name: 'TakeCheckpoint', sequence, digest });
    const message = this.statement<Checkpoint>({ type: 'Checkpoint', sequence, digest });
    this.checkpointVotes.add(message, this.stable.sequence);
    this.broadcastWhenDurable(message);
    if (this.bugs.strikes('stableAlone')) this.learnStable({ sequence, digest, proof: [message] });
    if (this.target?.sequence === sequence) this.learnStable(this.target);
    this.checkStable(sequence, digest);
  }

  private handleCheckpoint(message: Checkpoint): void {
    this.checkpointVotes.add(message, this.stable.sequence);
    this.checkStable(message.sequence, message.digest);
    // If the checkpoint became stable, the primary may propose more batches.
    this.propose();
  }

  /** Takes the proof as one unit. Counted one by one, a traitor's CHECKPOINT would lose against its earlier, false one. */
  private handleStableProof({ sequence, digest, proof }: StableProof): void {
    this.learnStable({ sequence, digest, proof });
    this.propose();
  }

  private checkStable(sequence: number, digest: Digest): void {
    const proof = this.checkpointVotes.for(sequence, digest);
    if (proof.length >= this.quorums.quorum) this.learnStable({ sequence, digest, proof });
  }

  /** Handles the proof of a stable checkpoint: CHECKPOINTs of a quorum with the same digest. */
  private learnStable(proved: Omit<StateCheckpoint, 'data'>): void {
    const { sequence, digest, proof } = proved;
    if (sequence <= this.stable.sequence) return;
    const own = this.checkpoints.get(sequence);
    if (own?.digest === digest) {
      if (sequence > this.executed) this.installState({ ...own, proof });
      else this.makeStable({ ...own, proof });
    } else if (sequence > this.provenCheckpoint.sequence) {
      this.target = proved;
      this.persistence.write({ kind: 'target', target: proved });
      // Batches just below the checkpoint may still be executed in order. Earlier ones can only come with the state.
      const end = sequence - this.options.logWindow;
      for (const slot of this.slots.values()) if (slot.sequence <= end) this.slots.delete(slot.sequence);
    }
  }

  /** Discards everything at or below a stable checkpoint, in memory and on disk (§4.3). */
  private makeStable(checkpoint: StateCheckpoint): void {
    const { sequence, digest, proof } = checkpoint;
    this.stable = checkpoint;
    this.trace({ name: 'StabilizeCheckpoint', sequence, digest, by: proof.map(({ replica }) => replica) });
    for (const slot of this.slots.values()) {
      if (slot.sequence <= sequence) this.slots.delete(slot.sequence);
      else if (!this.active && slot.prepared && this.bugs.strikes('forgetsDuringViewChange')) slot.prepared = undefined;
    }
    for (const taken of this.checkpoints.keys()) if (taken <= sequence) this.checkpoints.delete(taken);
    this.batches.forgetUpTo(sequence, new Set([...this.slots.values()].flatMap(({ needed }) => needed)));
    this.checkpointVotes.forgetUpTo(sequence);
    if (this.target !== undefined && this.target.sequence <= sequence) this.target = undefined;
    if (this.lastSequence < sequence) this.lastSequence = sequence;
    this.persistence.replace(this.records());
  }

  /** Everything that must survive a restart. */
  private records(): PbftRecord[] {
    const records: PbftRecord[] = [{ kind: 'stable', checkpoint: this.stable }];
    for (const checkpoint of this.checkpoints.values()) records.push({ kind: 'checkpoint', checkpoint });
    if (this.target !== undefined) records.push({ kind: 'target', target: this.target });
    if (this.newView !== undefined) records.push({ kind: 'new-view', newView: this.newView });
    if (!this.active) records.push({ kind: 'view', view: this.view });
    if (this.executedBeforeRestart > this.stable.sequence)
      records.push({ kind: 'executed', sequence: this.executedBeforeRestart });
    for (const { digest, requests, sequence } of this.batches.all()) {
      records.push({ kind: 'batch', sequence, digest, requests });
    }
    for (const { sequence, accepted, prepared, prePrepared } of this.slots.values()) {
      for (const [digest, view] of prePrepared) {
        if (view !== accepted?.view) records.push({ kind: 'pre-prepared', claim: { sequence, digest, view } });
      }
      if (accepted !== undefined) records.push({ kind: 'accepted', prePrepare: accepted });
      if (prepared !== undefined) records.push({ kind: 'prepared', claim: prepared });
    }
    return records;
  }

  // ---------------------------------------------------------------- view changes (§4.4)

  /** Runs the timer for the oldest pending request. It restarts only when that request has been executed. */
  private updateViewChangeTimer(): void {
    if (!this.active) return;
    if (this.timedRequest !== undefined && this.requests.has(this.timedRequest)) return;
    this.timedRequest = this.requests.oldest();
    if (this.timedRequest === undefined) this.emit({ kind: 'clear-timer', timer: VIEW_CHANGE_TIMER });
    else this.setTimer(VIEW_CHANGE_TIMER, this.currentTimeoutUs());
  }

  private currentTimeoutUs(): Micros {
    if (this.viewChangesWithoutProgress > 0 && this.bugs.strikes('noBackOff')) return this.timeoutUs;
    return this.timeoutUs * 2 ** Math.min(this.viewChangesWithoutProgress, MAX_DOUBLINGS);
  }

  private viewChangeTimerFired(): void {
    if (this.bugs.strikes('noViewChange')) return;
    const isLocked = [...this.slots.values()].some((slot) => slot.sequence > this.executed && slot.isPrepared);
    if (isLocked && this.active && this.bugs.strikes('committedNeverLeaves')) return;
    this.startViewChange(this.view + 1);
  }

  private startViewChange(view: number): void {
    if (this.active) this.formerView = this.view;
    this.view = view;
    this.active = false;
    this.viewChangesWithoutProgress++;
    this.counters.viewChanges++;
    this.timedRequest = undefined;
    this.emit({ kind: 'clear-timer', timer: VIEW_CHANGE_TIMER });
    this.trace({ name: 'StartViewChange', view, timeoutUs: this.currentTimeoutUs() });
    this.persistence.write({ kind: 'view', view });
    this.viewsByToken.set(this.persistence.nextToken, view);
    const message = this.ownViewChange();
    this.viewChanges.set(this.id, message);
    this.broadcastWhenDurable(message);
    this.considerViewChanges();
  }

  private ownViewChange(): ViewChange {
    const { authentication } = this.options;
    const { sequence: stable, proof } = this.provenCheckpoint;
    const above = [...this.slots.values()].filter(({ sequence }) => sequence > stable);
    const slots = above.sort((left, right) => left.sequence - right.sequence);
    const prepared = slots.flatMap((slot) => slot.prepared ?? []);
    const prePrepared =
      authentication === 'macs'
        ? slots.flatMap(({ sequence, prePrepared: views }) =>
            [...views].map(([digest, view]) => ({ sequence, digest, view })),
          )
        : [];
    return this.statement<ViewChange>({
      type: 'ViewChange',
      view: this.view,
      stable,
      proof,
      prepared: prepared.length > 0 && this.bugs.strikes('dropsPrepared') ? [] : prepared,
      prePrepared,
    });
  }

  private handleViewChange(message: ViewChange): void {
    const { view, replica } = message;
    if (view < this.view || (view === this.view && this.active)) return;
    const known = this.viewChanges.get(replica);
    if (known !== undefined && known.view >= view) return;
    if (!this.certificates.isValidViewChange(message)) {
      this.reject();
      return;
    }
    this.viewChanges.set(replica, message);
    this.considerViewChanges();
  }

  /** Joins a later view change, starts the new view as its primary, or starts the timeout of the new primary. */
  private considerViewChanges(): void {
    const ahead = [...this.viewChanges.values()].filter(({ view }) => view > this.view).map(({ view }) => view);
    if (ahead.length >= this.quorums.weak && !this.bugs.strikes('noJoin')) {
      // §4.5.2: one of these f+1 replicas is honest, and asks for the smallest of their views or a later one.
      this.startViewChange(Math.min(...ahead));
      return;
    }
    if (this.active) return;
    const changes = [...this.viewChanges.values()].filter(({ view }) => view === this.view);
    const { quorum } = this.quorums;
    if (changes.length >= quorum && this.primary === this.id && this.beginView(changes)) return;
    // §4.5.2: the timeout starts when a quorum has left the earlier views. Replicas that are already at a later view
    // count too. They no longer send a VIEW-CHANGE for this one, so without them this replica could wait forever.
    const left = [...this.viewChanges.values()].filter(({ view }) => view >= this.view).length;
    if (left < quorum || this.timedView === this.view) return;
    if (changes.length < quorum && this.bugs.strikes('timesOnlyOwnView')) return;
    this.timedView = this.view;
    this.setTimer(VIEW_CHANGE_TIMER, this.currentTimeoutUs());
  }

  /** Starts the view as its primary. False if these VIEW-CHANGEs do not determine yet what to propose. */
  private beginView(viewChanges: readonly ViewChange[]): boolean {
    const selection = this.certificates.select(viewChanges);
    if (selection === undefined) return false;
    const { view } = this;
    const prePrepares = selection.proposals.map(({ sequence, digest }) =>
      this.authenticator.sign<PrePrepare>({ type: 'PrePrepare', view, sequence, digest, replica: this.id }),
    );
    const newView = this.statement<NewView>({ type: 'NewView', view, viewChanges, prePrepares });
    this.broadcastWhenDurable(newView);
    this.enterView(newView, selection);
    return true;
  }

  private handleNewView(newView: NewView): void {
    const { view, replica } = newView;
    if (view === this.view && this.active) return;
    if (view < this.view && !this.bugs.strikes('viewGoesBack')) return;
    if (replica !== this.certificates.primaryOf(view)) {
      this.reject();
      return;
    }
    if (!this.certificates.isValidNewView(newView) && !this.bugs.strikes('trustsNewView')) {
      this.reject();
      return;
    }
    const selection = this.certificates.select(newView.viewChanges);
    if (selection !== undefined) this.enterView(newView, selection);
  }

  private enterView(newView: NewView, { stable, proof }: Selection): void {
    const { view, prePrepares } = newView;
    this.view = view;
    this.active = true;
    this.newView = newView;
    for (const [replica, change] of this.viewChanges) if (change.view <= view) this.viewChanges.delete(replica);
    this.persistence.write({ kind: 'new-view', newView });
    this.viewsByToken.set(this.persistence.nextToken, view);
    const proposals = prePrepares.map(({ sequence, digest }) => ({ sequence, digest }));
    this.trace({ name: 'EnterView', view, stable, proposals });
    this.requests.forgetProposed();
    // As primary, this replica continues after the batches that the NEW-VIEW proposes.
    this.lastSequence = Math.max(this.stable.sequence, stable, proposals.at(-1)?.sequence ?? 0);
    const digest = proof[0]?.digest;
    if (digest !== undefined) this.learnStable({ sequence: stable, digest, proof });
    this.timedRequest = undefined;
    for (const header of prePrepares) this.acceptFromNewView(header);
    for (const { early } of this.slots.values()) if (early?.view === view) this.handlePrePrepare(early);
    this.fetchMissing();
    if (this.primary !== this.id) for (const request of this.requests.all()) this.send(this.primary, request);
    this.executeCommitted();
  }

  /**
   * Accepts a pre-prepare of a NEW-VIEW. Its batch may have committed at this sequence number in an earlier view
   * (§4.4).
   */
  private acceptFromNewView(header: PrePrepare): void {
    if (header.sequence <= this.stable.sequence) return;
    const batch = this.batches.of(header.digest);
    for (const request of batch ?? []) this.requests.markProposed(request);
    if (
      this.batches.isOlder(header.digest, this.nowUs - 2 * this.timeoutUs) &&
      this.bugs.strikes('rejectsOldProposals')
    ) {
      return;
    }
    this.accept(this.slot(header.sequence), header);
  }

  // ---------------------------------------------------------------- retransmission and state transfer

  /** Reports this replica's progress. If there was none since the last report, asks for missing batches and state. */
  private statusTimerFired(): void {
    const { view, active, executed } = this;
    const stable = this.stable.sequence;
    const missing = active ? this.missingSequences() : [];
    const status = this.statement<Status>({ type: 'Status', view, active, stable, executed, missing });
    for (const peer of this.peers) this.send(peer, status);
    const isStuck = executed === this.executedAtLastStatus;
    if (isStuck && this.target !== undefined) this.fetchState(this.transfer.poll(executed));
    if (isStuck) this.fetchMissing();
    this.executedAtLastStatus = executed;
    this.setTimer(STATUS_TIMER, usFromMs(this.options.statusMs));
  }

  /** Sequence numbers up to the highest known one whose pre-prepare or batch this replica lacks. */
  private missingSequences(): number[] {
    let last = this.executed;
    for (const { sequence } of this.slots.values()) if (sequence > last) last = sequence;
    const missing: number[] = [];
    for (let sequence = this.executed + 1; sequence <= last && missing.length < RESENT_AT_ONCE; sequence++) {
      const accepted = this.slots.get(sequence)?.accepted;
      if (accepted?.view !== this.view || this.wantsBatch(accepted.digest)) missing.push(sequence);
    }
    // A pending request may be in a later batch of which all messages were lost.
    return missing.length === 0 && this.requests.size > 0 ? [last + 1] : missing;
  }

  /**
   * Resends what a replica lacks, if it lacked the same in its last STATUS. After only one STATUS, the messages may
   * still be in flight. If that does not help, a traitor may withhold its part of a quorum. Then the replica gets what
   * needs no traitor: the proof of the stable checkpoint, and the decisions after it.
   */
  private handleStatus(status: Status): void {
    const { replica, view, active, stable, executed } = status;
    const own = { stable: this.provenCheckpoint.sequence, executed: this.executed };
    const { before, needsProof, needsDecisions } = this.peerStatuses.add(status, own);
    if (before === undefined) return;
    if (stable === before.stable) this.resendCheckpoints(replica, stable);
    if (needsProof) this.relayProof(replica);
    if (view !== before.view || active !== before.active) return;
    const isBehind = view < this.view || (view === this.view && !active);
    if (isBehind) this.resendView(replica);
    // First the other replica must enter this view. Its next STATUS shows what it still lacks.
    if (executed !== before.executed || (isBehind && this.active)) return;
    const isInThisView = view === this.view && active && this.active;
    if (isInThisView) this.resendVotes(status);
    if (!isInThisView || needsDecisions) this.sendDecisions(status);
  }

  /** Resends this replica's CHECKPOINTs above `stable`, the other replica's stable checkpoint. */
  private resendCheckpoints(to: NodeId, stable: number): void {
    for (const { sequence, digest } of [this.stable, ...this.checkpoints.values()]) {
      if (sequence <= stable || this.bugs.strikes('ignoresLaggards')) continue;
      if (sequence > this.stable.sequence && this.bugs.strikes('resendsOnlyStable')) continue;
      this.sendWhenDurable(to, this.statement<Checkpoint>({ type: 'Checkpoint', sequence, digest }));
    }
  }

  private relayProof(to: NodeId): void {
    if (this.bugs.strikes('relaysNoProof') || this.bugs.strikes('ignoresLaggards')) return;
    const { sequence, digest, proof } = this.provenCheckpoint;
    this.sendWhenDurable(to, { type: 'StableProof', sequence, digest, proof });
  }

  private resendView(to: NodeId): void {
    if (this.bugs.strikes('resendsNoViewChange')) return;
    const message = this.active ? this.newView : this.viewChanges.get(this.id);
    if (message !== undefined) this.sendWhenDurable(to, message);
  }

  private resendVotes({ replica: to, executed, missing }: Status): void {
    for (let sequence = executed + 1; sequence <= executed + RESENT_AT_ONCE; sequence++) {
      const slot = this.slots.get(sequence);
      const accepted = slot?.accepted;
      if (slot === undefined || accepted?.view !== this.view) continue;
      const requests = this.batches.of(accepted.digest);
      if (missing.includes(sequence) && requests !== undefined && requests.length > 0) {
        this.sendWhenDurable(to, { ...accepted, requests });
      }
      if (this.bugs.strikes('dropsEarlyVotes')) continue;
      for (const vote of [slot.prepares.of(this.id), slot.commits.of(this.id)]) {
        if (vote?.view === this.view) this.sendWhenDurable(to, vote);
      }
    }
  }

  /**
   * Reports executed batches to a replica that cannot use votes: it is not active in this view, has accepted another
   * batch, or gets too few of them. While it lags, a client that needs replies from a quorum may wait for it (Berger et
   * al., "Making Reads in BFT State Machine Replication Fast, Linearizable, and Live", 2021).
   */
  private sendDecisions({ replica: to, executed }: Status): void {
    const last = Math.min(this.executed, executed + RESENT_AT_ONCE);
    for (let sequence = executed + 1; sequence <= last; sequence++) {
      const digest = this.slots.get(sequence)?.decided;
      if (digest === undefined || this.bugs.strikes('tellsNoDecisions')) continue;
      this.sendWhenDurable(to, this.statement<Decided>({ type: 'Decided', sequence, digest }));
    }
  }

  /**
   * Accepts a decision that f+1 replicas report. One of them is honest, so a quorum committed the batch in some view,
   * and no later view can order another batch at this sequence number.
   */
  private handleDecided({ sequence, digest, replica }: Decided): void {
    if (sequence <= this.executed || !this.isInWindow(sequence)) return;
    const slot = this.slot(sequence);
    const { decided, decisions } = slot;
    if (decided !== undefined || decisions.has(replica)) return;
    decisions.set(replica, digest);
    const by = [...decisions.keys()].filter((node) => decisions.get(node) === digest);
    if (by.length < this.quorums.weak && !this.bugs.strikes('believesOneDecision')) return;
    slot.decided = digest;
    this.trace({ name: 'LearnDecision', sequence, digest, by });
    this.fetchBatch(digest);
    this.executeCommitted();
  }

  /** Asks for batches of which this replica has only the digest. */
  private fetchMissing(): void {
    for (const { needed } of this.slots.values()) for (const digest of needed) this.fetchBatch(digest);
  }

  private wantsBatch(digest: Digest): boolean {
    return this.batches.of(digest) === undefined && !this.bugs.strikes('fetchesNoBatches');
  }

  private fetchBatch(digest: Digest): void {
    if (!this.wantsBatch(digest)) return;
    const ask = this.statement<FetchBatch>({ type: 'FetchBatch', digest });
    for (const peer of this.peers) this.send(peer, ask);
  }

  private handleFetchBatch({ digest, replica }: FetchBatch): void {
    const requests = this.batches.of(digest);
    if (requests !== undefined && requests.length > 0) this.send(replica, { type: 'Batch', requests });
  }

  private handleBatch({ requests }: Batch): void {
    this.learnMissingBatch(this.batches.digestOf(requests), requests);
  }

  /** Stores a missing batch. Its requests need no check: its digest was ordered, so an honest replica checked them. */
  private learnMissingBatch(digest: Digest, requests: readonly Request[]): void {
    if (this.batches.of(digest) !== undefined) return;
    const slot = [...this.slots.values()].find(({ needed }) => needed.includes(digest));
    if (slot === undefined) return;
    this.learnBatch(digest, requests, slot.sequence);
    for (const request of requests) this.requests.markProposed(request);
    this.trace({ name: 'AcceptBatch', digest, requests: this.batches.refsOf(digest) ?? [] });
    this.executeCommitted();
  }

  private learnBatch(digest: Digest, requests: readonly Request[], sequence: number): void {
    if (this.batches.add(digest, requests, sequence, this.nowUs)) {
      this.persistence.write({ kind: 'batch', sequence, digest, requests });
    }
  }

  private fetchState(fetch: Fetch | undefined): void {
    if (fetch === undefined) return;
    const { from, sequence, offset } = fetch;
    this.send(from, this.statement<FetchState>({ type: 'FetchState', sequence, offset }));
  }

  /** Sends a chunk of the latest stable state. If the request was for an earlier state, starts from the beginning. */
  private handleFetchState({ replica, sequence, offset }: FetchState): void {
    const { sequence: latest, digest, data: whole, proof } = this.stable;
    const from = sequence === latest ? offset : 0;
    if (latest < sequence || from > whole.length) return;
    if (this.bugs.strikes('ignoresLaggards')) return;
    const data = whole.slice(from, from + this.options.stateChunkCharacters);
    const done = from + data.length === whole.length;
    this.send(replica, { type: 'StateChunk', sequence: latest, digest, proof, offset: from, data, done });
  }

  private handleStateChunk(from: NodeId, chunk: StateChunk): void {
    const { sequence, digest, proof, done } = chunk;
    if (this.target === undefined || sequence <= this.executed) return;
    if (!this.certificates.isStable(sequence, digest, proof) && !this.bugs.strikes('trustsState')) {
      this.reject();
      return;
    }
    if (!this.transfer.addChunk(from, chunk)) return;
    if (!done) {
      this.fetchState(this.transfer.nextChunk());
      return;
    }
    const data = this.transfer.takeData();
    if (this.keys.digest(data) !== digest && !this.bugs.strikes('trustsState')) {
      this.reject();
      return;
    }
    this.installState({ sequence, digest, data, proof });
  }

  private installState(checkpoint: StateCheckpoint): void {
    const { sequence, digest, data } = checkpoint;
    this.machine = StateMachine.decode(data, this.machineOptions);
    this.executed = sequence;
    this.counters.statesInstalled++;
    this.trace({ name: 'InstallState', sequence, digest, stateHash: this.machine.hash });
    for (const { client } of [...this.requests.all()]) {
      const latest = this.machine.latestOf(client);
      if (latest === undefined) continue;
      this.requests.markExecuted(client, latest.serial);
      const ids = this.requests.takeWaiting(client, latest.serial);
      for (const id of ids) this.reply(id, { client, timestamp: latest.serial }, latest.outcome);
    }
    this.makeStable(checkpoint);
    this.executeCommitted();
  }

  // ---------------------------------------------------------------- helpers

  /** Whether this replica handles messages of `view` now. */
  private participatesIn(view: number): boolean {
    if (this.active) return view === this.view;
    return view === this.formerView && this.bugs.strikes('votesInOldView');
  }

  private slot(sequence: number): Slot {
    let slot = this.slots.get(sequence);
    if (slot === undefined) {
      slot = new Slot(sequence);
      this.slots.set(sequence, slot);
    }
    return slot;
  }

  private lastAccepted(): number {
    let last = this.executed;
    for (const { sequence, accepted } of this.slots.values()) {
      if (accepted !== undefined && sequence > last) last = sequence;
    }
    return last;
  }

  private reject(): void {
    this.counters.unjustified++;
  }

  /** Creates an authenticated message of this replica. */
  private statement<S extends Statement>(unsigned: StatementFields<S>): S {
    return this.authenticator.authenticate<S>({ ...unsigned, replica: this.id } as never);
  }

  /** Sends a message at once. It must not depend on records that may not be durable yet. */
  private send(to: NodeId, message: PbftMessage): void {
    this.emit({ kind: 'trace', step: { name: 'Send', to, message } });
    this.emit({ kind: 'send', to, message });
  }

  /** Sends a message once everything written so far is durable, so that the replica cannot contradict it later. */
  private sendWhenDurable(to: NodeId, message: PbftMessage): void {
    this.persistence.hold({ kind: 'trace', step: { name: 'Send', to, message } });
    this.persistence.hold({ kind: 'send', to, message });
  }

  private broadcastWhenDurable(message: PbftMessage): void {
    for (const peer of this.peers) this.sendWhenDurable(peer, message);
  }

  private setTimer(timer: string, afterUs: Micros): void {
    this.emit({ kind: 'set-timer', timer, afterUs });
  }

  private trace(step: PbftStep): void {
    this.emit({ kind: 'trace', step });
  }

  /** Reports a view only once it is durable, because a reported view must not fall in a restart. */
  status(): ProtocolStatus {
    const { counters, durableView: view, primary } = this;
    const active = this.active && view === this.view;
    const isPrimary = active && primary === this.id;
    const role = active ? (isPrimary ? 'leader' : 'follower') : 'candidate';
    return {
      up: true,
      role,
      ...(active && { leader: primary }),
      term: view,
      commitIndex: this.executed,
      lastIndex: this.lastAccepted(),
      ...(this.bugs.on !== NO_BUGS && { bugEffects: this.bugs.effects }),
      metrics: {
        pbft_view: view,
        pbft_is_primary: isPrimary ? 1 : 0,
        pbft_view_is_active: active ? 1 : 0,
        pbft_executed_sequence: this.executed,
        pbft_stable_sequence: this.stable.sequence,
        pbft_log_slots: this.slots.size,
        pbft_log_batches: this.batches.size,
        pbft_pending_requests: this.requests.size,
        pbft_client_sessions: this.machine.sessionCount,
        pbft_view_changes_total: counters.viewChanges,
        pbft_states_installed_total: counters.statesInstalled,
        'pbft_rejected_messages_total{reason="malformed"}': counters.malformed,
        'pbft_rejected_messages_total{reason="unauthenticated"}': counters.unauthenticated,
        'pbft_rejected_messages_total{reason="unjustified"}': counters.unjustified,
        'pbft_rejected_messages_total{reason="equivocation"}': counters.equivocations,
      },
    };
  }
}

/** The fields of a message before the replica adds its name and authentication. */
type StatementFields<S extends Statement> = S extends unknown ? Omit<S, 'auth' | 'replica'> : never;
