import { configurationAt } from '../../../../spec/raft/configurations.js';
import type { RaftStep } from '../../../../spec/raft/extend.js';
import type {
  AppendEntriesRequest,
  AppendEntriesResponse,
  Envelope,
  RaftMessage,
  RequestVoteRequest,
} from '../../../../spec/raft/messages.js';
import { agreedIndex, isQuorumOf, isVoter } from '../../../../spec/raft/quorums.js';
import { durableIndexOf, endOf, type Server, snapshotIndexOf, termAt } from '../../../../spec/raft/server.js';
import type { InstallSnapshotRequest } from '../../../../spec/raft/snapshots.js';
import { nodeName } from '../../../../spec/specification.js';
import type { Reached } from '../../../core/contracts/coverage.js';
import type { Micros } from '../../../core/kernel/units.js';
import { type Leadership, Leaderships } from './leaderships.js';
import {
  type ClusterSettings,
  COVERAGE_POINTS,
  type CoverageCounts,
  type CoverageKey,
  listedCoveragePoints,
} from './points.js';
import { countAcceptedEntries, countVoteResponse, PRE_VOTE_OUTCOMES, rejectionOf, voteOutcome } from './receipts.js';
import { TermCoverage } from './terms.js';

/** The state that coverage tracks for each node. */
interface Tracked {
  /** Time of the node's latest step; undefined before its first start. */
  lastUs: Micros | undefined;
  leadership: Leadership | undefined;
  /** The latest term in which the node followed a leader. */
  followedIn: number;
}

/**
 * Counts how often the steps of a trace reached each coverage point. It gives no verdict. A valid campaign says little
 * about the points that none of its runs reached.
 */
export class Coverage {
  readonly times = Object.fromEntries(Object.keys(COVERAGE_POINTS).map((key) => [key, 0])) as CoverageCounts;
  /** Whether any node appended an entry. */
  hasEntries = false;
  private readonly terms: TermCoverage;
  private readonly leaderships = new Leaderships();
  private readonly nodes: readonly Tracked[];
  private leaders = 0;
  private starts = 0;

  constructor(private readonly cluster: ClusterSettings) {
    this.terms = new TermCoverage(cluster.size);
    this.nodes = Array.from({ length: cluster.size }, () => ({
      lastUs: undefined,
      leadership: undefined,
      followedIn: -1,
    }));
  }

  /** Called when a message arrives, even if no handler accepts it. */
  receives(node: Server, message: RaftMessage): void {
    const { times } = this;
    const { type, term, from, to } = message;
    if (type === 'AppendEntriesResponse' || type === 'InstallSnapshotResponse') {
      if (term < node.currentTerm && node.state === 'Leader') times.ackFormerTerm++;
    } else if (type === 'RequestVoteResponse') countVoteResponse(times, node, message);
    else if (type === 'RequestVoteRequest') {
      if (node.log.length > 0 && node.log.length === snapshotIndexOf(node)) times.compactedVoter++;
      const follows = node.state === 'Follower' && this.nodes[to]?.followedIn === node.currentTerm;
      if (term === node.currentTerm && follows && node.votedFor !== from) times.askedInLedTerm++;
    }
  }

  takes(rule: string, input: unknown, step: RaftStep, timeUs: Micros): void {
    const { self, before, after } = step;
    const node = this.nodes[self] as Tracked;
    const isStart = rule === 'Restart' || rule === 'LoseDisk';
    if (after.state !== before.state || after.currentTerm !== before.currentTerm || isStart) {
      // Date a role change at a restart to the previous process's last step, the last time at which it certainly had
      // its role.
      this.changesRole(rule, node, step, isStart ? (node.lastUs ?? timeUs) : timeUs);
    }
    this.count(rule, input, node, step, timeUs);
    if (rule !== 'LoseDisk') node.lastUs = timeUs;
  }

  private count(rule: string, input: unknown, node: Tracked, step: RaftStep, timeUs: Micros): void {
    const { times, terms } = this;
    const { self, before, after, unmet } = step;
    switch (rule) {
      case 'AppendEntries':
        announce(node, (input as AppendEntriesRequest).commitIndex);
        break;
      case 'AcceptAppendEntriesRequest':
        this.follows(node, after);
        this.hasEntries ||= after.log !== before.log;
        countAcceptedEntries(times, input as AppendEntriesRequest, step);
        break;
      case 'HandleAppendEntriesResponse':
        if (before.state !== 'Leader') break;
        if (!(input as AppendEntriesResponse).success) times.ackRejected++;
        else if (after.matchIndex === before.matchIndex) times.ackRepeated++;
        else {
          times.ackAdvanced++;
          this.acknowledged(node, step, (input as Envelope).from);
        }
        break;
      case 'Durable':
        this.heldByLeader(node, step);
        break;
      case 'Apply':
        break;
      case 'ClientRequest':
        this.hasEntries = true;
        break;
      case 'AdvanceCommitIndex':
        if (termAt(before.log, before.commitIndex + 1) < before.currentTerm) times.committedFormer++;
        else times.committedOwn++;
        if (node.leadership) node.leadership.committed = after.commitIndex;
        break;
      case 'RejectAppendEntriesRequest':
        if ((input as Envelope).term === after.currentTerm) this.follows(node, after);
        this.reach(rejectionOf(input as AppendEntriesRequest, before));
        break;
      case 'HandleRequestVoteRequest':
        this.reach(voteOutcome(input as RequestVoteRequest, step));
        if (!unmet) terms.vote(after.currentTerm, nodeName(self), nodeName((input as Envelope).from));
        break;
      case 'HandlePreVoteRequest':
        this.reach(PRE_VOTE_OUTCOMES[unmet?.name ?? 'granted']);
        break;
      case 'IgnoreVoteRequest':
        times[(input as RaftMessage).type === 'PreVoteRequest' ? 'preVoteIgnored' : 'voteIgnored']++;
        break;
      case 'PreVote':
        if (before.state === 'PreCandidate') times.preElectionTimedOut++;
        break;
      case 'RequestVote':
        terms.candidate(after.currentTerm, after.log.length, endOf(after.log).lastLogTerm);
        terms.vote(after.currentTerm, nodeName(self), nodeName(self));
        break;
      case 'BecomeLeader':
        this.leaders++;
        terms.led(after.currentTerm);
        if (after.next !== undefined) times.jointElection++;
        node.leadership = this.leaderships.begin(self, after.currentTerm, after.log.length + 1, timeUs);
        break;
      case 'Restart':
        this.restarts(node, step);
        break;
      case 'LoseDisk':
        times.returnsEmpty++;
        if (node.lastUs !== undefined) this.starts--;
        node.lastUs = undefined;
        break;
      default:
        this.countSnapshot(rule, input as InstallSnapshotRequest, node, step);
    }
  }

  private countSnapshot(rule: string, request: InstallSnapshotRequest, node: Tracked, step: RaftStep): void {
    const { times } = this;
    const { after, unmet } = step;
    if (rule === 'SendSnapshot') {
      if (request.piece?.offset === 0) times.followerBehindSnapshot++;
      // Sending a snapshot also announces a commit index: a follower that installs it learns that its entries are
      // committed.
      announce(node, request.lastIncludedIndex);
    } else if (rule === 'HandleInstallSnapshotResponse') this.acknowledged(node, step, request.from);
    else if (rule === 'RejectSnapshot' && request.term < after.currentTerm) times.snapshotRejected++;
    else if (rule === 'KeepSnapshotPiece') {
      this.follows(node, after);
      times[unmet ? 'snapshotPieceUnfit' : 'snapshotPiece']++;
    } else if (rule === 'InstallSnapshot') {
      this.follows(node, after);
      const keepsSuffix = after.log.length > request.lastIncludedIndex;
      times[unmet ? 'snapshotOld' : keepsSuffix ? 'snapshotKeepsSuffix' : 'snapshotDropsLog']++;
      if (!unmet && configurationAt(request.snapshot, request.lastIncludedIndex)) times.snapshotConfigures++;
    }
  }

  /**
   * Counts the coverage points of a change of role or term.
   *
   * @param timeUs the last time at which the node certainly had its former role
   */
  private changesRole(rule: string, node: Tracked, { self, before, after }: RaftStep, timeUs: Micros): void {
    const { times } = this;
    const { leadership } = node;
    const isStart = rule === 'Restart' || rule === 'LoseDisk';
    this.terms.enters(self, after.currentTerm);
    if (leadership !== undefined) {
      if (!isStart) this.reach(LEADERSHIP_ENDS[rule]);
      if (rule === 'AdvanceCommitIndex') leadership.committed = after.commitIndex;
      if (before.log.length > Math.max(before.commitIndex, leadership.committed)) times.uncommittedSuffix++;
      if (leadership.committed > leadership.announced) times.commitUntold++;
      this.close(node, leadership, timeUs);
    } else if (before.state === 'Candidate' && after.state !== 'Leader' && !isStart) {
      times[
        rule === 'UpdateTerm'
          ? 'electionLostToTerm'
          : after.state === 'Follower'
            ? 'electionLostToLeader'
            : 'electionTimedOut'
      ]++;
      if (isOneShort(before, (server) => before.votesGranted.includes(server))) times.oneShort++;
    }
  }

  private restarts(node: Tracked, { before, after }: RaftStep): void {
    const { times } = this;
    node.followedIn = -1;
    if (node.lastUs === undefined) {
      this.starts++;
      return;
    }
    times[after.log.length < before.log.length ? 'restartShort' : 'restartWhole']++;
    const forgetsVote = after.currentTerm === before.currentTerm && after.votedFor === null && before.votedFor !== null;
    if (after.currentTerm < before.currentTerm || forgetsVote) times.restartForgets++;
    if (after.votedFor !== null) times.restartVoted++;
    if (snapshotIndexOf(after) > 0) times.restartFromSnapshot++;
  }

  private follows(node: Tracked, { currentTerm }: Server): void {
    if (node.followedIn !== currentTerm) this.terms.led(currentTerm);
    node.followedIn = currentTerm;
  }

  private acknowledged(node: Tracked, step: RaftStep, from: number): void {
    const { self, before, after } = step;
    const index = after.matchIndex[from] as number;
    if (after.state !== 'Leader' || index === before.matchIndex[from]) return;
    this.heldByLeader(node, step);
    if (index <= durableIndexOf(after) || !isVoter(after, self)) return;
    const has = (server: number): boolean => (after.matchIndex[server] ?? 0) >= index;
    if (!isQuorumOf(after, has) && isQuorumOf(after, (server) => server === self || has(server)))
      this.times.leaderUnsynced++;
  }

  /**
   * Counts `formerOnMajority` if a majority now has an uncommitted entry of an earlier term. Called when a leader
   * learns that a follower, or its own disk, has more of its log.
   */
  private heldByLeader({ leadership }: Tracked, { self, after }: RaftStep): void {
    if (leadership === undefined || leadership.formerOnMajority || after.commitIndex >= leadership.firstOwn - 1) return;
    const agreed = agreedIndex(after, self);
    if (agreed <= after.commitIndex || agreed >= leadership.firstOwn) return;
    leadership.formerOnMajority = true;
    this.times.formerOnMajority++;
  }

  private reach(key: CoverageKey | undefined): void {
    if (key !== undefined) this.times[key]++;
  }

  /**
   * Called once, after the last event.
   *
   * @param ofSpecification the steps and guards
   */
  conclude(ofSpecification: readonly Reached[]): Reached[] {
    const { times, terms, leaderships, cluster } = this;
    for (const node of this.nodes)
      if (node.leadership !== undefined) this.close(node, node.leadership, node.lastUs ?? 0);
    terms.conclude();
    times.splitVote = terms.splitVotes;
    times.staleCandidate = terms.staleCandidates;
    times.twoLeaders = leaderships.overlapping;
    times.leaderChange = Math.max(0, this.leaders - 1);
    // Subtract the nodes' first starts, which the specification also takes as `Restart`.
    const steps = ofSpecification.map((each) =>
      each.name === 'Restart' ? { ...each, times: each.times - this.starts } : each,
    );
    return listedCoveragePoints(times, steps, cluster);
  }

  private close(node: Tracked, leadership: Leadership, toUs: Micros): void {
    node.leadership = undefined;
    this.terms.committed(leadership.term, leadership.committed);
    this.leaderships.end(leadership, toUs);
  }
}

const LEADERSHIP_ENDS: Readonly<Record<string, CoverageKey>> = {
  UpdateTerm: 'leaderDeposed',
  StepDown: 'leaderStepsDown',
  AdvanceCommitIndex: 'leaderRemoved',
};

function announce({ leadership }: Tracked, index: number): void {
  if (leadership !== undefined && index > leadership.announced) leadership.announced = index;
}

/** Whether these servers are one short of a quorum. */
function isOneShort(node: Server, has: (server: number) => boolean): boolean {
  return (
    !isQuorumOf(node, has) &&
    node.matchIndex.some((_, more) => isQuorumOf(node, (server) => server === more || has(server)))
  );
}
