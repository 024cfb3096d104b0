import type { FaultEvent } from '../../../../core/history/events.js';
import type { BuiltInStep } from '../../../../core/history/trace.js';
import type { NodeId } from '../../../../core/kernel/ids.js';
import type { Micros } from '../../../../core/kernel/units.js';
import { TimingFindings } from '../../../timing-findings.js';
import type { RaftReader } from '../../reader.js';
import type { ClusterFacts } from '../cluster.js';
import type { RaftNode } from '../node.js';
import { CandidateTimers } from './campaign.js';
import { ElectionTimerChecker } from './election-timer.js';
import { LeaderTimers } from './leadership.js';
import { RandomTimeoutChecker } from './random-timeouts.js';
import { LONG_AGO, type MistimedStep, type Timeouts, type TimerContext } from './timing.js';
import { VoterTimer } from './voter.js';

/**
 * Checks that each node respects its timeouts, in virtual time. A step counts as late only once the same process takes
 * another step, so a node that is down misses no deadline.
 */
export class TimerChecker {
  readonly findings = new TimingFindings<MistimedStep & { readonly nodes: readonly NodeId[] }>();
  readonly nodes: readonly NodeTimers[];

  constructor(
    private readonly cluster: ClusterFacts,
    timeouts: Timeouts,
  ) {
    const timing: TimerContext = {
      ...timeouts,
      ids: cluster.members.map(({ id }) => id),
      sticksToLeader: cluster.mayIgnoreCandidates,
      suspect: (span, describe) => this.findings.add(span, () => ({ ...describe(), nodes: span.nodes })),
    };
    const ofAll = new RandomTimeoutChecker(timing);
    this.nodes = cluster.members.map((node) => new NodeTimers(timing, node, ofAll));
  }

  afterFault(event: FaultEvent): void {
    this.findings.afterFault(event);
  }

  /** Reports the violations, and returns the facts. */
  conclude(): Record<string, number> {
    const { cluster, findings, nodes } = this;
    cluster.violations.step = undefined;
    for (const lapse of findings.take(Math.max(...nodes.map(({ lastUs }) => lastUs))))
      cluster.report(lapse.rule, lapse.title, lapse.nodes, lapse.story, lapse.atUs);
    return {
      electionTimeouts: nodes.reduce((sum, { election }) => sum + election.expiries, 0),
      ...(findings.excused > 0 && { timersExcusedByFaults: findings.excused }),
    };
  }
}

/** Passes the steps of one node to its timers. */
class NodeTimers {
  readonly election: ElectionTimerChecker;
  /** Time of the node's latest step. */
  lastUs: Micros = LONG_AGO;
  private readonly voter: VoterTimer;
  private campaign: CandidateTimers | undefined;
  private leadership: LeaderTimers | undefined;
  private toldToCampaignUs: Micros = LONG_AGO;

  constructor(
    private readonly timing: TimerContext,
    private readonly node: RaftNode,
    ofAll: RandomTimeoutChecker,
  ) {
    this.election = new ElectionTimerChecker(timing, node, [new RandomTimeoutChecker(timing), ofAll]);
    this.voter = new VoterTimer(timing, node);
  }

  /** Handles one step. Must be called before the step is applied to the node's state. */
  beforeStep(event: BuiltInStep, reader: RaftReader): void {
    const { name, timeUs } = reader;
    const isSpontaneous = timeUs > this.lastUs;
    this.lastUs = timeUs;
    if (isSpontaneous && name !== 'InitState') this.timePassed(timeUs);
    if (name === 'Send') this.sends(reader, isSpontaneous);
    else if (name === 'Receive') this.receives(reader);
    else this.takes(event, timeUs);
  }

  /** Called after the node has appended or committed entries. */
  logChanged(): void {
    this.leadership?.logChanged(this.lastUs);
  }

  private timePassed(timeUs: Micros): void {
    const { election, voter, campaign, leadership } = this;
    if (timeUs > election.dueUs) election.overdue(timeUs);
    if (timeUs > voter.dueUs) voter.overdue();
    if (campaign !== undefined && timeUs > campaign.dueUs) campaign.overdue();
    if (leadership !== undefined && timeUs > leadership.dueUs) leadership.overdue(timeUs);
  }

  private takes(event: BuiltInStep, timeUs: Micros): void {
    const { timing, node, election, voter } = this;
    switch (event.name) {
      case 'InitState':
        this.follows(timeUs);
        voter.settle();
        voter.mayHaveHeard(timeUs);
        election.restart('started', timeUs);
        break;
      case 'UpdateTerm':
        this.follows(timeUs);
        break;
      case 'BecomeFollower':
        if (this.leadership?.term === event.term && event.leader === null) this.leadership.stepsDown(timeUs);
        this.follows(timeUs);
        break;
      case 'BecomePreCandidate':
      case 'BecomeCandidate': {
        const isPreVote = event.name === 'BecomePreCandidate';
        const hasReason = !isPreVote && (this.campaign?.isPreVote === true || this.toldToCampaignUs === timeUs);
        if (!hasReason) election.expire(timeUs);
        election.restart('campaigned', timeUs);
        this.leadership = undefined;
        this.campaign = new CandidateTimers(timing, node, event.term + (isPreVote ? 1 : 0), isPreVote);
        break;
      }
      case 'Vote':
        if (event.candidate === node.id) break;
        voter.settle();
        election.restart('granted its vote', timeUs);
        break;
      case 'BecomeLeader':
        election.stop(timeUs);
        this.campaign = undefined;
        this.leadership = new LeaderTimers(timing, node, event.term, timeUs);
        break;
      case 'TransferLeadership':
        this.leadership?.beginsTransfer(timeUs);
        break;
      case 'ResumeLeadership':
        this.leadership?.resumes(timeUs);
        this.logChanged();
        break;
      default:
        break;
    }
  }

  private follows(timeUs: Micros): void {
    if (this.leadership !== undefined) this.voter.mayHaveHeard(timeUs);
    if (this.leadership !== undefined || this.campaign !== undefined) this.election.mayRestart(timeUs);
    this.leadership = undefined;
    this.campaign = undefined;
  }

  private sends({ type, peer, message, timeUs }: RaftReader, isSpontaneous: boolean): void {
    switch (type) {
      case 'AppendEntries':
      case 'InstallSnapshot':
        if (isSpontaneous) this.leadership?.ticks(timeUs);
        this.leadership?.sends(peer, message, timeUs);
        break;
      case 'RequestVote':
        this.campaign?.asks(peer, message, timeUs);
        break;
      case 'RequestVoteResponse':
        if (message.granted !== true) break;
        if (message.preVote === true) this.voter.grantsPreVote(this.timing.ids[peer] ?? '', timeUs);
        // Allow the election timer to restart here: the node may be granting the same vote again, which records no
        // `Vote` event.
        else if (this.leadership === undefined) this.election.mayRestart(timeUs);
        break;
    }
  }

  private receives({ type, term, peer, message, timeUs }: RaftReader): void {
    const { node } = this;
    switch (type) {
      case 'AppendEntries':
      case 'InstallSnapshot':
      case 'TimeoutNow':
        if (term < node.term || (term === node.term && node.leading)) break;
        this.follows(timeUs);
        this.voter.heardFromLeader(timeUs);
        this.election.restart('heard from its leader', timeUs);
        if (type === 'TimeoutNow') this.toldToCampaignUs = timeUs;
        break;
      case 'AppendEntriesResponse':
      case 'InstallSnapshotResponse':
        if (term === node.term) this.leadership?.hears(peer, message, timeUs);
        break;
      case 'RequestVote':
        this.voter.isAsked(this.timing.ids[peer] ?? '', term, message, timeUs);
        break;
      case 'RequestVoteResponse':
        this.campaign?.hears(peer, message, timeUs);
        break;
    }
  }
}
