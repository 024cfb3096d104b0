import type { RaftMessage } from '../../../../../spec/raft/messages.js';
import type { BuiltInStep } from '../../../../core/history/trace.js';
import type { NodeId } from '../../../../core/kernel/ids.js';
import type { Micros } from '../../../../core/kernel/units.js';
import { TimingFindings } from '../../../timing-findings.js';
import { describeVoters, explainVoters } from '../configurations.js';
import type { RaftFindings } from '../rules.js';
import { CandidateTimers } from './campaign.js';
import { ElectionTimerChecker } from './election-timer.js';
import { LeaderTimers } from './leadership.js';
import { RandomTimeoutChecker } from './random-timeouts.js';
import { LONG_AGO, type MistimedStep, type RaftNode, type Timeouts, type TimerContext } from './timing.js';
import { VoterTimer } from './voter.js';

/**
 * Checks that each node respects its timeouts, in virtual time. A step counts as late only once the same process takes
 * another step, so a node that is down misses no deadline.
 */
export class TimerChecker {
  readonly findings = new TimingFindings<MistimedStep & { readonly nodes: readonly NodeId[] }>();
  private readonly nodes: NodeTimers[] = [];
  private readonly timing: TimerContext;
  private readonly ofAll: RandomTimeoutChecker;
  /** Whether the leader's latest joint configuration is one that it leaves only when told to. */
  private isHeld = false;

  constructor(
    private readonly safety: RaftFindings,
    timeouts: Timeouts,
    sticksToLeader: boolean,
  ) {
    const { ids } = safety;
    this.timing = {
      ...timeouts,
      ids,
      sticksToLeader,
      describeVoters: (server) => describeVoters(ids, server),
      explainVoters: ({ self, state }) => explainVoters(ids, self, state),
      mustBeLeft: ({ next }) => next !== undefined && !this.isHeld,
      suspect: (span, describe) => this.findings.add(span, () => ({ ...describe(), nodes: span.nodes })),
    };
    this.ofAll = new RandomTimeoutChecker(this.timing);
  }

  beforeEvent(node: RaftNode): void {
    this.nodes[node.self] ??= new NodeTimers(this.timing, node, this.ofAll);
    this.nodes[node.self]?.beforeStep();
  }

  /** Called after the node has appended or committed entries. */
  logChanged({ self, state }: RaftNode, event: BuiltInStep): void {
    if (event.name === 'Append' && state.next !== undefined && state.state === 'Leader')
      for (const { configuration } of event.entries) if (configuration) this.isHeld = configuration.held === true;
    this.nodes[self]?.logChanged();
  }

  finish(): void {
    const { safety, findings } = this;
    const nodes = Object.values(this.nodes);
    for (const lapse of findings.take(Math.max(...nodes.map(({ lastUs }) => lastUs))))
      safety.report({ ...lapse, nodes: lapse.nodes.map((id) => safety.ids.indexOf(id)), timeUs: lapse.atUs });
  }

  facts(): Record<string, number> {
    const { findings, nodes } = this;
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
  beforeStep(): void {
    const { name, timeUs, message, event } = this.node.current;
    const isSpontaneous = timeUs > this.lastUs;
    this.lastUs = timeUs;
    if (isSpontaneous && name !== 'InitState') this.timePassed(timeUs);
    if (message === undefined) this.takes(event as BuiltInStep, timeUs);
    else if (name === 'Send') this.sends(message, timeUs, isSpontaneous);
    else this.receives(message, timeUs);
  }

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
        if (event.candidate === timing.ids[node.self]) break;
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

  private sends(message: RaftMessage, timeUs: Micros, isSpontaneous: boolean): void {
    switch (message.type) {
      case 'AppendEntriesRequest':
      case 'InstallSnapshotRequest':
        if (isSpontaneous) this.leadership?.ticks(timeUs);
        this.leadership?.sends(message, timeUs);
        break;
      case 'RequestVoteRequest':
      case 'PreVoteRequest':
        this.campaign?.asks(message, timeUs);
        break;
      case 'PreVoteResponse':
        if (message.voteGranted) this.voter.grantsPreVote(this.timing.ids[message.to] as NodeId, timeUs);
        break;
      case 'RequestVoteResponse':
        // Allow the election timer to restart here: the node may be granting the same vote again, which records no
        // `Vote` event.
        if (message.voteGranted && this.leadership === undefined) this.election.mayRestart(timeUs);
        break;
    }
  }

  private receives(message: RaftMessage, timeUs: Micros): void {
    const term = this.node.shown('currentTerm');
    switch (message.type) {
      case 'AppendEntriesRequest':
      case 'InstallSnapshotRequest':
      case 'TimeoutNow':
        if (message.term < term || (message.term === term && this.leadership !== undefined)) break;
        this.follows(timeUs);
        this.voter.heardFromLeader(timeUs);
        this.election.restart('heard from its leader', timeUs);
        if (message.type === 'TimeoutNow') this.toldToCampaignUs = timeUs;
        break;
      case 'AppendEntriesResponse':
      case 'InstallSnapshotResponse':
        if (message.term === term) this.leadership?.hears(message, timeUs);
        break;
      case 'RequestVoteRequest':
      case 'PreVoteRequest':
        this.voter.isAsked(message, timeUs);
        break;
      case 'RequestVoteResponse':
      case 'PreVoteResponse':
        if (message.voteGranted) this.campaign?.hearsGrant(message, timeUs);
        break;
    }
  }
}
