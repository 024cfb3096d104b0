import type { NodeId } from '../../core/kernel/ids.js';
import type { Micros } from '../../core/kernel/units.js';
import { membersOf, votersOf } from './configuration.js';
import { NO_OP_DIGEST } from './log.js';
import type { RequestVote, RequestVoteResponse } from './messages.js';
import type { Raft } from './raft.js';
import { ELECTION_TIMER, HEARTBEAT_TIMER } from './timers.js';

/** Leader election (§5.2), and the restriction that a candidate has all committed entries (§5.4.1). */
export class Election {
  private electionTimeoutUs: Micros = 0;
  private electionDeadlineUs: Micros = 0;
  /** The votes or pre-votes that the node has got in its current campaign. */
  private readonly votes = new Set<NodeId>();

  constructor(private readonly node: Raft) {}

  /** Draws a new random election timeout, so that split votes are rare (§5.2). */
  restartElectionTimer(): void {
    const { node } = this;
    this.electionTimeoutUs = node.random.int(node.minElectionTimeoutUs, 2 * node.minElectionTimeoutUs - 1);
    this.electionDeadlineUs = node.nowUs + this.electionTimeoutUs;
    node.emit({ kind: 'set-timer', timer: ELECTION_TIMER, afterUs: this.electionTimeoutUs });
  }

  postponeElection(): void {
    this.electionDeadlineUs = this.node.nowUs + this.electionTimeoutUs;
  }

  electionTimerFired(): void {
    const { node } = this;
    if (node.role === 'leader') return;
    // Set the timer again if the deadline has moved. A message from the leader only moves the deadline, because that is
    // cheaper than restarting the timer.
    if (node.nowUs < this.electionDeadlineUs) {
      node.emit({ kind: 'set-timer', timer: ELECTION_TIMER, afterUs: this.electionDeadlineUs - node.nowUs });
    } else if (!this.mayCampaign()) {
      this.restartElectionTimer();
    } else if (node.options.preVote) {
      this.becomePreCandidate();
    } else {
      this.becomeCandidate();
    }
  }

  /** Thesis §9.6: asks the peers whether they would vote for this node, without raising its term. */
  private becomePreCandidate(): void {
    const { node } = this;
    node.role = 'pre-candidate';
    node.leader = null;
    this.votes.clear();
    node.trace({ name: 'BecomePreCandidate', term: node.currentTerm });
    this.restartElectionTimer();
    const message = this.requestVote(node.currentTerm + 1, true);
    for (const peer of node.peers) node.send(peer, message);
    this.countPreVote(node.id);
  }

  /** @param transfer whether the leader told this node to campaign (thesis §3.10) */
  becomeCandidate(transfer = false): void {
    const { node } = this;
    node.role = 'candidate';
    node.leader = null;
    this.votes.clear();
    node.currentTerm++;
    node.votedFor = node.id;
    node.counters.termChanges++;
    node.counters.elections++;
    node.persistence.hardStateChanged();
    node.trace({ name: 'BecomeCandidate', term: node.currentTerm });
    node.trace({ name: 'Vote', term: node.currentTerm, candidate: node.id });
    this.restartElectionTimer();
    const own = this.requestVote(node.currentTerm, false);
    const message: RequestVote = transfer ? { ...own, transfer: true } : own;
    for (const peer of node.peers) node.sendWhenDurable(peer, message, 0);
    if (node.persistence.isHardStateDurable) this.countVote(node.id);
  }

  /**
   * A voter may campaign, a learner may not. A server whose removal is not yet committed may campaign too: its log can
   * be the only one from which the others learn of the removal (thesis §4.2.2).
   */
  private mayCampaign(): boolean {
    const { node } = this;
    if (!this.hasJoined()) return false;
    const { configuration, id } = node;
    if (votersOf(configuration).includes(id)) return true;
    if (membersOf(configuration).includes(id)) return false;
    return node.log.configurationIndex > node.commitIndex;
  }

  /** False if the node lost its disk and has not yet received the entry that added it back to the cluster. */
  private hasJoined(): boolean {
    const { node } = this;
    return node.log.lastIndex >= node.joinedIndex;
  }

  private requestVote(term: number, preVote: boolean): RequestVote {
    const { node } = this;
    return { type: 'RequestVote', term, preVote, lastLogIndex: node.log.lastIndex, lastLogTerm: node.log.lastTerm };
  }

  handleRequestVote(from: NodeId, message: RequestVote): void {
    const { node } = this;
    const { term, preVote, transfer = false } = message;
    if (preVote) {
      const granted =
        term > node.currentTerm && !this.hearsFromLeader() && this.hasJoined() && this.isUpToDate(message);
      node.send(from, { type: 'RequestVoteResponse', term: granted ? term : node.currentTerm, preVote, granted });
      return;
    }
    // Thesis §4.2.3: a node that hears from a leader neither votes nor adopts the candidate's term, except if that leader
    // told the candidate to campaign.
    if (term > node.currentTerm && (transfer || !this.hearsFromLeader())) node.becomeFollower(term, null);
    const free = node.votedFor === null || node.votedFor === from;
    // A response can move this node to the candidate's term soon after the node has heard from the leader of an earlier
    // term. It must not vote then either.
    const sticks = !transfer && node.votedFor !== from && this.hearsFromLeader();
    const granted = term === node.currentTerm && free && !sticks && this.hasJoined() && this.isUpToDate(message);
    if (granted && node.votedFor !== from) {
      node.votedFor = from;
      node.persistence.hardStateChanged();
      node.trace({ name: 'Vote', term, candidate: from });
      this.postponeElection();
    }
    node.sendWhenDurable(from, { type: 'RequestVoteResponse', term: node.currentTerm, preVote, granted }, 0);
  }

  /**
   * Whether the node is "within the minimum election timeout of hearing from a current leader" (thesis §4.2.3). Always
   * true on a leader, and always false without `checkQuorum`.
   */
  private hearsFromLeader(): boolean {
    const { node } = this;
    if (!node.options.checkQuorum) return false;
    return node.role === 'leader' || node.nowUs - node.heardFromLeaderUs < node.minElectionTimeoutUs;
  }

  /** §5.4.1: the log whose last term is later is more up-to-date; if the last terms are equal, the longer log is. */
  private isUpToDate({ lastLogIndex, lastLogTerm }: RequestVote): boolean {
    const { lastTerm, lastIndex } = this.node.log;
    return lastLogTerm > lastTerm || (lastLogTerm === lastTerm && lastLogIndex >= lastIndex);
  }

  handleRequestVoteResponse(from: NodeId, message: RequestVoteResponse): void {
    const { node } = this;
    const { term, preVote, granted } = message;
    if (preVote && granted) {
      if (node.role === 'pre-candidate' && term === node.currentTerm + 1) this.countPreVote(from);
      return;
    }
    if (term > node.currentTerm) node.becomeFollower(term, null);
    else if (granted && term === node.currentTerm) this.countVote(from);
  }

  private countPreVote(voter: NodeId): void {
    this.votes.add(voter);
    if (this.node.quorum.hasVotes(this.votes)) this.becomeCandidate();
  }

  countVote(voter: NodeId): void {
    const { node } = this;
    if (node.role !== 'candidate') return;
    this.votes.add(voter);
    if (node.quorum.hasVotes(this.votes)) this.becomeLeader();
  }

  private becomeLeader(): void {
    const { node } = this;
    node.role = 'leader';
    node.leader = node.id;
    node.trace({ name: 'BecomeLeader', term: node.currentTerm, voters: [...this.votes] });
    node.emit({ kind: 'clear-timer', timer: ELECTION_TIMER });
    node.emit({ kind: 'set-timer', timer: HEARTBEAT_TIMER, afterUs: node.heartbeatUs });
    node.progress.clear();
    node.membership.followMembers();
    node.quorum.count(node.configuration, node.progress);
    node.reads.beginLeadership();
    // §8: append a no-op. A new leader knows which entries are committed only after it has committed an entry of its
    // own term.
    node.noOpIndex = node.log.lastIndex + 1;
    node.replication.appendAsLeader({ term: node.currentTerm, digest: NO_OP_DIGEST, command: null });
  }
}
