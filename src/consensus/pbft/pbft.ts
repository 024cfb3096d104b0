import type { DurableRecord, Effect, Input, Protocol, ProtocolStatus } from '../../core/contracts/protocol.js';
import type { PbftStep } from '../../core/history/pbft/steps.js';
import type { StateDigest } from '../../core/history/state-digests.js';
import { unreachable } from '../../core/kernel/errors.js';
import type { NodeId } from '../../core/kernel/ids.js';
import { type Micros, usFromMs } from '../../core/kernel/units.js';
import { withFields } from '../../core/kernel/with-fields.js';
import type { Keyring } from '../../core/ports/keys.js';
import { StateMachine, type StateMachineOptions } from '../kv/state-machine.js';
import { Persistence } from '../persistence.js';
import { Authenticator, type Statement } from './authentication.js';
import { Batches } from './batches.js';
import { Certificates } from './certificates.js';
import { Checkpointing } from './checkpointing.js';
import { Clients } from './clients.js';
import type { NewView, PbftMessage, ViewChange } from './messages.js';
import { NormalCase } from './normal-case.js';
import { DEFAULT_PBFT_OPTIONS, type PbftOptions } from './options.js';
import { type Quorums, quorumsOf } from './quorums.js';
import type { PbftRecord, StateCheckpoint } from './records.js';
import { Recovery } from './recovery.js';
import { Requests } from './requests.js';
import { Retransmission } from './retransmission.js';
import { Slot } from './slot.js';
import { StateFetching } from './state-fetching.js';
import { BATCH_TIMER, STATUS_TIMER } from './timers.js';
import { ViewChanging } from './view-change.js';
import { type Limits, wellFormed } from './well-formed.js';

export interface PbftContext {
  readonly id: NodeId;
  /** All replicas, including this one, in the order in which they become primary. The set never changes. */
  readonly nodes: readonly NodeId[];
  readonly keys: Keyring;
  readonly options: PbftOptions;
}

/**
 * One replica of a PBFT cluster. Names follow Castro and Liskov, "Practical Byzantine Fault Tolerance" (OSDI '99),
 * cited as `§`, and Castro's thesis of the same title, cited as `thesis §`. The set of n ≥ 4 replicas never changes.
 * Up to f = ⌊(n−1)/3⌋ of them may be Byzantine.
 *
 * This file has the state and the inputs. Each section of the paper has its own file.
 *
 * Every message may come from a traitor. So the replica handles only messages that are well-formed, authentic and
 * justified by its state. It drops all others and counts them in its metrics.
 */
export class Pbft implements Protocol<PbftMessage> {
  view = 0;
  /** False during a view change: after sending a VIEW-CHANGE, until a valid NEW-VIEW arrives (§4.4). */
  active = true;
  /**
   * The view that a restart would recover. Later views are in `viewsByToken`, keyed by the token of the write that will
   * make them durable.
   */
  private durableView = 0;
  readonly viewsByToken = new Map<number, number>();
  /** NEW-VIEW that started the latest active view. Undefined for view 0. */
  newView: NewView | undefined;
  /** The VIEW-CHANGE of each replica for its highest view. All these views are later than the last active one. */
  readonly viewChanges = new Map<NodeId, ViewChange>();
  /** Number of view changes since a batch committed and was executed. Each doubles the timeout (§4.5.2). */
  viewChangesWithoutProgress = 0;

  readonly slots = new Map<number, Slot>();
  readonly batches: Batches;
  /** The last sequence number that this replica assigned as primary (§4.2). */
  lastSequence = 0;
  executed = 0;
  /** Highest sequence number that this replica may have executed, and reported to clients, before it restarted. */
  executedBeforeRestart = 0;
  machine: StateMachine;
  readonly machineOptions: StateMachineOptions;
  readonly requests: Requests;

  stable: StateCheckpoint;
  /** Checkpoints that this replica took and that are not stable yet. */
  readonly checkpoints = new Map<number, StateCheckpoint>();
  /** A stable checkpoint whose state this replica does not have yet. */
  target: Omit<StateCheckpoint, 'data'> | undefined;

  // Valid during one step.
  nowUs: Micros = 0;
  private effects: Effect<PbftMessage>[] = [];
  readonly emit = (effect: Effect<PbftMessage>): void => {
    this.effects.push(effect);
  };

  readonly id: NodeId;
  readonly peers: readonly NodeId[];
  readonly keys: Keyring;
  readonly options: PbftOptions;
  readonly quorums: Quorums;
  readonly limits: Limits;
  readonly authenticator: Authenticator;
  readonly certificates: Certificates;
  readonly persistence = new Persistence<PbftMessage, PbftRecord>();
  readonly timeoutUs: Micros;
  readonly counters = {
    malformed: 0,
    unauthenticated: 0,
    unjustified: 0,
    equivocations: 0,
    viewChanges: 0,
    statesInstalled: 0,
  };

  // The sections of the paper, each in a file of its own.
  readonly clients: Clients;
  readonly normalCase: NormalCase;
  readonly checkpointing: Checkpointing;
  readonly viewChanging: ViewChanging;
  readonly retransmission: Retransmission;
  readonly stateFetching: StateFetching;
  readonly recovery: Recovery;

  constructor({ id, nodes, keys, options }: PbftContext) {
    this.id = id;
    this.peers = nodes.filter((node) => node !== id);
    this.keys = keys;
    this.options = options;
    this.quorums = quorumsOf(nodes.length);
    this.limits = { nodes: new Set(nodes), logWindow: options.logWindow, batchRequests: options.batchRequests };
    this.authenticator = new Authenticator(keys, nodes, options.authentication);
    this.certificates = new Certificates(nodes, this.quorums, options, this.authenticator);
    this.timeoutUs = usFromMs(options.viewChangeTimeoutMs);
    this.batches = new Batches(keys);
    // Allow pending requests of many clients even if `maxSessions` is small, so that abandoned sessions cannot crowd
    // out live ones.
    this.requests = new Requests(Math.max(options.maxSessions, DEFAULT_PBFT_OPTIONS.maxSessions));
    this.clients = new Clients(this);
    this.normalCase = new NormalCase(this);
    this.checkpointing = new Checkpointing(this);
    this.viewChanging = new ViewChanging(this);
    this.retransmission = new Retransmission(this);
    this.stateFetching = new StateFetching(this);
    this.recovery = new Recovery(this);
    this.machineOptions = { maxSessions: options.maxSessions };
    this.machine = StateMachine.empty(this.machineOptions);
    this.stable = { sequence: 0, digest: keys.digest(this.machine.encode().data), data: '', proof: [] };
  }

  // ---------------------------------------------------------------- inputs

  start(recovered: readonly DurableRecord[], nowUs: Micros): Effect<PbftMessage>[] {
    this.nowUs = nowUs;
    this.effects = [];
    for (const record of recovered as readonly PbftRecord[]) this.recovery.recover(record);
    this.durableView = this.view;
    this.machine = StateMachine.decode(this.stable.data, this.machineOptions);
    this.executed = this.stable.sequence;
    for (const { prepared } of this.slots.values()) {
      if (prepared !== undefined) this.executedBeforeRestart = Math.max(this.executedBeforeRestart, prepared.sequence);
    }
    this.retransmission.executedAtLastStatus = this.executed;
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
    if (this.active) for (const slot of this.slots.values()) this.recovery.restoreVotes(slot);
    else this.viewChanges.set(this.id, this.viewChanging.ownViewChange());
    if (this.active && this.newView !== undefined) this.recovery.resumeView(this.newView);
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
        if (input.timer === STATUS_TIMER) this.retransmission.statusTimerFired();
        else if (input.timer === BATCH_TIMER) this.normalCase.propose();
        else this.viewChanging.viewChangeTimerFired();
        break;
      case 'persisted':
        this.persisted(input.token);
        break;
      case 'request':
        this.clients.handleClientRequest(input.id, input.request);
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

  private receive(from: NodeId, content: PbftMessage): void {
    const message = wellFormed(content, this.limits);
    if (message === undefined) {
      this.counters.malformed++;
      return;
    }
    if (!this.isAuthentic(message)) {
      this.counters.unauthenticated++;
      return;
    }
    this.trace({ name: 'Receive', from, message });
    switch (message.type) {
      case 'Request':
        this.clients.handleRequest(message);
        break;
      case 'PrePrepare':
        this.normalCase.handlePrePrepare(message);
        break;
      case 'Prepare':
        this.normalCase.handlePrepare(message);
        break;
      case 'Commit':
        this.normalCase.handleCommit(message);
        break;
      case 'Checkpoint':
        this.checkpointing.handleCheckpoint(message);
        break;
      case 'StableProof':
        this.checkpointing.handleStableProof(message);
        break;
      case 'ViewChange':
        this.viewChanging.handleViewChange(message);
        break;
      case 'NewView':
        this.viewChanging.handleNewView(message);
        break;
      case 'Status':
        // Ignore a relayed STATUS. Peers detect a stuck replica by consecutive STATUS messages without progress, and a
        // traitor could break that sequence by replaying an old one.
        if (from === message.replica) this.retransmission.handleStatus(message);
        break;
      case 'Decided':
        this.retransmission.handleDecided(message);
        break;
      case 'FetchBatch':
        this.retransmission.handleFetchBatch(message);
        break;
      case 'Batch':
        this.retransmission.handleBatch(message);
        break;
      case 'FetchState':
        this.stateFetching.handleFetchState(message);
        break;
      case 'StateChunk':
        this.stateFetching.handleStateChunk(from, message);
        break;
      default:
        unreachable(message);
    }
  }

  /**
   * Whether the message really comes from the replica or client that it names. Batches and state chunks are verified
   * later by their digests. A checkpoint's proof is verified as a whole.
   */
  private isAuthentic(message: PbftMessage): boolean {
    if (message.type === 'StableProof')
      return this.certificates.isStable(message.sequence, message.digest, message.proof);
    if (!('auth' in message)) return true;
    if (message.type === 'Request') return this.authenticator.isAuthenticRequest(message);
    if (message.replica === this.id) return false;
    return this.authenticator.isAuthentic(message);
  }

  /** The primary of `view`, which may not be active yet. */
  get primary(): NodeId {
    return this.certificates.primaryOf(this.view);
  }

  // ---------------------------------------------------------------- helpers

  /** Whether this replica handles messages of `view` now. */
  participatesIn(view: number): boolean {
    return this.active && view === this.view;
  }

  slot(sequence: number): Slot {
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

  reject(): void {
    this.counters.unjustified++;
  }

  /** Creates an authenticated message of this replica. */
  statement<S extends Statement>(unsigned: StatementFields<S>): S {
    return this.authenticator.authenticate<S>(withFields(unsigned, { replica: this.id }) as never);
  }

  /** Sends a message at once. It must not depend on records that may not be durable yet. */
  send(to: NodeId, message: PbftMessage): void {
    this.emit({ kind: 'trace', step: { name: 'Send', to, message } });
    this.emit({ kind: 'send', to, message });
  }

  /** Sends a message once everything written so far is durable, so that the replica cannot contradict it later. */
  sendWhenDurable(to: NodeId, message: PbftMessage): void {
    this.persistence.hold({ kind: 'trace', step: { name: 'Send', to, message } });
    this.persistence.hold({ kind: 'send', to, message });
  }

  broadcastWhenDurable(message: PbftMessage): void {
    for (const peer of this.peers) this.sendWhenDurable(peer, message);
  }

  setTimer(timer: string, afterUs: Micros): void {
    this.emit({ kind: 'set-timer', timer, afterUs });
  }

  trace(step: PbftStep): void {
    this.emit({ kind: 'trace', step });
  }

  stateDigest(): StateDigest {
    return { index: this.executed, digest: this.machine.hash };
  }

  /**
   * The replica's status. It shows the durable view, not the current one, so that the reported view never decreases
   * after a restart.
   */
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
      // A proven checkpoint replaces the slots below it, and a batch that others decided leaves only a record of its
      // execution. Without these two, the log would seem to lose committed entries in a restart.
      lastIndex: Math.max(
        this.lastAccepted(),
        this.checkpointing.provenCheckpoint.sequence,
        this.executedBeforeRestart,
      ),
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
