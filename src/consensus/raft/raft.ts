import type {
  ClientRequest,
  ClientResponse,
  DiskBug,
  DurableRecord,
  Effect,
  Input,
  Protocol,
  ProtocolStatus,
} from '../../contracts/protocol.js';
import type { Operation, Outcome } from '../../history/events.js';
import type { Configuration, RaftStep } from '../../history/trace.js';
import { unreachable } from '../../kernel/errors.js';
import type { NodeId } from '../../kernel/ids.js';
import type { Random } from '../../kernel/random.js';
import { type Micros, usFromMs } from '../../kernel/units.js';
import type { MembershipChange } from '../../ports/membership.js';
import { BugSwitches } from '../bug-switches.js';
import { commandDigest } from '../kv/command-digest.js';
import { type EncodedState, type ReplicatedMachine, StateMachine } from '../kv/state-machine.js';
import { Ballot } from './ballot.js';
import { type BugName, NO_BUGS } from './bugs.js';
import { afterJoint, configurationDigest, hasMade, membersOf, votersOf } from './configuration.js';
import { hasHint, indexWithoutHint, MESSAGE_VERSIONS, NO_HINT } from './conflict-hint.js';
import { FaultyApply } from './faulty-apply.js';
import { IncomingSnapshot } from './incoming-snapshot.js';
import { RaftLog } from './log.js';
import { MembershipRequests } from './membership-requests.js';
import {
  type AppendEntries,
  type AppendEntriesRejected,
  type AppendEntriesResponse,
  type Entry,
  type InstallSnapshot,
  type InstallSnapshotResponse,
  type LeaderStamp,
  NO_ROUND,
  type RaftMessage,
  type RequestVote,
  type RequestVoteResponse,
  type TimeoutNow,
} from './messages.js';
import type { RaftOptions } from './options.js';
import { Persistence } from './persistence.js';
import { Progress, type SnapshotTransfer } from './progress.js';
import { Quorum } from './quorum.js';
import { Reads } from './reads.js';
import { NO_SNAPSHOT, type RaftRecord, type Snapshot } from './records.js';

export interface RaftContext {
  readonly id: NodeId;
  /** All nodes of the cluster, including this one. They are the voters of the initial configuration. */
  readonly nodes: readonly NodeId[];
  /** Seeded random source of this node, which draws its election timeouts. */
  readonly random: Random;
  readonly options: RaftOptions;
  /** Makes the state machine from a snapshot, or an empty one from ''. Default: a key-value store. */
  readonly restore?: (snapshot: string) => ReplicatedMachine;
}

type Role = 'follower' | 'pre-candidate' | 'candidate' | 'leader';

/** A transfer of the leadership that has begun (thesis §3.10). */
interface Transfer {
  /** The request that asked for it. */
  readonly id: number;
  readonly target: NodeId;
  readonly term: number;
}

const ELECTION_TIMER = 'election';
const HEARTBEAT_TIMER = 'heartbeat';
const TRANSFER_TIMER = 'transfer';
const NOTHING: readonly Entry[] = [];
const NO_OP_DIGEST = 0;
const NOT_TRANSFERRED: ClientResponse = { type: 'info', error: 'not-transferred' };

/**
 * One node of a Raft cluster. Names follow Ongaro and Ousterhout, "In Search of an
 * Understandable Consensus Algorithm (Extended Version)", cited as `§`, and Ongaro's dissertation, cited as `thesis §`.
 *
 * The node has no assertions that a faulty peer can violate, for example that a term has one leader. It cannot tell its
 * own defects from those of its peers, and a mutant must run on until a checker notices the bug.
 */
export class Raft implements Protocol<RaftMessage> {
  // Figure 2: persistent state on all servers.
  private currentTerm = 0;
  private votedFor: NodeId | null = null;
  private readonly log = new RaftLog();
  private snapshot: Snapshot = NO_SNAPSHOT;
  private readonly persistence: Persistence;

  // Volatile state on all servers.
  private role: Role = 'follower';
  private leader: NodeId | null = null;
  private commitIndex = 0;
  private lastApplied = 0;
  private machine: ReplicatedMachine;
  private readonly restore: (snapshot: string) => ReplicatedMachine;
  private readonly incoming: IncomingSnapshot;
  private readonly faultyApply: FaultyApply | undefined;
  /** The commit index that the node recovered from its disk. */
  private recoveredCommit: number | undefined;
  /** The latest configuration in the log, committed or not (thesis §4.1), and what follows from it. */
  private configuration: Configuration;
  private readonly quorum: Quorum;
  /** The voters other than this node. */
  private peers: readonly NodeId[] = [];
  /** The node does not vote before its log has this entry: see {@link JoinedRecord}. */
  private joinedIndex = 0;

  // Elections.
  private electionTimeoutUs: Micros = 0;
  private electionDeadlineUs: Micros = 0;
  private heardFromLeaderUs: Micros = Number.NEGATIVE_INFINITY;
  private readonly ballot: Ballot;

  // Volatile state on leaders.
  private readonly progress = new Map<NodeId, Progress>();
  /** The true `matchIndex` of followers that were credited with more than they acknowledged. Only a mutant does that. */
  private readonly trueMatch = new Map<NodeId, number>();
  private noOpIndex = 0;
  /** Clients that wait for their command to be applied, by the index of its log entry. */
  private readonly waiting = new Map<number, { readonly id: number; readonly term: number }>();
  private readonly reads: Reads;
  /** While it is set, the leader takes no requests. */
  private transfer: Transfer | undefined;
  private readonly membershipRequests: MembershipRequests;

  // Valid during one step.
  private nowUs: Micros = 0;
  /**
   * The first `emitted` elements are the effects of the current step. The array is reused, because a new one would
   * cause most of the allocations of a step.
   */
  private readonly effects: Effect<RaftMessage>[] = [];
  private emitted = 0;
  private readonly emit = (effect: Effect<RaftMessage>): void => {
    this.effects[this.emitted++] = effect;
  };

  readonly readsWallClock: boolean;
  private readonly id: NodeId;
  private readonly initialConfiguration: Configuration;
  private readonly random: Random;
  private readonly options: RaftOptions;
  private readonly bugs: BugSwitches<BugName>;
  private readonly minElectionTimeoutUs: Micros;
  private readonly heartbeatUs: Micros;
  private readonly counters = {
    termChanges: 0,
    elections: 0,
    snapshotsTaken: 0,
    snapshotsInstalled: 0,
    transfers: 0,
    membershipChanges: 0,
  };

  constructor({ id, nodes, random, options, restore }: RaftContext) {
    this.id = id;
    this.initialConfiguration = { voters: nodes };
    this.configuration = this.initialConfiguration;
    this.options = options;
    this.bugs = new BugSwitches(options.bugs);
    this.random = random;
    this.minElectionTimeoutUs = usFromMs(options.electionTimeoutMs);
    this.heartbeatUs = usFromMs(options.heartbeatMs);
    this.incoming = new IncomingSnapshot(this.bugs);
    this.membershipRequests = new MembershipRequests(this.bugs);
    this.faultyApply = FaultyApply.ifNeeded(this.bugs, this.log, this.minElectionTimeoutUs);
    this.readsWallClock = options.bugs.usesWallClock;
    this.quorum = new Quorum(id, this.bugs);
    this.ballot = new Ballot(id, this.quorum, this.bugs);
    this.reads = new Reads(
      {
        term: () => this.currentTerm,
        lastApplied: () => this.lastApplied,
        answer: (read, { key = '' }) => this.answerRead(read, key),
        sendHeartbeats: () => {
          for (const progress of this.progress.values()) this.sendHeartbeat(progress);
        },
        trace: (step) => this.trace(step),
      },
      this.quorum,
      this.bugs,
      options,
    );
    this.persistence = new Persistence(this.bugs);
    const machineOptions = {
      maxSessions: options.maxSessions,
      executesAgain: (isLatest: boolean) =>
        this.bugs.strikes('noDeduplication') ||
        (!isLatest && this.bugs.strikes('deduplicatesLatestOnly')) ||
        (this.role !== 'leader' && this.bugs.strikes('deduplicatesOnLeaderAlone')),
      snapshotSessions: !this.bugs.on.snapshotOmitsSessions,
    };
    this.restore = restore ?? ((snapshot) => StateMachine.decode(snapshot, machineOptions));
    this.machine = this.restore('');
  }

  // ---------------------------------------------------------------- inputs

  start(recovered: readonly DurableRecord[], nowUs: Micros): Effect<RaftMessage>[] {
    this.begin(nowUs);
    for (const record of recovered as readonly RaftRecord[]) this.recover(record);
    this.persistence.recovered(this.log.lastIndex, this.snapshot);
    this.machine = this.restore(this.snapshot.data);
    this.commitIndex = this.snapshot.index;
    if (recovered.length > 0) this.recoveredCommit = this.commitIndex;
    this.lastApplied = this.snapshot.index;
    this.useConfiguration();
    this.trace({
      name: 'InitState',
      term: this.currentTerm,
      votedFor: this.votedFor,
      snapshotIndex: this.log.snapshotIndex,
      snapshotTerm: this.log.snapshotTerm,
      log: this.log.all(),
      stateHash: this.machine.hash,
      ...(this.snapshot.configuration && { configuration: this.snapshot.configuration }),
      ...(this.joinedIndex > 0 && { joinedIndex: this.joinedIndex }),
    });
    // Just before the crash, this node may have heard from a leader that still relies on its lease. The records do not
    // show this. So the node behaves as if it had just heard from a leader: it waits for an election timeout before it
    // votes.
    if (recovered.length > 0 && !this.bugs.strikes('votesRightAfterRestart')) this.heardFromLeaderUs = nowUs;
    this.restartElectionTimer();
    return this.end();
  }

  step(input: Input<RaftMessage>, nowUs: Micros): Effect<RaftMessage>[] {
    this.begin(nowUs);
    switch (input.kind) {
      case 'receive':
        this.receive(input.from, input.message);
        break;
      case 'timer':
        if (input.timer === ELECTION_TIMER) this.electionTimerFired();
        else if (input.timer === HEARTBEAT_TIMER) this.heartbeatTimerFired();
        else this.transferTimerFired();
        break;
      case 'persisted':
        this.persisted(input.token);
        break;
      case 'request':
        this.request(input.id, input.request);
        break;
      default:
        unreachable(input);
    }
    return this.end();
  }

  private begin(nowUs: Micros): void {
    if (this.readsWallClock && nowUs < this.nowUs) this.bugs.tookEffect();
    this.nowUs = nowUs;
    this.emitted = 0;
  }

  private end(): Effect<RaftMessage>[] {
    if (!this.persistence.isIdle(this.log.lastIndex)) {
      this.persistence.flush(
        { currentTerm: this.currentTerm, votedFor: this.votedFor, log: this.log, snapshot: this.snapshot },
        this.emit,
      );
    }
    return this.effects.slice(0, this.emitted);
  }

  private recover(record: RaftRecord): void {
    switch (record.kind) {
      case 'hard-state':
        this.currentTerm = record.term;
        this.votedFor = record.votedFor;
        break;
      case 'entries': {
        const entries = this.withStaleTail(record.from, record.entries, 'replayKeepsTail');
        this.log.truncate(record.from);
        for (const entry of entries) this.log.append(entry);
        break;
      }
      case 'snapshot':
        this.snapshot = record.snapshot;
        this.log.reset(record.snapshot.index, record.snapshot.term);
        this.log.snapshotTaken(record.snapshot.index, record.snapshot.configuration);
        break;
      case 'joined':
        this.joinedIndex = record.index;
        break;
      default:
        unreachable(record);
    }
  }

  private receive(from: NodeId, message: RaftMessage): void {
    this.trace({ name: 'Receive', from, message });
    switch (message.type) {
      case 'AppendEntries':
        this.handleAppendEntries(from, message);
        break;
      case 'AppendEntriesResponse':
        this.handleAppendEntriesResponse(from, message);
        break;
      case 'RequestVote':
        this.handleRequestVote(from, message);
        break;
      case 'RequestVoteResponse':
        this.handleRequestVoteResponse(from, message);
        break;
      case 'InstallSnapshot':
        this.handleInstallSnapshot(from, message);
        break;
      case 'InstallSnapshotResponse':
        this.handleInstallSnapshotResponse(from, message);
        break;
      case 'TimeoutNow':
        this.handleTimeoutNow(from, message);
        break;
      default:
        unreachable(message);
    }
  }

  /** A write is durable: the node may now count its own vote, or its own copy of entries (thesis §10.2.1). */
  private persisted(token: number): void {
    this.persistence.completed(token);
    if (this.role === 'candidate' && this.persistence.isHardStateDurable) this.countVote(this.id);
    if (this.role === 'leader') this.advanceLeaderCommit();
  }

  // ---------------------------------------------------------------- §5.1 terms and roles

  /** "If RPC request or response contains term T > currentTerm: set currentTerm = T, convert to follower." */
  private becomeFollower(term: number, leader: NodeId | null): void {
    const formerRole = this.role;
    if (term > this.currentTerm) this.adoptTerm(term);
    if (formerRole === 'follower' && this.leader === leader) return;
    this.role = 'follower';
    this.leader = leader;
    this.trace({ name: 'BecomeFollower', term: this.currentTerm, leader });
    if (formerRole === 'follower') return;
    if (formerRole === 'leader') this.stopLeading();
    this.restartElectionTimer();
  }

  private adoptTerm(term: number): void {
    this.currentTerm = term;
    this.counters.termChanges++;
    if (this.votedFor !== null && !this.bugs.strikes('voteNeverReset')) this.votedFor = null;
    this.persistence.hardStateChanged();
    this.trace({ name: 'UpdateTerm', term });
    if (this.commitIndex < this.log.lastIndex && this.bugs.strikes('rollsBackOnStepDown'))
      this.replaceLogFrom(this.commitIndex + 1, NOTHING);
  }

  /**
   * Ends the leadership. Clients learn that the outcome is unknown, because the next leader may commit their commands.
   */
  private stopLeading(): void {
    this.emit({ kind: 'clear-timer', timer: HEARTBEAT_TIMER });
    this.progress.clear();
    this.endTransfer();
    for (const id of this.membershipRequests.takeAll()) this.reply(id, { type: 'info', error: 'leadership-lost' });
    for (const id of this.reads.endLeadership()) this.reply(id, { type: 'redirect', leader: this.leader });
    if (this.bugs.on.answersByIndexOnly) return;
    for (const { id } of this.waiting.values()) {
      this.reply(
        id,
        this.bugs.strikes('failsWhatMayCommit')
          ? { type: 'fail', error: 'not-committed' }
          : { type: 'info', error: 'leadership-lost' },
      );
    }
    this.waiting.clear();
  }

  // ---------------------------------------------------------------- §5.2 leader election

  /** Draws a new random election timeout, so that split votes are rare (§5.2). */
  private restartElectionTimer(): void {
    this.electionTimeoutUs = this.bugs.strikes('identicalTimeouts')
      ? this.minElectionTimeoutUs
      : this.random.int(this.minElectionTimeoutUs, 2 * this.minElectionTimeoutUs - 1);
    this.electionDeadlineUs = this.nowUs + this.electionTimeoutUs;
    this.emit({ kind: 'set-timer', timer: ELECTION_TIMER, afterUs: this.electionTimeoutUs });
  }

  private postponeElection(): void {
    this.electionDeadlineUs = this.nowUs + this.electionTimeoutUs;
  }

  private electionTimerFired(): void {
    if (this.role === 'leader') return;
    // The timer may fire before the deadline: a message from the leader moves only the deadline, which is cheaper than
    // a restart of the timer.
    if (this.nowUs < this.electionDeadlineUs) {
      this.emit({ kind: 'set-timer', timer: ELECTION_TIMER, afterUs: this.electionDeadlineUs - this.nowUs });
    } else if (!this.mayCampaign()) {
      this.restartElectionTimer();
    } else if (this.options.preVote && !this.bugs.strikes('noPreVoteNorStickiness')) {
      this.becomePreCandidate();
    } else {
      this.becomeCandidate();
    }
  }

  /** Thesis §9.6: asks the peers whether they would vote for this node, without raising its term. */
  private becomePreCandidate(): void {
    this.role = 'pre-candidate';
    this.leader = null;
    this.ballot.clear();
    this.trace({ name: 'BecomePreCandidate', term: this.currentTerm });
    this.restartElectionTimer();
    const message = this.requestVote(this.currentTerm + 1, true);
    for (const peer of this.peers) this.send(peer, message);
    this.countPreVote(this.id);
  }

  /** @param transfer whether the leader told this node to campaign (thesis §3.10) */
  private becomeCandidate(transfer = false): void {
    this.role = 'candidate';
    this.leader = null;
    this.ballot.clear();
    this.currentTerm++;
    this.votedFor = this.id;
    this.counters.termChanges++;
    this.counters.elections++;
    this.persistence.hardStateChanged();
    this.trace({ name: 'BecomeCandidate', term: this.currentTerm });
    this.trace({ name: 'Vote', term: this.currentTerm, candidate: this.id });
    this.restartElectionTimer();
    const own = this.requestVote(this.currentTerm, false);
    const message: RequestVote = transfer ? { ...own, transfer: true } : own;
    for (const peer of this.peers) this.sendWhenDurable(peer, message, 0);
    if (this.persistence.isHardStateDurable) this.countVote(this.id);
  }

  /**
   * A voter may campaign. So may a server whose removal is not committed: its log can be the only one from which the others
   * learn of the removal (thesis §4.2.2).
   */
  private mayCampaign(): boolean {
    if (!this.hasJoined()) return false;
    const { configuration, id } = this;
    if (votersOf(configuration).includes(id)) return true;
    if (membersOf(configuration).includes(id)) return this.bugs.strikes('learnersCampaign');
    return this.log.configurationIndex > this.commitIndex;
  }

  /** False while a node that lost its disk lacks the entry that added it again. */
  private hasJoined(): boolean {
    return (
      this.log.lastIndex >= this.joinedIndex ||
      this.bugs.strikes('votesWithEmptyDisk') ||
      this.bugs.strikes('addsAsVoter')
    );
  }

  private requestVote(term: number, preVote: boolean): RequestVote {
    return {
      type: 'RequestVote',
      term,
      preVote,
      lastLogIndex: this.log.lastIndex,
      lastLogTerm:
        this.isWholeLogCompacted() && this.bugs.strikes('lastTermZeroAfterCompaction') ? 0 : this.log.lastTerm,
    };
  }

  private isWholeLogCompacted(): boolean {
    return this.log.lastIndex > 0 && this.log.lastIndex === this.snapshot.index;
  }

  private handleRequestVote(from: NodeId, message: RequestVote): void {
    const { term, preVote, transfer = false } = message;
    if (preVote && term <= this.currentTerm && this.bugs.strikes('dropsLowerTermPreVote')) return;
    if (preVote) {
      const granted =
        term > this.currentTerm && !this.ignoresCandidates() && this.hasJoined() && this.isUpToDate(message);
      if (granted && this.hearsFromLeader()) this.bugs.tookEffect();
      this.send(from, { type: 'RequestVoteResponse', term: granted ? term : this.currentTerm, preVote, granted });
      return;
    }
    // Thesis §4.2.3: a node that hears from a leader neither votes nor adopts the candidate's term, except if that leader
    // told the candidate to campaign.
    if (term > this.currentTerm && (transfer || !this.ignoresCandidates())) {
      if (!transfer && this.hearsFromLeader()) this.bugs.tookEffect();
      this.becomeFollower(term, null);
    }
    const free = this.votedFor === null || this.votedFor === from;
    // A response can move this node to the candidate's term soon after the node has heard from the leader of an earlier
    // term. It must not vote then either.
    const sticks = !transfer && this.votedFor !== from && this.ignoresCandidates();
    const forgets =
      this.bugs.on.doubleVote ||
      (this.bugs.on.firstNodeIsNoVote && this.votedFor === this.initialConfiguration.voters[0]);
    const denies = term === this.currentTerm && this.votedFor === from && this.bugs.strikes('deniesRepeatedRequest');
    const may = (free || forgets) && !denies && (!sticks || this.bugs.on.sticksOnlyAgainstLaterTerms);
    const granted = term === this.currentTerm && may && this.hasJoined() && this.isUpToDate(message);
    if (granted && (!free || sticks)) this.bugs.tookEffect();
    if (granted && this.votedFor !== from) {
      this.votedFor = from;
      this.persistence.hardStateChanged();
      this.trace({ name: 'Vote', term, candidate: from });
      this.postponeElection();
    }
    this.sendWhenDurable(from, { type: 'RequestVoteResponse', term: this.currentTerm, preVote, granted }, 0);
  }

  /** "Within the minimum election timeout of hearing from a current leader" (thesis §4.2.3). A leader hears itself. */
  private hearsFromLeader(): boolean {
    if (!this.options.checkQuorum) return false;
    return this.role === 'leader' || this.nowUs - this.heardFromLeaderUs < this.minElectionTimeoutUs;
  }

  private ignoresCandidates(): boolean {
    const { leaseWithoutStickiness, noPreVoteNorStickiness } = this.bugs.on;
    return !leaseWithoutStickiness && !noPreVoteNorStickiness && this.hearsFromLeader();
  }

  /** §5.4.1: the log whose last term is later is more up-to-date; if the last terms are equal, the longer log is. */
  private isUpToDate({ lastLogIndex, lastLogTerm, transfer = false }: RequestVote): boolean {
    const { lastTerm: ownTerm, lastIndex: ownIndex } = this.log;
    const isLonger = lastLogIndex >= ownIndex;
    if (lastLogTerm > ownTerm || (lastLogTerm === ownTerm && isLonger)) {
      return isLonger || !(this.bugs.strikes('logCheckIndexOnly') || this.bugs.strikes('logCheckVectorOrder'));
    }
    return (
      this.bugs.strikes('noUpToDateCheck') ||
      (transfer && this.bugs.strikes('transfersToBehind')) ||
      (isLonger && this.bugs.strikes('logCheckIndexOnly')) ||
      ((lastLogTerm > 0 || isLonger) && this.isWholeLogCompacted() && this.bugs.strikes('lastTermZeroAfterCompaction'))
    );
  }

  private handleRequestVoteResponse(from: NodeId, message: RequestVoteResponse): void {
    const { term, preVote, granted } = message;
    if (preVote && granted) {
      if (this.role === 'pre-candidate' && term === this.currentTerm + 1) this.countPreVote(from);
      return;
    }
    if (term > this.currentTerm && !this.bugs.strikes('ignoresHigherTermInResponse')) this.becomeFollower(term, null);
    else if (granted && (term === this.currentTerm || this.bugs.on.countsStaleVotes)) this.countVote(from, term);
  }

  private countPreVote(voter: NodeId): void {
    this.ballot.add(voter);
    if (this.ballot.hasMajority) this.becomeCandidate();
  }

  private countVote(voter: NodeId, term = this.currentTerm): void {
    if (this.role !== 'candidate') return;
    if (term === this.currentTerm) this.ballot.add(voter);
    else this.ballot.addStale(voter);
    if (this.ballot.isWon(this.peers.length)) this.becomeLeader();
  }

  private becomeLeader(): void {
    this.role = 'leader';
    this.leader = this.id;
    this.trace({ name: 'BecomeLeader', term: this.currentTerm, voters: this.ballot.voters });
    this.emit({ kind: 'clear-timer', timer: ELECTION_TIMER });
    this.emit({ kind: 'set-timer', timer: HEARTBEAT_TIMER, afterUs: this.heartbeatUs });
    this.progress.clear();
    this.trueMatch.clear();
    if (this.bugs.on.leadsByCommittedConfiguration) this.useConfiguration();
    this.followMembers();
    this.quorum.count(this.configuration, this.progress);
    this.reads.beginLeadership();
    // §8: a new leader knows which entries are committed only after it has committed an entry of its own term.
    this.noOpIndex = this.log.lastIndex + 1;
    this.appendAsLeader({ term: this.currentTerm, digest: NO_OP_DIGEST, command: null });
  }

  // ---------------------------------------------------------------- §5.3 log replication: the leader

  private appendAsLeader(entry: Entry): void {
    const index = this.log.lastIndex + 1;
    this.log.append(entry);
    this.persistence.logChanged(index);
    this.trace({ name: 'Append', term: this.currentTerm, from: index, entries: this.log.slice(index, index) });
    if (entry.configuration !== undefined) this.useConfiguration();
    // The followers get the entry while the leader writes it to its own disk (thesis §10.2.1).
    for (const progress of this.progress.values()) this.replicate(progress);
    this.advanceLeaderCommit();
  }

  /** Sends the entries that the follower lacks, with at most `maxInflight` messages unanswered. */
  private replicate(progress: Progress): void {
    if (progress.state === 'probe') {
      if (progress.paused) return;
      if (progress.nextIndex <= this.log.snapshotIndex) {
        this.startSnapshot(progress);
        return;
      }
      progress.paused = true;
      this.sendAppendEntries(progress, this.batchEnd(progress.nextIndex));
    } else if (progress.state === 'replicate') {
      while (progress.nextIndex <= this.log.lastIndex && progress.inflight.length < this.options.maxInflight) {
        if (progress.nextIndex <= this.log.snapshotIndex) {
          this.startSnapshot(progress);
          return;
        }
        const end = this.batchEnd(progress.nextIndex);
        this.sendAppendEntries(progress, end);
        progress.inflight.push(end);
        progress.nextIndex = end + 1;
      }
    }
  }

  private batchEnd(from: number): number {
    return Math.min(this.log.lastIndex, from + this.options.maxEntriesPerMessage - 1);
  }

  /** Sends AppendEntries with the entries from `nextIndex` to `end`, or without entries if `end` is `nextIndex` - 1. */
  private sendAppendEntries(progress: Progress, end: number): void {
    const prevLogIndex = progress.nextIndex - 1;
    const prevLogTerm = this.log.termAt(prevLogIndex);
    if (prevLogTerm === undefined) {
      this.startSnapshot(progress);
      return;
    }
    this.sendAsLeader(progress, {
      type: 'AppendEntries',
      term: this.currentTerm,
      prevLogIndex,
      prevLogTerm,
      entries: this.log.slice(progress.nextIndex, end),
      leaderCommit: this.commitIndex,
      round: this.reads.roundToSend(),
      sentAtUs: this.nowUs,
    });
  }

  private sendAsLeader(progress: Progress, message: AppendEntries | InstallSnapshot): void {
    progress.sentSinceHeartbeat = true;
    if (this.bugs.on.stopsAtUnreachablePeer && this.followsSilentPeer(progress)) this.bugs.tookEffect();
    else this.send(progress.id, message);
  }

  private followsSilentPeer(progress: Progress): boolean {
    const peers = [...this.progress.values()];
    return peers.slice(0, peers.indexOf(progress)).some(({ lastContactUs }) => this.isSilentSince(lastContactUs));
  }

  /**
   * Sends AppendEntries without entries. Its `prevLogIndex` is `nextIndex` - 1, so it also repairs losses: a follower
   * that lacks lost entries rejects it, and a follower whose response was lost acknowledges its entries again.
   */
  private sendHeartbeat(progress: Progress): void {
    if (progress.state === 'snapshot') {
      // The leader does not know how much of the follower's log matches, but the empty prefix always does.
      this.sendAsLeader(progress, {
        type: 'AppendEntries',
        term: this.currentTerm,
        prevLogIndex: 0,
        prevLogTerm: 0,
        entries: NOTHING,
        leaderCommit: 0,
        round: this.reads.roundToSend(),
        sentAtUs: this.nowUs,
      });
    } else if (progress.nextIndex <= this.log.lastIndex && this.bugs.strikes('heartbeatFromLeaderEnd')) {
      this.sendAsLeader(progress, {
        type: 'AppendEntries',
        term: this.currentTerm,
        prevLogIndex: this.log.lastIndex,
        prevLogTerm: this.log.lastTerm,
        entries: NOTHING,
        leaderCommit: this.commitIndex,
        round: this.reads.roundToSend(),
        sentAtUs: this.nowUs,
      });
    } else {
      // Sends a snapshot instead if the log was compacted beyond `nextIndex` while the follower did not answer.
      this.sendAppendEntries(progress, progress.nextIndex - 1);
    }
  }

  private heartbeatTimerFired(): void {
    if (this.role !== 'leader') return;
    this.emit({ kind: 'set-timer', timer: HEARTBEAT_TIMER, afterUs: this.heartbeatUs });
    this.reads.tick(this.nowUs);
    if (this.options.checkQuorum && !this.hearsFromMajority()) {
      this.becomeFollower(this.currentTerm, null);
      return;
    }
    for (const progress of this.progress.values()) {
      const { transfer } = progress;
      if (transfer && this.nowUs - transfer.sentAtUs >= this.heartbeatUs && !this.bugs.strikes('neverResendsChunk'))
        this.sendSnapshotChunk(progress, transfer);
      if (progress.sentSinceHeartbeat) {
        progress.sentSinceHeartbeat = false;
        continue;
      }
      // Nothing was sent for a whole heartbeat interval: the message before that, or its response, may be lost.
      if (progress.state === 'probe' && !this.bugs.on.heartbeatFromLeaderEnd && !this.bugs.strikes('neverResends')) {
        progress.paused = false;
        this.replicate(progress);
      } else {
        this.sendHeartbeat(progress);
      }
      progress.sentSinceHeartbeat = false;
    }
  }

  /** CheckQuorum: a leader without a majority steps down, so that its clients need not wait in vain (thesis §6.2). */
  private hearsFromMajority(): boolean {
    if (!this.isSilentSince(this.quorum.agreed(this.nowUs, lastContactUsOf))) return true;
    const hearsAny = [...this.progress.values()].some(({ lastContactUs }) => !this.isSilentSince(lastContactUs));
    return hearsAny && this.bugs.strikes('leadsWithOneFollower');
  }

  private handleAppendEntriesResponse(from: NodeId, message: AppendEntriesResponse): void {
    const progress = this.progressOf(from, message);
    if (!progress) return;
    this.recordResponse(progress, message);
    if (message.success) {
      const { commitIndex } = this;
      const byPeer = this.bugs.on.matchesResponsesByPeer;
      if (byPeer || this.trueMatch.has(from)) this.trueMatch.set(from, message.matchIndex);
      this.recordMatch(progress, (byPeer && progress.inflight.at(-1)) || message.matchIndex);
      // The terms differ only with the bug `countsRepliesToOldLeadership`, which takes effect if an entry is committed.
      if (message.term !== this.currentTerm && this.commitIndex > commitIndex) this.bugs.tookEffect();
    } else if (!this.understandsHint(message) && this.bugs.on.countsRejectionsWithoutHint) {
      if (!this.trueMatch.has(from)) this.trueMatch.set(from, progress.matchIndex);
      this.recordMatch(progress, message.prevLogIndex);
    } else if (message.prevLogIndex > progress.matchIndex) {
      // §5.3: `nextIndex` goes back by a whole term at a time. In `probe`, responses to earlier messages are ignored.
      if (progress.state === 'replicate' || progress.nextIndex === message.prevLogIndex + 1) {
        if (!(message.conflictTerm === 0 && progress.matchIndex > 0 && this.bugs.strikes('neverResends'))) {
          const next = this.understandsHint(message)
            ? this.indexAfterConflict(message)
            : indexWithoutHint(progress.matchIndex, message.prevLogIndex);
          progress.probeFrom(Math.max(progress.matchIndex + 1, next));
          this.replicate(progress);
        }
      }
    }
    this.reads.confirm();
  }

  /**
   * The sender's progress. Undefined if this node does not lead in `term`, or if the response is not from the member that
   * the leader counts now. The node steps down if `term` is a later one.
   */
  private progressOf(
    from: NodeId,
    { term, sentAtUs }: AppendEntriesResponse | InstallSnapshotResponse,
  ): Progress | undefined {
    if (term > this.currentTerm && !this.bugs.strikes('ignoresHigherTermInResponse')) {
      this.becomeFollower(term, null);
      return undefined;
    }
    if (this.role !== 'leader') return undefined;
    if (term !== this.currentTerm)
      return this.bugs.on.countsRepliesToOldLeadership ? this.progress.get(from) : undefined;
    const progress = this.progress.get(from);
    return progress !== undefined && sentAtUs >= progress.sinceUs ? progress : undefined;
  }

  private recordResponse(progress: Progress, stamp: LeaderStamp): void {
    progress.lastContactUs = this.nowUs;
    this.reads.recordEcho(progress, stamp);
  }

  private understandsHint(message: AppendEntriesRejected): boolean {
    return hasHint(message) && this.options.messageVersion >= MESSAGE_VERSIONS.latest;
  }

  private indexAfterConflict(message: AppendEntriesRejected): number {
    if (message.conflictTerm === 0) return message.conflictIndex;
    const sameTerm = this.log.lastIndexOfTerm(message.conflictTerm, message.prevLogIndex);
    return sameTerm === undefined ? message.conflictIndex : Math.max(message.conflictIndex, sameTerm + 1);
  }

  private recordMatch(progress: Progress, matchIndex: number): void {
    const advanced = matchIndex > progress.matchIndex;
    progress.advanceMatch(matchIndex);
    if (progress.state === 'probe' || (progress.transfer && progress.matchIndex >= progress.transfer.snapshot.index)) {
      progress.probeFrom(progress.matchIndex + 1);
      progress.state = 'replicate';
    }
    if (advanced) this.advanceLeaderCommit();
    this.changeConfiguration();
    // The commit of its own removal ends the leadership.
    if (this.role !== 'leader') return;
    this.replicate(progress);
    this.sendTimeoutNow(progress);
  }

  // ---------------------------------------------------------------- §5.3 log replication: the follower

  private handleAppendEntries(from: NodeId, message: AppendEntries): void {
    if (!this.followIfLeader(from, message.term)) {
      this.rejectAppendEntries(from, message, 0, 0);
      return;
    }
    const { prevLogIndex, entries } = message;
    const { snapshotIndex } = this.log;
    const ownTerm = this.log.termAt(prevLogIndex);
    if (prevLogIndex >= snapshotIndex) {
      if (ownTerm === undefined) {
        this.rejectAppendEntries(from, message, 0, this.log.lastIndex + 1);
        return;
      }
      if (ownTerm !== message.prevLogTerm && !this.bugs.strikes('skipsPrevTermCheck')) {
        this.rejectAppendEntries(from, message, ownTerm, this.log.firstIndexOfTermAt(prevLogIndex));
        return;
      }
      this.appendAsFollower(prevLogIndex, entries);
    } else if (prevLogIndex === 0 && entries.length > 0 && this.bugs.strikes('appendsFirstEntriesAgain')) {
      this.replaceLogFrom(this.log.lastIndex + 1, entries);
    } else {
      // Compacted entries are committed, so the leader's log has them too.
      this.appendAsFollower(snapshotIndex, entries.slice(snapshotIndex - prevLogIndex));
    }
    const lastNewIndex = prevLogIndex + entries.length;
    // "min(leaderCommit, index of last new entry)": entries after that one may still differ from the leader's log.
    const unverified = Math.min(message.leaderCommit, this.log.lastIndex);
    const commitsUnverified =
      unverified > Math.max(lastNewIndex, this.commitIndex) && this.bugs.strikes('followerCommitsUnverifiedSuffix');
    this.advanceCommit(commitsUnverified ? unverified : Math.min(message.leaderCommit, lastNewIndex));
    const hasMore = lastNewIndex < this.log.lastIndex;
    const matchIndex = hasMore && this.bugs.strikes('acknowledgesOwnLastIndex') ? this.log.lastIndex : lastNewIndex;
    this.sendWhenDurable(
      from,
      {
        type: 'AppendEntriesResponse',
        term: message.term,
        success: true,
        matchIndex,
        round: message.round,
        sentAtUs: message.sentAtUs,
      },
      matchIndex,
    );
  }

  /**
   * Follows the sender, a leader in `term`. Returns false if `term` is over, so that the sender is no longer leader.
   */
  private followIfLeader(from: NodeId, term: number): boolean {
    if (this.role === 'leader' && term <= this.currentTerm) return false;
    if (term < this.currentTerm && !this.bugs.strikes('acceptsStaleTerm')) return false;
    if (this.leader === null && term === this.currentTerm && this.votedFor !== null) {
      if (this.bugs.strikes('voteForgottenOnLeaderDiscovery')) {
        this.votedFor = null;
        this.persistence.hardStateChanged();
      }
    }
    this.becomeFollower(term, from);
    this.heardFromLeaderUs = this.nowUs;
    this.postponeElection();
    return true;
  }

  private rejectAppendEntries(to: NodeId, message: AppendEntries, conflictTerm: number, conflictIndex: number): void {
    this.sendWhenDurable(
      to,
      {
        type: 'AppendEntriesResponse',
        term: this.currentTerm,
        success: false,
        prevLogIndex: message.prevLogIndex,
        ...(this.options.messageVersion >= MESSAGE_VERSIONS.latest ? { conflictTerm, conflictIndex } : NO_HINT),
        round: this.roundOf(message),
        sentAtUs: message.sentAtUs,
      },
      0,
    );
  }

  /** The round that a response echoes: none if the leader's message is from an earlier term ({@link NO_ROUND}). */
  private roundOf({ term, round }: AppendEntries | InstallSnapshot): number {
    return term === this.currentTerm || this.bugs.strikes('echoesFormerRounds') ? round : NO_ROUND;
  }

  /**
   * "If an existing entry conflicts with a new one …, delete the existing entry and all that follow it. Append any new
   * entries not already in the log" (Figure 2).
   */
  private appendAsFollower(prevLogIndex: number, entries: readonly Entry[]): void {
    let known = 0;
    while (known < entries.length && this.log.termAt(prevLogIndex + known + 1) === entries[known]?.term) known++;
    if (known > 0 && this.bugs.strikes('truncatesOnMatch')) known = 0;
    if (known === entries.length) return;
    const from = prevLogIndex + known + 1;
    const added = known === 0 ? entries : entries.slice(known);
    if (from <= this.log.lastIndex && prevLogIndex > this.log.snapshotIndex && this.bugs.strikes('replacesWholeLog')) {
      this.replaceLogFrom(this.log.snapshotIndex + 1, entries);
    } else this.replaceLogFrom(from, this.withStaleTail(from, added, 'keepsStaleTail'));
  }

  /** The entries that replace the log from this index on. With `bug`, the old entries after them stay. */
  private withStaleTail(from: number, entries: readonly Entry[], bug: BugName): readonly Entry[] {
    const tailFrom = from + entries.length;
    if (tailFrom > this.log.lastIndex || !this.bugs.strikes(bug)) return entries;
    return [...entries, ...this.log.slice(tailFrom, this.log.lastIndex)];
  }

  private replaceLogFrom(from: number, entries: readonly Entry[]): void {
    if (from <= this.log.lastIndex) {
      this.faultyApply?.truncating(from);
      this.log.truncate(from);
      if (this.log.lastTerm !== this.currentTerm && this.bugs.strikes('termRevertsOnTruncate')) {
        this.currentTerm = this.log.lastTerm;
        this.votedFor = null;
      }
    }
    for (const entry of entries) this.log.append(entry);
    this.persistence.logChanged(from);
    this.trace({ name: 'Append', term: this.currentTerm, from, entries });
    const isRolledBack =
      this.configuration !== (this.log.configuration ?? this.initialConfiguration) &&
      this.log.configurationIndex < from;
    if (!(isRolledBack && this.bugs.strikes('keepsTruncatedConfiguration'))) this.useConfiguration();
  }

  // ---------------------------------------------------------------- §5.3, §5.4.2 commit and apply

  /**
   * "If there exists an N such that N > commitIndex, a majority of matchIndex[i] ≥ N, and log[N].term == currentTerm:
   * set commitIndex = N" (Figure 2, §5.4.2). The leader counts its own copy of an entry only once it is durable.
   */
  private advanceLeaderCommit(): void {
    const own = this.persistence.lastDurableIndex;
    const agreed = this.quorum.agreed(own, matchIndexOf);
    const index = this.mistakenlyAgreed(own) ?? agreed;
    if (index <= this.commitIndex) return;
    if (this.log.termAt(index) !== this.currentTerm && !this.bugs.strikes('commitsOldTermByCounting')) return;
    if (index > agreed || index > this.trulyAgreed(own)) this.bugs.tookEffect();
    this.advanceCommit(index);
    this.reads.serve();
    this.configurationCommitted();
  }

  private trulyAgreed(own: number): number {
    if (this.trueMatch.size === 0) return Number.POSITIVE_INFINITY;
    return this.quorum.agreed(own, ({ id, matchIndex }) => this.trueMatch.get(id) ?? matchIndex);
  }

  private mistakenlyAgreed(own: number): number | undefined {
    if (this.bugs.on.countsUnsyncedSelf) return this.quorum.agreed(this.log.lastIndex, matchIndexOf);
    const isEven = this.configuration.voters.length % 2 === 0;
    if (this.bugs.on.commitsWithMinority || (isEven && this.bugs.on.commitQuorumOfPeers))
      return this.quorum.agreed(own, matchIndexOf, 1);
    if (this.bugs.on.commitsAloneWhileGrowing && this.log.configurationAt(this.commitIndex)?.voters.length === 1)
      return own;
    return undefined;
  }

  private advanceCommit(index: number): void {
    if (index <= this.commitIndex) return;
    this.commitIndex = index;
    this.trace({ name: 'AdvanceCommit', term: this.currentTerm, commitIndex: index, leader: this.role === 'leader' });
    const snapshotIsDue = index - this.snapshot.index >= this.options.snapshotEntries;
    const tooEarly = snapshotIsDue && this.bugs.on.snapshotLabelledLater ? this.machine.encode() : undefined;
    this.applyCommitted();
    if (this.bugs.on.usesCommittedConfiguration || this.bugs.on.leadsByCommittedConfiguration) this.useConfiguration();
    if (snapshotIsDue) this.takeSnapshot(tooEarly ?? this.machine.encode());
  }

  private applyCommitted(): void {
    const from = this.lastApplied + 1;
    const committed = this.log.slice(from, this.commitIndex);
    const entries = this.faultyApply?.entries(from, committed, this.nowUs) ?? committed;
    this.lastApplied = this.commitIndex;
    // The trace has `Apply` before the replies, but the hash is known only after the loop. It can still be set then,
    // because the host carries out the effects only after this input has been handled.
    const step = { name: 'Apply' as const, from, entries, stateHash: 0 };
    this.trace(step);
    let index = from;
    for (const { term, command } of entries) {
      const outcome = command === null ? undefined : this.machine.apply(command);
      if (this.waiting.size > 0) this.answerWaiting(index, term, outcome);
      index++;
    }
    step.stateHash = this.machine.hash;
  }

  /**
   * Answers the client whose command is in this entry. The term must match too, because another leader may have put
   * another command at this index.
   */
  private answerWaiting(index: number, term: number, outcome: Outcome | undefined): void {
    const waiting = this.waiting.get(index);
    if (waiting === undefined || (waiting.term !== term && !this.bugs.strikes('answersByIndexOnly'))) return;
    this.waiting.delete(index);
    this.reply(waiting.id, outcome ?? { type: 'ok' });
  }

  // ---------------------------------------------------------------- §7 log compaction

  private takeSnapshot({ data, hash }: EncodedState): void {
    const index = this.lastApplied;
    const term = this.log.termAt(index);
    if (term === undefined) return;
    // The hashes differ only with the bugs `snapshotOmitsSessions` and `snapshotLabelledLater`.
    if (hash !== this.machine.hash) this.bugs.tookEffect();
    const configuration = this.log.configurationAt(index);
    const isOmitted = configuration !== undefined && this.bugs.strikes('snapshotOmitsConfiguration');
    this.snapshot = { index, term, data, ...(configuration && !isOmitted && { configuration }) };
    this.log.snapshotTaken(index, configuration);
    this.counters.snapshotsTaken++;
    this.trace({ name: 'TakeSnapshot', index, term, stateHash: hash });
    const compactTo = Math.max(this.log.snapshotIndex, index - this.options.trailingEntries);
    this.persistence.snapshotChanged(this.log.lastIndex);
    if (compactTo === this.log.snapshotIndex) return;
    this.log.compact(compactTo);
    this.trace({ name: 'Compact', index: compactTo, term: this.log.snapshotTerm });
  }

  private startSnapshot(progress: Progress): void {
    this.sendSnapshotChunk(progress, progress.startTransfer(this.snapshot));
  }

  private sendSnapshotChunk(progress: Progress, transfer: SnapshotTransfer): void {
    const { snapshot, offset } = transfer;
    transfer.sentAtUs = this.nowUs;
    const end = offset + this.options.snapshotChunkCharacters;
    this.sendAsLeader(progress, {
      type: 'InstallSnapshot',
      term: this.currentTerm,
      lastIncludedIndex: snapshot.index,
      lastIncludedTerm: snapshot.term,
      ...(snapshot.configuration && { configuration: snapshot.configuration }),
      offset,
      data: snapshot.data.slice(offset, end),
      done: end >= snapshot.data.length,
      round: this.reads.roundToSend(),
      sentAtUs: this.nowUs,
    });
  }

  private handleInstallSnapshot(from: NodeId, message: InstallSnapshot): void {
    const { lastIncludedIndex: index, offset, data } = message;
    if (!this.followIfLeader(from, message.term)) {
      this.answerSnapshot(from, message, 0, false);
      return;
    }
    if (index <= this.commitIndex && !this.bugs.strikes('installsOlderSnapshot')) {
      // The snapshot is not newer than this node's state, and a state machine never goes back.
      this.answerSnapshot(from, message, offset + data.length, true);
      return;
    }
    const { nextOffset, snapshot } = this.incoming.add(message);
    if (snapshot) this.installSnapshot(snapshot);
    this.answerSnapshot(from, message, nextOffset, snapshot !== undefined);
  }

  /**
   * "If existing log entry has same index and term as snapshot's last included entry, retain log entries following it"
   * (Figure 13).
   */
  private installSnapshot(snapshot: Snapshot): void {
    const { index, term, configuration } = snapshot;
    const hasSuffix = this.log.lastIndex > index;
    const matches = this.log.termAt(index) === term && !(hasSuffix && this.bugs.strikes('snapshotDiscardsSuffix'));
    const durableTo = matches ? this.log.lastIndex : Math.min(this.commitIndex, this.persistence.lastDurableIndex);
    if (matches && index >= this.log.snapshotIndex) this.log.compact(index);
    else this.log.reset(index, term);
    this.log.snapshotTaken(index, configuration);
    this.snapshot = snapshot;
    this.machine = this.restore(this.snapshot.data);
    this.commitIndex = index;
    this.lastApplied = index;
    this.counters.snapshotsInstalled++;
    this.persistence.snapshotInstalled(durableTo);
    this.trace({
      name: 'InstallSnapshot',
      index,
      term,
      log: this.log.all(),
      stateHash: this.machine.hash,
      ...(configuration && { configuration }),
    });
    this.useConfiguration();
  }

  private answerSnapshot(to: NodeId, message: InstallSnapshot, nextOffset: number, installed: boolean): void {
    this.sendWhenDurable(
      to,
      {
        type: 'InstallSnapshotResponse',
        term: this.currentTerm,
        lastIncludedIndex: message.lastIncludedIndex,
        nextOffset,
        installed,
        round: this.roundOf(message),
        sentAtUs: message.sentAtUs,
      },
      installed ? message.lastIncludedIndex : 0,
    );
  }

  private handleInstallSnapshotResponse(from: NodeId, message: InstallSnapshotResponse): void {
    const progress = this.progressOf(from, message);
    if (!progress) return;
    this.recordResponse(progress, message);
    const { transfer } = progress;
    if (message.installed) {
      this.recordMatch(progress, message.lastIncludedIndex);
    } else if (transfer?.snapshot.index === message.lastIncludedIndex && transfer.offset !== message.nextOffset) {
      transfer.offset = message.nextOffset;
      this.sendSnapshotChunk(progress, transfer);
    }
    this.reads.confirm();
  }

  // ---------------------------------------------------------------- thesis §3.10 leadership transfer

  /** Stops taking requests, brings `target` up to date, and then tells it to campaign. */
  transferLeadership(id: number, target: NodeId, nowUs: Micros): Effect<RaftMessage>[] {
    this.begin(nowUs);
    const progress = this.progress.get(target);
    if (this.role !== 'leader') this.reply(id, { type: 'redirect', leader: this.leader });
    else if (target === this.id) this.reply(id, { type: 'ok' });
    else if (!this.initialConfiguration.voters.includes(target))
      this.reply(id, { type: 'fail', error: 'unknown-node' });
    else if (progress === undefined || !this.peers.includes(target)) {
      this.reply(id, { type: 'fail', error: 'not-a-voter' });
    } else if (this.transfer !== undefined) this.reply(id, { type: 'fail', error: 'transfer-in-progress' });
    else {
      this.transfer = { id, target, term: this.currentTerm };
      this.counters.transfers++;
      this.trace({ name: 'TransferLeadership', term: this.currentTerm, target });
      this.emit({ kind: 'set-timer', timer: TRANSFER_TIMER, afterUs: this.minElectionTimeoutUs });
      this.sendTimeoutNow(progress);
    }
    return this.end();
  }

  /**
   * Tells the target to campaign, if it has the whole log. Called after each of its acknowledgements, so that the next
   * heartbeat makes up for a lost message.
   *
   * The lease ends here (thesis §6.4.1), for the rest of the term: the message may arrive late, when this leader has long
   * resumed, and voters then elect the target although they hear from this leader.
   */
  private sendTimeoutNow(progress: Progress): void {
    if (this.transfer?.target !== progress.id) return;
    if (progress.matchIndex < this.log.lastIndex && !this.bugs.strikes('transfersToBehind')) return;
    this.reads.giveUpLease();
    this.send(progress.id, { type: 'TimeoutNow', term: this.currentTerm });
  }

  /** The target needs neither an election timeout nor pre-votes. */
  private handleTimeoutNow(from: NodeId, { term }: TimeoutNow): void {
    const follows = this.followIfLeader(from, term);
    if (follows || (this.role !== 'leader' && this.bugs.strikes('obeysFormerLeaders'))) this.becomeCandidate(true);
  }

  /** The target may be down: after an election timeout, the leader takes requests again. */
  private transferTimerFired(): void {
    const { transfer } = this;
    if (transfer === undefined) return;
    if (this.bugs.strikes('neverResumes')) {
      // With itself as the target, the leader tells nobody to campaign, and goes on refusing requests.
      this.transfer = { ...transfer, target: this.id };
      this.reply(transfer.id, NOT_TRANSFERRED);
      return;
    }
    this.trace({ name: 'ResumeLeadership', term: this.currentTerm });
    this.endTransfer();
    this.changeConfiguration();
  }

  /** A later term shows that another node campaigns, so the transfer has succeeded. */
  private endTransfer(): void {
    const { transfer } = this;
    if (transfer === undefined) return;
    this.transfer = undefined;
    this.emit({ kind: 'clear-timer', timer: TRANSFER_TIMER });
    const hasMadeWay = this.currentTerm > transfer.term;
    this.reply(transfer.id, hasMadeWay ? { type: 'ok' } : NOT_TRANSFERRED);
  }

  // ---------------------------------------------------------------- thesis §4 membership changes

  /** Has the leader append a configuration with this change, as soon as it may. */
  changeMembership(id: number, change: MembershipChange, nowUs: Micros): Effect<RaftMessage>[] {
    this.begin(nowUs);
    if (this.role !== 'leader') this.reply(id, { type: 'redirect', leader: this.leader });
    else if (this.transfer !== undefined) this.reply(id, { type: 'fail', error: 'transfer-in-progress' });
    else if (!this.initialConfiguration.voters.includes(change.node)) {
      this.reply(id, { type: 'fail', error: 'unknown-node' });
    } else {
      const isMade = hasMade(this.configuration, change);
      const replaced = this.membershipRequests.add(id, change, isMade ? this.log.lastIndex + 1 : undefined);
      if (replaced !== undefined) this.reply(replaced, { type: 'info', error: 'another request followed' });
      // A leader that is cut off may have an old configuration. Only a committed entry shows that this one is the latest.
      if (isMade) this.appendAsLeader({ term: this.currentTerm, digest: NO_OP_DIGEST, command: null });
      else this.changeConfiguration();
    }
    return this.end();
  }

  /** Called whenever the log has changed: a node uses the latest configuration in it, committed or not. */
  private useConfiguration(): void {
    const latest = this.log.configuration ?? this.initialConfiguration;
    const isInherited = this.role === 'leader' && this.log.termAt(this.log.configurationIndex) !== this.currentTerm;
    const waits =
      this.bugs.on.usesCommittedConfiguration || (isInherited && this.bugs.on.leadsByCommittedConfiguration);
    const configuration = waits ? this.committedConfiguration(latest) : latest;
    if (configuration === this.configuration && this.quorum.isCounted) return;
    this.configuration = configuration;
    const voters = this.bugs.on.learnersDecide ? membersOf(configuration) : votersOf(configuration);
    this.peers = voters.filter((voter) => voter !== this.id);
    if (this.role === 'leader') this.followMembers();
    this.quorum.count(this.configuration, this.progress);
  }

  private committedConfiguration(latest: Configuration): Configuration {
    if (this.log.configurationIndex <= this.commitIndex) return latest;
    this.bugs.tookEffect();
    return this.log.configurationAt(this.commitIndex) ?? this.initialConfiguration;
  }

  /** A leader sends entries to all members, also to learners. */
  private followMembers(): void {
    const { progress } = this;
    const members = membersOf(this.configuration);
    for (const former of progress.keys())
      if (!members.includes(former) && !this.bugs.strikes('keepsProgressOfRemoved')) progress.delete(former);
    for (const member of members) {
      if (member === this.id || progress.has(member)) continue;
      progress.set(member, new Progress(member, this.log.lastIndex + 1, this.nowUs));
    }
  }

  /**
   * Appends the next configuration, if one is due. The last one must be committed before. So must an entry of this term:
   * otherwise an earlier leader could still be elected by its own uncommitted configuration, whose majorities need not
   * overlap with those of the new one (Ongaro, "bug in single-server membership changes", raft-dev, 2015-07-10).
   */
  private changeConfiguration(): void {
    const { configuration, log, commitIndex, bugs } = this;
    if (this.membershipRequests.isEmpty && configuration.next === undefined) return;
    if (this.role !== 'leader' || this.transfer !== undefined) return;
    const isPending = log.configurationIndex > commitIndex;
    const isTooEarly = commitIndex < this.noOpIndex;
    if (isPending && !(bugs.on.changesOverlap && configuration.next === undefined)) return;
    if (isTooEarly && !bugs.on.changesBeforeTermCommit) return;
    const next =
      configuration.next === undefined
        ? this.membershipRequests.next(
            configuration,
            {
              lastIndex: log.lastIndex,
              nowUs: this.nowUs,
              electionTimeoutUs: this.minElectionTimeoutUs,
              progressOf: (node) => this.progress.get(node),
            },
            this.options.membershipChanges === 'joint',
          )
        : afterJoint(configuration);
    if (next === undefined) return;
    if (isPending || isTooEarly) bugs.tookEffect();
    this.counters.membershipChanges++;
    this.membershipRequests.appended(log.lastIndex + 1, next);
    this.appendAsLeader({
      term: this.currentTerm,
      digest: configurationDigest(next),
      command: null,
      configuration: next,
    });
    // The majority may be smaller now.
    this.reads.confirm();
  }

  /** Called after each advance of a leader's commit index. A leader that has committed its own removal steps down. */
  private configurationCommitted(): void {
    for (const { id, index } of this.membershipRequests.takeCommitted(this.commitIndex)) {
      this.reply(id, { type: 'ok', value: index });
    }
    const isCommitted = this.log.configurationIndex <= this.commitIndex;
    if (!isCommitted || this.quorum.hasSelf) this.changeConfiguration();
    else if (!this.bugs.strikes('removedLeaderStays')) {
      this.becomeFollower(this.currentTerm, null);
      if (this.bugs.strikes('erasesStateOnRemoval')) this.erase();
    }
  }

  /** Forgets the term, the vote, the log and the state. Only a mutant does that. */
  private erase(): void {
    this.currentTerm = 0;
    this.votedFor = null;
    this.installSnapshot(NO_SNAPSHOT);
    this.replaceLogFrom(1, NOTHING);
  }

  // ---------------------------------------------------------------- §8 clients

  private request(id: number, request: ClientRequest): void {
    const { operation } = request;
    const { reads } = this.options;
    const isRead = operation.f === 'read' && reads !== 'log';
    const needsLeader = !isRead || reads !== 'follower';
    const isRemoved =
      this.bugs.on.removedLeaderStays && !this.quorum.hasSelf && this.log.configurationIndex <= this.commitIndex;
    if (isRemoved || (this.transfer !== undefined && needsLeader && !this.bugs.strikes('servesWhileTransferring'))) {
      this.reply(id, { type: 'redirect', leader: null });
    } else if (isRead) this.read(id, operation);
    else if (this.role !== 'leader') this.reply(id, { type: 'redirect', leader: this.leader });
    else {
      this.waiting.set(this.log.lastIndex + 1, { id, term: this.currentTerm });
      this.appendAsLeader({ term: this.currentTerm, digest: commandDigest(request), command: request });
    }
  }

  private reply(id: number, response: ClientResponse): void {
    this.emit({ kind: 'reply', id, response });
  }

  private answerRead(id: number, key: string): void {
    const dirty = this.faultyApply?.dirtyRead(key, this.lastApplied, () => this.restore(this.machine.encode().data));
    this.reply(id, dirty ?? this.machine.answerRead(key));
  }

  /**
   * Answers a read without a log entry (thesis §6.4). Except with `follower`, the read sees every write that was
   * acknowledged before the read arrived.
   */
  private read(id: number, operation: Operation): void {
    const { reads, options, bugs } = this;
    if (options.reads === 'follower') reads.serveAtOnce('follower', id, operation);
    else if (this.role !== 'leader') this.reply(id, { type: 'redirect', leader: this.leader });
    else if (options.reads === 'lease' && this.lastApplied >= this.noOpIndex && reads.holdsLease(this.nowUs)) {
      reads.serveAtOnce('lease', id, operation);
    } else if (bugs.strikes('readsLeaderLocally')) reads.serveAtOnce('read-index', id, operation);
    else {
      // Thesis §6.4, steps 1 and 2: a new leader's commitIndex may be too low until its no-op is committed.
      const current =
        this.commitIndex >= this.noOpIndex ||
        bugs.strikes('readsBeforeTermCommit') ||
        (this.commitIndex === this.recoveredCommit && bugs.strikes('trustsRecoveredCommit'));
      reads.add(id, operation, current ? this.commitIndex : this.noOpIndex);
    }
  }

  // ---------------------------------------------------------------- effects and status

  private send(to: NodeId, message: RaftMessage): void {
    this.emit({ kind: 'trace', step: { name: 'Send', to, message } });
    this.emit({ kind: 'send', to, message });
  }

  /** Sends `message` once the term, the vote and the log up to `index` are durable (Figure 2). */
  private sendWhenDurable(to: NodeId, message: RaftMessage, index: number): void {
    if (this.persistence.isDurable(index) || (index > 0 && this.bugs.strikes('acknowledgesBeforeSync'))) {
      this.send(to, message);
    } else {
      this.persistence.hold({ kind: 'trace', step: { name: 'Send', to, message } });
      this.persistence.hold({ kind: 'send', to, message });
    }
  }

  private trace(step: RaftStep): void {
    this.emit({ kind: 'trace', step });
  }

  status(): ProtocolStatus {
    const { role, leader, counters } = this;
    const metrics: Record<string, number> = {
      raft_term: this.currentTerm,
      raft_is_leader: role === 'leader' ? 1 : 0,
      raft_has_leader: leader === null ? 0 : 1,
      raft_commit_index: this.commitIndex,
      raft_applied_index: this.lastApplied,
      raft_last_log_index: this.log.lastIndex,
      raft_durable_index: this.persistence.lastDurableIndex,
      raft_snapshot_index: this.snapshot.index,
      raft_term_changes_total: counters.termChanges,
      raft_elections_started_total: counters.elections,
      raft_snapshots_taken_total: counters.snapshotsTaken,
      raft_snapshots_installed_total: counters.snapshotsInstalled,
      raft_leadership_transfers_total: counters.transfers,
      raft_membership_changes_total: counters.membershipChanges,
      raft_voters: votersOf(this.configuration).length,
      raft_client_sessions: this.machine.sessionCount,
      raft_pending_commands: this.waiting.size,
      raft_pending_reads: this.reads.size,
      raft_leader_suspected: role !== 'leader' && this.isSilentSince(this.heardFromLeaderUs) ? 1 : 0,
    };
    for (const [peer, progress] of this.progress) {
      metrics[`raft_replication_lag_entries{follower="${peer}"}`] = this.log.lastIndex - progress.matchIndex;
      metrics[`raft_follower_suspected{follower="${peer}"}`] = this.isSilentSince(progress.lastContactUs) ? 1 : 0;
    }
    return {
      up: true,
      role: role === 'pre-candidate' ? 'candidate' : role,
      ...(leader !== null && { leader }),
      term: this.currentTerm,
      commitIndex: this.commitIndex,
      lastIndex: this.log.lastIndex,
      ...(this.bugs.on !== NO_BUGS && { bugEffects: this.bugs.effects }),
      metrics,
    };
  }

  hasDiskBug(bug: DiskBug): boolean {
    return this.bugs.strikes(bug);
  }

  surviveFailedWrite(nowUs: Micros): Effect<RaftMessage>[] | undefined {
    if (this.role !== 'leader' || !this.bugs.strikes('reusesIndexAfterFailedWrite')) return undefined;
    this.begin(nowUs);
    const from = Math.max(this.commitIndex, this.persistence.lastDurableIndex) + 1;
    this.replaceLogFrom(from, NOTHING);
    for (const progress of this.progress.values()) progress.probeFrom(Math.min(from, progress.nextIndex));
    return this.end();
  }

  /** Whether a peer is suspected to be down or partitioned, because its last message is an election timeout old. */
  private isSilentSince(sinceUs: Micros): boolean {
    return this.nowUs - sinceUs >= this.minElectionTimeoutUs;
  }
}

const matchIndexOf = (progress: Progress) => progress.matchIndex;
const lastContactUsOf = (progress: Progress) => progress.lastContactUs;
