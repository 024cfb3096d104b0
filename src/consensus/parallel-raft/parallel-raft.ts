import type {
  ClientRequest,
  ClientResponse,
  DurableRecord,
  Effect,
  Input,
  Protocol,
  ProtocolStatus,
} from '../../core/contracts/protocol.js';
import type { Operation } from '../../core/history/events.js';
import type { StateDigest } from '../../core/history/state-digests.js';
import type { BuiltInStep } from '../../core/history/trace.js';
import { unreachable } from '../../core/kernel/errors.js';
import { majority, type NodeId } from '../../core/kernel/ids.js';
import type { Random } from '../../core/kernel/random.js';
import { type Micros, usFromMs } from '../../core/kernel/units.js';
import { commandDigest } from '../kv/command-digest.js';
import { StateMachine, type StateMachineOptions } from '../kv/state-machine.js';
import { Persistence } from '../persistence.js';
import { maySkipHeartbeat } from '../raft/options.js';
import { reachedBy } from '../raft/quorum.js';
import { areInConflict, touchedBy } from './conflicts.js';
import { Follower } from './follower.js';
import { IndexSet } from './index-set.js';
import { SparseLog } from './log.js';
import { mergedLog } from './merge.js';
import type {
  AnswerVote,
  AskForVote,
  LeaderNews,
  ParallelRaftMessage,
  ParallelSnapshot,
  PlacedEntry,
  ReportEntries,
  SendEntries,
  SendLog,
} from './messages.js';
import type { ParallelRaftOptions } from './options.js';
import type { ParallelRaftRecord } from './records.js';

export interface ParallelRaftContext {
  readonly id: NodeId;
  /** All voters, including this node. Membership never changes. */
  readonly nodes: readonly NodeId[];
  /** Seeded random source of this node, which draws its election timeouts. */
  readonly random: Random;
  readonly options: ParallelRaftOptions;
}

/** A `merging` node has won an election. It becomes leader once its merged log is committed and executed. */
type Role = 'follower' | 'candidate' | 'merging' | 'leader';

/** A read that waits until a majority has answered a message of its round (Raft thesis §6.4). */
interface PendingRead {
  readonly id: number;
  readonly operation: Operation;
  readonly round: number;
}

const ELECTION_TIMER = 'election';
const HEARTBEAT_TIMER = 'heartbeat';
const NO_SNAPSHOT: ParallelSnapshot = { index: 0, data: '' };
const NOTHING: readonly PlacedEntry[] = [];

/**
 * One node of a ParallelRaft cluster: Raft whose entries are acknowledged, committed and executed out of order. The
 * protocol is that of PolarFS (Cao et al., VLDB 2018), cited as `§`. The paper does not say which entries survive a
 * change of leaders. Here, as in ParallelRaft-CE (Gu et al., "Raft with Out-of-Order Executions", 2021), each new leader
 * first makes a majority adopt one merged log, and only logs that continue the latest merged log take part in the next
 * merge.
 */
export class ParallelRaft implements Protocol<ParallelRaftMessage> {
  // Persistent state.
  private currentTerm = 0;
  private votedFor: NodeId | null = null;
  /** Term of the last merged log that this node adopted. */
  private mergeTerm = 0;
  private readonly log = new SparseLog();
  private snapshot: ParallelSnapshot = NO_SNAPSHOT;
  private readonly persistence: Persistence<ParallelRaftMessage, ParallelRaftRecord>;

  // Volatile state on all nodes.
  private role: Role = 'follower';
  private leader: NodeId | null = null;
  private heardFromLeaderUs: Micros = Number.NEGATIVE_INFINITY;
  private readonly committed = new IndexSet();
  private executed = new IndexSet();
  private machine: StateMachine;

  // Volatile state on candidates and leaders.
  private readonly votes = new Map<NodeId, AnswerVote | undefined>();
  /**
   * Token of the write that holds the candidate's own vote. The vote counts only once it is durable, or the node could
   * reuse the term after a restart.
   */
  private ownVoteToken = 0;
  private readonly followers = new Map<NodeId, Follower>();
  /** Last index of the log that this node merged. */
  private mergedTo = 0;
  /** The leader's own log is durable up to this index. */
  private durableTo = 0;
  /** Writes of the leader's own entries that are not durable yet. */
  private readonly writes: { readonly token: number; readonly to: number }[] = [];
  /** Clients that wait for their command, by the index of its entry. */
  private readonly waiting = new Map<number, number>();
  private reads: PendingRead[] = [];
  private round = 0;
  private confirmedRound = 0;

  // Valid during one step.
  private nowUs: Micros = 0;
  private effects: Effect<ParallelRaftMessage>[] = [];
  private readonly emit = (effect: Effect<ParallelRaftMessage>): void => {
    this.effects.push(effect);
  };

  private readonly id: NodeId;
  private readonly peers: readonly NodeId[];
  private readonly majority: number;
  private readonly random: Random;
  private readonly options: ParallelRaftOptions;
  private readonly minElectionTimeoutUs: Micros;
  private readonly heartbeatUs: Micros;
  private readonly resendUs: Micros;
  private readonly machineOptions: StateMachineOptions = {
    // Never drop a session. A full table drops the least recently used one, and nodes would disagree on which that is,
    // because they execute commands in different orders.
    maxSessions: Number.POSITIVE_INFINITY,
  };
  private readonly counters = {
    elections: 0,
    acceptedEarly: 0,
    committedEarly: 0,
    executedEarly: 0,
    resent: 0,
    filled: 0,
  };

  constructor({ id, nodes, random, options }: ParallelRaftContext) {
    this.id = id;
    this.peers = nodes.filter((node) => node !== id);
    this.majority = majority(nodes.length);
    this.random = random;
    this.options = options;
    this.minElectionTimeoutUs = usFromMs(options.electionTimeoutMs);
    this.heartbeatUs = usFromMs(options.heartbeatMs);
    this.resendUs = usFromMs(options.resendMs);
    this.persistence = new Persistence();
    this.machine = StateMachine.empty(this.machineOptions);
  }

  // ---------------------------------------------------------------- inputs

  start(recovered: readonly DurableRecord[], nowUs: Micros): Effect<ParallelRaftMessage>[] {
    this.begin(nowUs);
    for (const record of recovered as readonly ParallelRaftRecord[]) this.recover(record);
    this.restore(this.snapshot);
    this.trace({
      name: 'StartNode',
      term: this.currentTerm,
      votedFor: this.votedFor,
      mergeTerm: this.mergeTerm,
      snapshotIndex: this.snapshot.index,
      entries: this.log.after(this.snapshot.index),
      stateHash: this.machine.hash,
    });
    this.restartElectionTimer();
    return this.end();
  }

  step(input: Input<ParallelRaftMessage>, nowUs: Micros): Effect<ParallelRaftMessage>[] {
    this.begin(nowUs);
    switch (input.kind) {
      case 'receive':
        this.receive(input.from, input.message);
        break;
      case 'timer':
        if (input.timer === HEARTBEAT_TIMER) this.heartbeatTimerFired();
        else if (!this.isElected) this.becomeCandidate();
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
    this.nowUs = nowUs;
    this.effects = [];
  }

  private end(): Effect<ParallelRaftMessage>[] {
    this.persistence.flush(this.emit);
    return this.effects;
  }

  private recover(record: ParallelRaftRecord): void {
    switch (record.kind) {
      case 'vote':
        this.currentTerm = record.term;
        this.votedFor = record.votedFor;
        break;
      case 'snapshot':
        this.snapshot = record.snapshot;
        this.log.reset(record.snapshot.index);
        break;
      case 'merged-log':
        this.mergeTerm = record.mergeTerm;
        this.log.replaceFrom(record.from, record.entries);
        break;
      case 'entries':
        for (const entry of record.entries) this.log.put(entry);
        break;
      default:
        unreachable(record);
    }
  }

  private restore({ index, data }: ParallelSnapshot): void {
    this.machine = StateMachine.decode(data, this.machineOptions);
    this.committed.addAllTo(index);
    this.executed = new IndexSet(index);
  }

  private receive(from: NodeId, message: ParallelRaftMessage): void {
    this.trace({ name: 'Receive', from, message });
    switch (message.type) {
      case 'SendEntries':
        this.handleSendEntries(from, message);
        break;
      case 'ReportEntries':
        this.handleReportEntries(from, message);
        break;
      case 'SendLog':
        this.handleSendLog(from, message);
        break;
      case 'AskForVote':
        this.handleAskForVote(from, message);
        break;
      case 'AnswerVote':
        this.handleAnswerVote(from, message);
        break;
      case 'RejectTerm':
        if (message.term > this.currentTerm) this.becomeFollower(message.term, null);
        break;
      default:
        unreachable(message);
    }
  }

  private persisted(token: number): void {
    this.persistence.completed(token);
    for (let first = this.writes[0]; first !== undefined && first.token <= token; first = this.writes[0]) {
      this.durableTo = first.to;
      this.writes.shift();
    }
    if (this.isElected) this.commitWhatMajorityHas();
    else if (token >= this.ownVoteToken) this.countVote(this.id, undefined);
  }

  // ---------------------------------------------------------------- elections, as in Raft §5.2

  /** Whether this node has won the election of its term. */
  private get isElected(): boolean {
    return this.role === 'merging' || this.role === 'leader';
  }

  private becomeFollower(term: number, leader: NodeId | null): void {
    if (term > this.currentTerm) {
      this.setVote(term, null);
      this.trace({ name: 'UpdateTerm', term });
    }
    if (this.role === 'follower' && this.leader === leader) return;
    const wasElected = this.isElected;
    this.role = 'follower';
    this.leader = leader;
    this.trace({ name: 'BecomeFollower', term: this.currentTerm, leader });
    if (wasElected) this.stopLeading();
    this.restartElectionTimer();
  }

  private setVote(term: number, votedFor: NodeId | null): void {
    this.currentTerm = term;
    this.votedFor = votedFor;
    this.persistence.write({ kind: 'vote', term, votedFor });
  }

  /** Waiting clients get an unknown outcome, because the next leader may still commit their commands. */
  private stopLeading(): void {
    this.emit({ kind: 'clear-timer', timer: HEARTBEAT_TIMER });
    this.followers.clear();
    this.writes.length = 0;
    for (const { id } of this.reads) this.reply(id, { type: 'redirect', leader: this.leader });
    this.reads = [];
    for (const id of this.waiting.values()) this.reply(id, { type: 'info', error: 'leadership-lost' });
    this.waiting.clear();
  }

  private restartElectionTimer(): void {
    const afterUs = this.random.int(this.minElectionTimeoutUs, 2 * this.minElectionTimeoutUs - 1);
    this.emit({ kind: 'set-timer', timer: ELECTION_TIMER, afterUs });
  }

  private becomeCandidate(): void {
    this.role = 'candidate';
    this.leader = null;
    this.counters.elections++;
    this.setVote(this.currentTerm + 1, this.id);
    this.trace({ name: 'BecomeCandidate', term: this.currentTerm });
    this.trace({ name: 'Vote', term: this.currentTerm, candidate: this.id });
    this.restartElectionTimer();
    this.votes.clear();
    const { completeTo } = this.log;
    for (const peer of this.peers) {
      const { currentTerm: term, mergeTerm } = this;
      this.sendWhenDurable(peer, { type: 'AskForVote', term, mergeTerm, completeTo });
    }
    this.ownVoteToken = this.persistence.nextToken;
  }

  private handleAskForVote(from: NodeId, message: AskForVote): void {
    const sticks = this.votedFor !== from && this.hearsFromLeader();
    if (message.term > this.currentTerm && !sticks) this.becomeFollower(message.term, null);
    const isFree = this.votedFor === null || this.votedFor === from;
    const granted = message.term === this.currentTerm && isFree && !sticks && this.mayLead(message);
    if (granted && this.votedFor === null) {
      this.setVote(message.term, from);
      this.trace({ name: 'Vote', term: message.term, candidate: from });
      this.restartElectionTimer();
    }
    const continuesSameLog = message.mergeTerm === this.mergeTerm;
    this.sendWhenDurable(from, {
      type: 'AnswerVote',
      term: this.currentTerm,
      granted,
      mergeTerm: this.mergeTerm,
      executedTo: this.executed.to,
      placed: granted && continuesSameLog ? this.log.after(message.completeTo) : NOTHING,
    });
  }

  /**
   * Raft thesis §4.2.3: a node that hears from a leader does not vote, so an isolated node cannot depose that leader.
   */
  private hearsFromLeader(): boolean {
    return this.isElected || this.nowUs - this.heardFromLeaderUs < this.minElectionTimeoutUs;
  }

  /**
   * Whether the candidate's log is good enough for this node's vote: the counterpart of Raft's log comparison (§5.4.1).
   *
   * A later merged log is good enough, because it has all committed entries of earlier ones. With the same merged log,
   * the candidate only needs the entries that this voter has compacted: the voter sends it the others with its vote.
   */
  private mayLead({ mergeTerm, completeTo }: AskForVote): boolean {
    if (mergeTerm > this.mergeTerm) return true;
    return mergeTerm === this.mergeTerm && completeTo >= this.log.snapshotIndex;
  }

  private handleAnswerVote(from: NodeId, message: AnswerVote): void {
    if (message.term > this.currentTerm) this.becomeFollower(message.term, null);
    else if (message.granted && message.term === this.currentTerm) this.countVote(from, message);
  }

  private countVote(voter: NodeId, answer: AnswerVote | undefined): void {
    if (this.role !== 'candidate') return;
    this.votes.set(voter, answer);
    if (this.votes.size >= this.majority) this.mergeLogs();
  }

  // ---------------------------------------------------------------- §4.3 the merge stage

  /** An elected node merges the logs of its voters, and makes its followers adopt the result before it serves. */
  private mergeLogs(): void {
    this.role = 'merging';
    this.leader = this.id;
    const term = this.currentTerm;
    const from = this.log.completeTo + 1;
    const entries = mergedLog(from, term, this.logsToMerge(from));
    this.counters.filled += entries.filter((entry) => entry.term === term).length - 1;
    this.mergeTerm = term;
    this.log.replaceFrom(from, entries);
    this.mergedTo = this.log.lastIndex;
    this.durableTo = 0;
    this.writeOwn({ kind: 'merged-log', mergeTerm: term, from, entries });
    this.trace({ name: 'MergeLogs', term, voters: [...this.votes.keys()], from, entries });
    this.emit({ kind: 'clear-timer', timer: ELECTION_TIMER });
    this.emit({ kind: 'set-timer', timer: HEARTBEAT_TIMER, afterUs: this.heartbeatUs });
    this.followers.clear();
    for (const peer of this.peers) {
      const follower = new Follower(peer, this.nowUs);
      follower.executedTo = this.votes.get(peer)?.executedTo;
      this.followers.set(peer, follower);
      this.inform(follower);
    }
    this.confirmedRound = this.round;
  }

  private logsToMerge(from: number): (readonly PlacedEntry[])[] {
    const own = this.log.after(from - 1);
    const others = [...this.votes.values()].flatMap((answer) => (answer?.placed.length ? [answer.placed] : []));
    return [own, ...others];
  }

  private becomeLeader(): void {
    this.role = 'leader';
    this.trace({ name: 'BecomeLeader', term: this.currentTerm, voters: [...this.votes.keys()] });
  }

  /**
   * Sends the follower all entries after `executedTo`. It needs no earlier ones, because executed entries never change.
   */
  private sendLog(follower: Follower, executedTo: number): void {
    follower.logSentAtUs = this.nowUs;
    const snapshot = executedTo < this.log.snapshotIndex ? this.snapshot : null;
    const from = (snapshot?.index ?? executedTo) + 1;
    this.sendNews(follower, { type: 'SendLog', ...this.news(), snapshot, from, placed: this.log.after(from - 1) });
  }

  private handleSendLog(from: NodeId, message: SendLog): void {
    if (!this.follow(from, message.term)) return;
    const { snapshot } = message;
    const newer = snapshot !== null && snapshot.index > this.executed.to ? snapshot : null;
    // Check that the message's entries connect to the executed ones. After a restart, this node may have executed fewer
    // entries than it reported to the leader, which would leave a gap.
    const fits = newer !== null || message.from <= this.executed.to + 1;
    if (newer !== null || (this.mergeTerm !== message.term && fits)) this.adoptLog(message, newer);
    this.learnCommits(message);
    this.report(from, message);
  }

  private adoptLog({ term, placed }: SendLog, snapshot: ParallelSnapshot | null): void {
    // If this node has already adopted this term's log, the message may be a delayed one. Keep the node's own entries
    // then, because it may have acknowledged some since the message was sent.
    const own = this.mergeTerm === term ? this.log.after(snapshot?.index ?? 0) : NOTHING;
    this.mergeTerm = term;
    if (snapshot) {
      this.snapshot = snapshot;
      this.log.reset(snapshot.index);
      this.restore(snapshot);
    }
    const from = this.executed.to + 1;
    this.log.replaceFrom(from, [...placed.filter(({ index }) => index >= from), ...own]);
    const entries = this.log.after(from - 1);
    if (snapshot) this.persistence.replace(this.records());
    else this.persistence.write({ kind: 'merged-log', mergeTerm: term, from, entries });
    const installed = snapshot && { index: snapshot.index, stateHash: this.machine.hash };
    this.trace({ name: 'AdoptLog', term, snapshot: installed, from, entries });
  }

  // ---------------------------------------------------------------- §4.2 out-of-order replication: the leader

  private request(id: number, request: ClientRequest): void {
    const { operation } = request;
    if (this.role !== 'leader') this.reply(id, { type: 'redirect', leader: this.isElected ? null : this.leader });
    else if (operation.f === 'read') this.read(id, operation);
    else {
      const entry = this.entryFor(request);
      this.log.put(entry);
      this.waiting.set(entry.index, id);
      this.writeOwn({ kind: 'entries', entries: [entry] });
      this.trace({ name: 'AcceptEntries', term: this.currentTerm, entries: [entry] });
      for (const follower of this.followers.values()) if (follower.merged) this.sendMissing(follower);
    }
  }

  /**
   * Builds the entry for a command, with its look-behind buffer (§4.2): the preceding entries that it conflicts with.
   * The leader computes these once, for all nodes.
   */
  private entryFor(command: ClientRequest): PlacedEntry {
    const index = this.log.lastIndex + 1;
    const touches = touchedBy(command);
    const conflicts: number[] = [];
    for (let other = Math.max(1, index - this.options.lookBehind); other < index; other++) {
      const preceding = this.log.at(other);
      // A compacted entry counts as a conflict: its keys are unknown, and a follower may not have executed it yet.
      if (preceding === undefined || areInConflict(touches, preceding.touches)) conflicts.push(other);
    }
    return { index, term: this.currentTerm, digest: commandDigest(command), touches, conflicts, command };
  }

  private writeOwn(record: ParallelRaftRecord): void {
    this.writes.push({ token: this.persistence.nextToken, to: this.log.lastIndex });
    this.persistence.write(record);
  }

  /**
   * Sends the entries that were never sent, up to the end of the look-behind window, and those that were last sent at
   * `lostBeforeUs` or earlier.
   */
  private sendMissing(follower: Follower, lostBeforeUs: Micros = Number.NEGATIVE_INFINITY): void {
    const placed: PlacedEntry[] = [];
    const end = Math.min(this.log.lastIndex, this.windowAfter(follower.held.to));
    for (let index = follower.held.to + 1; index <= end; index++) {
      if (follower.held.has(index)) continue;
      const sentAtUs = follower.sentAtUs.get(index);
      if (sentAtUs !== undefined && sentAtUs > lostBeforeUs) continue;
      const entry = this.log.at(index);
      if (entry === undefined) continue;
      if (sentAtUs !== undefined) this.counters.resent++;
      follower.sentAtUs.set(index, this.nowUs);
      placed.push(entry);
    }
    if (placed.length > 0) this.sendNews(follower, { type: 'SendEntries', ...this.news(), placed });
  }

  /** The last index that may be accepted or executed while `index + 1` is the first missing index. */
  private windowAfter(index: number): number {
    return index + 1 + this.options.lookBehind;
  }

  private news(): LeaderNews {
    const { to: committedTo, beyond: committedBeyond } = this.committed;
    return { term: this.currentTerm, committedTo, committedBeyond, round: this.round, sentAtUs: this.nowUs };
  }

  private sendNews(follower: Follower, message: SendEntries | SendLog): void {
    follower.isInformed = true;
    this.send(follower.id, message);
  }

  /** Sends a heartbeat, or the log to a follower that needs all of it. */
  private inform(follower: Follower): void {
    if (this.sendLogIfNeeded(follower)) return;
    this.sendNews(follower, { type: 'SendEntries', ...this.news(), placed: NOTHING });
  }

  /**
   * Sends the whole log, at most once per heartbeat interval, if the follower has not adopted it or lacks entries that
   * this leader has compacted. Returns whether it was sent.
   */
  private sendLogIfNeeded(follower: Follower): boolean {
    const { merged, held, logSentAtUs } = follower;
    const knownTo = merged ? held.to : follower.executedTo;
    const isNeeded = knownTo !== undefined && (!merged || knownTo < this.log.snapshotIndex);
    if (!isNeeded || this.nowUs - logSentAtUs < this.heartbeatUs) return false;
    this.sendLog(follower, knownTo);
    return true;
  }

  private heartbeatTimerFired(): void {
    if (!this.isElected) return;
    this.emit({ kind: 'set-timer', timer: HEARTBEAT_TIMER, afterUs: this.heartbeatUs });
    const { followers, nowUs } = this;
    // Raft thesis §6.2: a leader without a majority steps down, so that its clients need not wait in vain.
    const heard = [...followers.values()].filter((each) => nowUs - each.lastContactUs < this.minElectionTimeoutUs);
    if (heard.length + 1 < this.majority) {
      this.becomeFollower(this.currentTerm, null);
      return;
    }
    for (const follower of followers.values()) {
      if (follower.merged) this.sendMissing(follower, nowUs - this.heartbeatUs);
      const isSkipped = follower.isInformed && maySkipHeartbeat(this.options);
      if (!this.sendLogIfNeeded(follower) && !isSkipped) this.inform(follower);
      follower.isInformed = false;
    }
  }

  private handleReportEntries(from: NodeId, message: ReportEntries): void {
    const follower = this.followers.get(from);
    if (follower === undefined || message.term !== this.currentTerm) return;
    follower.lastContactUs = this.nowUs;
    follower.echoedRound = Math.max(follower.echoedRound, message.round);
    if (message.merged) {
      follower.merged = true;
      follower.held.addAllTo(message.completeTo);
      for (const index of message.beyond) follower.held.add(index);
      for (const index of follower.sentAtUs.keys()) if (follower.held.has(index)) follower.sentAtUs.delete(index);
      this.commitWhatMajorityHas();
      this.sendMissing(follower, message.sentAtUs - this.resendUs);
    } else if (!follower.merged && follower.executedTo !== message.executedTo) {
      follower.executedTo = message.executedTo;
      this.sendLog(follower, message.executedTo);
    }
    this.confirmReads();
  }

  /** An entry is committed once a majority has it, whatever the state of the entries before it. */
  private commitWhatMajorityHas(): void {
    const indexes: number[] = [];
    for (let index = this.committed.to + 1; index <= this.log.lastIndex; index++) {
      if (this.committed.has(index)) continue;
      let holders = index <= this.durableTo ? 1 : 0;
      for (const { held } of this.followers.values()) if (held.has(index)) holders++;
      if (holders >= this.majority) indexes.push(index);
    }
    this.commit(indexes);
    this.execute();
    if (this.role === 'merging' && this.executed.to >= this.mergedTo) this.becomeLeader();
  }

  // ---------------------------------------------------------------- §4.2 out-of-order replication: the follower

  /** Follows the sender, which was elected in `term`. Returns false if that term is over. */
  private follow(from: NodeId, term: number): boolean {
    if (term < this.currentTerm || (this.isElected && term === this.currentTerm)) {
      this.sendWhenDurable(from, { type: 'RejectTerm', term: this.currentTerm });
      return false;
    }
    this.becomeFollower(term, from);
    this.heardFromLeaderUs = this.nowUs;
    this.restartElectionTimer();
    return true;
  }

  private handleSendEntries(from: NodeId, message: SendEntries): void {
    if (!this.follow(from, message.term)) return;
    if (this.mergeTerm === message.term) {
      const entries = message.placed.filter(({ index }) => this.accepts(index));
      if (entries.length > 0) {
        for (const entry of entries) {
          this.log.put(entry);
          if (entry.index > this.log.completeTo) this.counters.acceptedEarly++;
        }
        this.persistence.write({ kind: 'entries', entries });
        this.trace({ name: 'AcceptEntries', term: message.term, entries });
      }
      this.learnCommits(message);
    }
    this.report(from, message);
  }

  private accepts(index: number): boolean {
    return !this.log.has(index) && index <= this.windowAfter(this.log.completeTo);
  }

  private report(to: NodeId, { term, round, sentAtUs }: LeaderNews): void {
    const merged = this.mergeTerm === term;
    const { completeTo, beyondHoles: beyond } = this.log;
    const executedTo = this.executed.to;
    const message: ReportEntries = {
      type: 'ReportEntries',
      term,
      merged,
      executedTo,
      completeTo,
      beyond,
      round,
      sentAtUs,
    };
    this.sendWhenDurable(to, message);
  }

  private learnCommits({ term, committedTo, committedBeyond }: LeaderNews): void {
    if (this.mergeTerm !== term) return;
    const indexes: number[] = [];
    for (let index = this.committed.to + 1; index <= committedTo; index++) {
      if (!this.committed.has(index)) indexes.push(index);
    }
    for (const index of committedBeyond) if (!this.committed.has(index)) indexes.push(index);
    this.commit(indexes);
    this.execute();
  }

  // ---------------------------------------------------------------- §4.2 commit and execution

  private commit(indexes: readonly number[]): void {
    if (indexes.length === 0) return;
    for (const index of indexes) {
      if (index > this.committed.to + 1) this.counters.committedEarly++;
      this.committed.add(index);
    }
    this.trace({ name: 'CommitEntries', term: this.currentTerm, indexes });
  }

  /**
   * Executes committed entries. An entry may overtake non-conflicting entries within its look-behind window, even if
   * they have not arrived. When a snapshot is due, entries are executed in order until no gap is left, so that a
   * snapshot always covers an exact prefix of the log.
   */
  private execute(): void {
    const { executed } = this;
    const isSnapshotDue = executed.to - this.snapshot.index >= this.options.snapshotEntries;
    const indexes: number[] = [];
    // The loop emits this trace step before its first reply, so that the trace shows them in that order. The step's
    // hash is filled in after the loop, before the host sees the step.
    const step = { name: 'ExecuteEntries' as const, indexes, stateHash: 0 };
    for (let index = executed.to + 1; index <= Math.min(this.log.lastIndex, this.windowAfter(executed.to)); index++) {
      const entry = this.log.at(index);
      if (entry === undefined || executed.has(index) || !this.committed.has(index)) continue;
      const isNext = index === executed.to + 1;
      if (!isNext && (isSnapshotDue || !this.mayOvertake(entry))) continue;
      if (!isNext) this.counters.executedEarly++;
      if (indexes.length === 0) this.trace(step);
      indexes.push(index);
      executed.add(index);
      this.executeEntry(entry);
    }
    step.stateHash = this.machine.hash;
    if (isSnapshotDue && executed.beyond.length === 0) this.takeSnapshot();
  }

  private mayOvertake({ conflicts }: PlacedEntry): boolean {
    return conflicts.every((other) => this.executed.has(other));
  }

  private executeEntry({ index, command }: PlacedEntry): void {
    const outcome = command === null ? undefined : this.machine.apply(command);
    const id = this.waiting.get(index);
    if (id === undefined || outcome === undefined) return;
    this.waiting.delete(index);
    this.reply(id, outcome);
  }

  private takeSnapshot(): void {
    const index = this.executed.to;
    const { data, hash } = this.machine.encode();
    const term = this.log.at(index)?.term ?? 0;
    this.snapshot = { index, data };
    this.trace({ name: 'TakeSnapshot', index, term, stateHash: hash });
    this.persistence.replace(this.records());
    const compactTo = index - this.options.trailingEntries;
    if (compactTo > this.log.snapshotIndex) this.log.compact(compactTo);
  }

  /** The whole persistent state. */
  private records(): ParallelRaftRecord[] {
    const { currentTerm: term, votedFor, mergeTerm, snapshot } = this;
    const entries = this.log.after(snapshot.index);
    return [
      { kind: 'vote', term, votedFor },
      { kind: 'snapshot', snapshot },
      { kind: 'merged-log', mergeTerm, from: snapshot.index + 1, entries },
    ];
  }

  // ---------------------------------------------------------------- reads, as in Raft thesis §6.4

  /**
   * Queues a read until a majority confirms that no later leader had been elected when the read arrived. Unlike in
   * Raft, the read need not wait for an index: a leader has already executed every command that was acknowledged.
   */
  private read(id: number, operation: Operation): void {
    this.reads.push({ id, operation, round: this.round + 1 });
    this.confirmReads();
  }

  private confirmReads(): void {
    if (this.role !== 'leader') return;
    const echoed = Array.from(this.followers.values(), ({ echoedRound }) => echoedRound);
    this.confirmedRound = Math.max(this.confirmedRound, reachedBy(this.majority, [this.round, ...echoed]));
    const waiting: PendingRead[] = [];
    for (const read of this.reads) {
      if (read.round > this.confirmedRound) waiting.push(read);
      else this.reply(read.id, { type: 'ok', value: this.machine.read(read.operation.key ?? '') });
    }
    this.reads = waiting;
    // Start a new round only if reads are waiting and no round is in flight. Reads that arrive during a round share the
    // next one.
    if (waiting.length === 0 || this.confirmedRound < this.round) return;
    this.round++;
    for (const follower of this.followers.values()) this.inform(follower);
    if (this.majority === 1) this.confirmReads();
  }

  // ---------------------------------------------------------------- effects and status

  private reply(id: number, response: ClientResponse): void {
    this.emit({ kind: 'reply', id, response });
  }

  private send(to: NodeId, message: ParallelRaftMessage): void {
    this.trace({ name: 'Send', to, message });
    this.emit({ kind: 'send', to, message });
  }

  /** Sends `message` once everything that this node has written is durable. */
  private sendWhenDurable(to: NodeId, message: ParallelRaftMessage): void {
    this.persistence.hold({ kind: 'trace', step: { name: 'Send', to, message } });
    this.persistence.hold({ kind: 'send', to, message });
  }

  private trace(step: BuiltInStep): void {
    this.emit({ kind: 'trace', step });
  }

  /** Undefined while an entry has overtaken another, because no index then names the state. */
  stateDigest(): StateDigest | undefined {
    return this.executed.beyond.length > 0 ? undefined : { index: this.executed.to, digest: this.machine.hash };
  }

  status(): ProtocolStatus {
    const { role, leader, counters } = this;
    return {
      up: true,
      role: role === 'merging' ? 'candidate' : role,
      ...(leader !== null && role !== 'merging' && { leader }),
      term: this.currentTerm,
      commitIndex: this.committed.to,
      lastIndex: this.log.lastIndex,
      metrics: {
        parallel_raft_term: this.currentTerm,
        parallel_raft_is_leader: role === 'leader' ? 1 : 0,
        parallel_raft_committed_index: this.committed.to,
        parallel_raft_executed_index: this.executed.to,
        parallel_raft_last_log_index: this.log.lastIndex,
        parallel_raft_snapshot_index: this.snapshot.index,
        parallel_raft_elections_started_total: counters.elections,
        parallel_raft_holes_filled_total: counters.filled,
        parallel_raft_entries_sent_again_total: counters.resent,
        parallel_raft_acknowledged_out_of_order_total: counters.acceptedEarly,
        parallel_raft_committed_out_of_order_total: counters.committedEarly,
        parallel_raft_executed_out_of_order_total: counters.executedEarly,
      },
    };
  }
}
