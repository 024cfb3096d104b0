import { latestChange, membersOf } from '../../../../../spec/raft/configurations.js';
import type { Envelope, Stamp } from '../../../../../spec/raft/messages.js';
import { isQuorumOf, isVoter } from '../../../../../spec/raft/quorums.js';
import { committedInTerm, type Server, sameConfiguration } from '../../../../../spec/raft/server.js';
import { enumerated } from '../../../../core/kernel/count.js';
import type { NodeId } from '../../../../core/kernel/ids.js';
import { formatDuration, type Micros, showTime } from '../../../../core/kernel/units.js';
import { LONG_AGO, type MistimedStep, NEVER, type RaftNode, type TimerContext } from './timing.js';

/** A member of the leader's configuration. */
interface Follower {
  readonly id: NodeId;
  /** When the leader last sent this follower a message. Initially, when it became the follower's leader. */
  sentUs: Micros;
  dueUs: Micros;
  /** When the follower last answered. Initially, when the leader became its leader. */
  heardUs: Micros;
  /**
   * `sentAt` of the first message to this follower. An answer to an earlier message belongs to a previous leadership
   * or membership.
   */
  firstStamp: number | undefined;
}

/**
 * Checks the timers of one leader in one term: for heartbeats, for stepping down without a majority, and for transfers.
 */
export class LeaderTimers {
  /** The earliest deadline: nothing is due before this time. */
  dueUs: Micros = LONG_AGO;
  /** The leader's state when its configuration last changed. */
  private voters: Server;
  private configuredUs: Micros;
  private followers: (Follower | undefined)[] = [];
  private tickUs: Micros;
  private transferUs: Micros = NEVER;
  /**
   * The time since which the leader has been free to leave a joint configuration, by appending the new one. `NEVER` if
   * it is not.
   */
  private mayLeaveJointUs: Micros = NEVER;
  private isStayingReported = false;

  constructor(
    private readonly timing: TimerContext,
    private readonly node: RaftNode,
    readonly term: number,
    electedUs: Micros,
  ) {
    this.voters = node.state;
    this.configuredUs = electedUs;
    this.tickUs = electedUs;
    // Allow only half an interval for the first heartbeat, so that a leader cannot wait for its timer. Figure 2: "Upon
    // election: send initial empty AppendEntries".
    this.followMembers(electedUs, Math.ceil(timing.heartbeatUs / 2));
  }

  /**
   * Updates the followers and the deadline for leaving a joint configuration. Called when the leader has appended or
   * committed entries, or has ended a transfer.
   */
  logChanged(timeUs: Micros): void {
    const { state } = this.node;
    if (!sameConfiguration(state, this.voters)) {
      this.voters = state;
      this.configuredUs = timeUs;
      this.mayLeaveJointUs = NEVER;
      this.followMembers(timeUs, 2 * this.timing.heartbeatUs);
    }
    if (!this.timing.mustBeLeft(state) || this.mayLeaveJointUs !== NEVER || this.transferUs !== NEVER) return;
    if (!committedInTerm(state) || latestChange(state.log, state.commitIndex + 1, state.log.length) > 0) return;
    this.mayLeaveJointUs = timeUs;
    this.dueUs = LONG_AGO;
  }

  private followMembers(timeUs: Micros, firstWithinUs: Micros): void {
    const fresh = { sentUs: timeUs, dueUs: timeUs + firstWithinUs, heardUs: timeUs, firstStamp: undefined };
    this.followers = this.timing.ids.map((id, nodeIndex) =>
      nodeIndex !== this.node.self && membersOf(this.voters).includes(nodeIndex)
        ? (this.followers[nodeIndex] ?? { id, ...fresh })
        : undefined,
    );
    this.dueUs = LONG_AGO;
  }

  /**
   * Records a message to a follower. The next one is due within two heartbeat intervals, because a leader may skip the
   * heartbeat after an interval in which it has sent something.
   */
  sends({ to, sentAt = 0 }: Envelope & Stamp, timeUs: Micros): void {
    const follower = this.followers[to];
    if (follower === undefined) return;
    follower.sentUs = timeUs;
    follower.dueUs = timeUs + 2 * this.timing.heartbeatUs;
    follower.firstStamp ??= sentAt;
  }

  hears({ from, sentAt = 0 }: Envelope & Stamp, timeUs: Micros): void {
    const follower = this.followers[from];
    if (follower !== undefined && sentAt >= (follower.firstStamp ?? 0)) follower.heardUs = timeUs;
  }

  /**
   * Checks NoEarlyHeartbeat. Called when the leader sends a message that no other step caused, which means that its
   * timer fired.
   */
  ticks(timeUs: Micros): void {
    const { tickUs: fromUs } = this;
    const { heartbeatUs } = this.timing;
    this.tickUs = timeUs;
    if (timeUs - fromUs >= heartbeatUs) return;
    this.suspect(fromUs, timeUs, (id) => ({
      rule: 'NoEarlyHeartbeat',
      title: `the heartbeat timer of ${id} fired after only ${formatDuration(timeUs - fromUs)}`,
      story: [
        `${showTime(fromUs)}: ${id}, the leader of term ${this.term}, started its heartbeat timer.`,
        `${showTime(timeUs)}: ${id} sent a message that only its heartbeat timer can have triggered. Heartbeats should be ${formatDuration(heartbeatUs)} apart.`,
      ],
    }));
  }

  /** Checks NoEarlyStepDown. Called when the leader becomes a follower in its own term. */
  stepsDown(timeUs: Micros): void {
    const { electionUs } = this.timing;
    const heardUs = Math.min(timeUs, this.majorityHeardUs());
    if (timeUs - heardUs >= electionUs || !isVoter(this.voters, this.node.self)) return;
    this.suspect(heardUs, timeUs, (id) => ({
      rule: 'NoEarlyStepDown',
      title: `${id} gave up the leadership of term ${this.term}, although a majority had answered it within ${formatDuration(timeUs - heardUs)}`,
      story: [
        `From ${showTime(heardUs)} on, ${id} heard from a majority of the voters.`,
        ...this.timing.explainVoters(this.node),
        `${showTime(timeUs)}: it stepped down. It may do so only after ${formatDuration(electionUs)} without a majority (thesis §6.2).`,
      ],
    }));
  }

  beginsTransfer(timeUs: Micros): void {
    this.transferUs = timeUs;
    this.mayLeaveJointUs = NEVER;
    this.dueUs = LONG_AGO;
  }

  resumes(timeUs: Micros): void {
    const { transferUs } = this;
    this.transferUs = NEVER;
    if (transferUs !== NEVER && timeUs - transferUs < this.timing.electionUs)
      this.transferTimeout(transferUs, timeUs, 'gave up');
  }

  /**
   * Reports missed deadlines and computes the next one. Called when the leader takes a step after {@link dueUs}, which
   * proves that its process was alive until then.
   */
  overdue(timeUs: Micros): void {
    this.dueUs = Math.min(
      this.heartbeatsDue(timeUs),
      this.stepDownDue(timeUs),
      this.resumptionDue(timeUs),
      this.nextConfigurationDue(timeUs),
    );
  }

  // Checks TimelyHeartbeat. Like the next three methods, it reports a deadline that was missed before `timeUs`, and
  // returns its next deadline.

  private heartbeatsDue(timeUs: Micros): Micros {
    const { heartbeatUs } = this.timing;
    let nextUs = NEVER;
    for (const follower of this.followers) {
      if (follower === undefined) continue;
      const { sentUs, dueUs } = follower;
      if (timeUs > dueUs) {
        follower.dueUs = NEVER;
        const isFirst = follower.firstStamp === undefined;
        this.suspect(sentUs, dueUs, (id) => ({
          rule: 'TimelyHeartbeat',
          title: `${id}, the leader of term ${this.term}, had sent ${follower.id} nothing for ${formatDuration(dueUs - sentUs)}`,
          story: [
            `${showTime(sentUs)}: ${id} ${isFirst ? 'became the leader of' : 'sent its last message to'} ${follower.id}.`,
            ...this.timing.explainVoters(this.node),
            `${showTime(dueUs)}: the leader had sent that follower nothing since. A leader sends each member a message at once, and then every ${formatDuration(heartbeatUs)} (§5.2).`,
          ],
        }));
      }
      nextUs = Math.min(nextUs, follower.dueUs, timeUs + 2 * heartbeatUs);
    }
    return nextUs;
  }

  /**
   * Checks TimelyStepDown. The deadline includes one extra heartbeat interval, because a leader may check for its
   * majority only at each heartbeat.
   */
  private stepDownDue(timeUs: Micros): Micros {
    const { electionUs, heartbeatUs, sticksToLeader } = this.timing;
    if (!sticksToLeader || this.isStayingReported) return NEVER;
    const heardUs = this.majorityHeardUs();
    const dueUs = Math.max(heardUs + electionUs, this.configuredUs) + heartbeatUs;
    if (timeUs <= dueUs) return dueUs;
    this.isStayingReported = true;
    const silent = this.followers.flatMap((each) => (each && each.heardUs <= heardUs ? [each.id] : []));
    this.suspect(heardUs, dueUs, (id) => ({
      rule: 'TimelyStepDown',
      title: `${id} still led term ${this.term}, although no majority had answered it for ${formatDuration(dueUs - heardUs)}`,
      story: [
        `From ${showTime(heardUs)} on, ${id} got no answer from ${enumerated(silent)}, so it had no majority.`,
        ...this.timing.explainVoters(this.node),
        `${showTime(dueUs)}: it had not stepped down. It must step down after ${formatDuration(electionUs)}, because nodes that hear from it vote for no other candidate (thesis §6.2).`,
      ],
    }));
    return NEVER;
  }

  private resumptionDue(timeUs: Micros): Micros {
    const { transferUs } = this;
    const dueUs = transferUs + this.timing.electionUs + this.timing.heartbeatUs;
    if (timeUs <= dueUs) return dueUs;
    this.transferUs = NEVER;
    this.transferTimeout(transferUs, dueUs, 'had not given up');
    return NEVER;
  }

  private nextConfigurationDue(timeUs: Micros): Micros {
    const { mayLeaveJointUs: fromUs } = this;
    const dueUs = fromUs + this.timing.heartbeatUs;
    if (timeUs <= dueUs) return dueUs;
    this.mayLeaveJointUs = NEVER;
    this.suspect(fromUs, dueUs, (id) => ({
      rule: 'JointConsensusEnds',
      title: `${id} stayed in a joint configuration that it had committed`,
      story: [
        `${showTime(fromUs)}: ${id} had committed an entry of its term ${this.term}, and the configuration with ${this.timing.describeVoters(this.voters)}.`,
        `${showTime(dueUs)}: it had not appended the new configuration. The current leader must complete the membership change (thesis §4.3).`,
      ],
    }));
    return NEVER;
  }

  private transferTimeout(fromUs: Micros, toUs: Micros, did: string): void {
    this.suspect(fromUs, toUs, (id) => ({
      rule: 'TransferTimeout',
      title: `${id} ${did} the transfer of its leadership after ${formatDuration(toUs - fromUs)}`,
      story: [
        `${showTime(fromUs)}: ${id} began to hand over its leadership of term ${this.term}.`,
        `${showTime(toUs)}: it ${did} the transfer. A leader must give a transfer ${formatDuration(this.timing.electionUs)} to finish, and then accept requests again (thesis §3.10).`,
      ],
    }));
  }

  /** The latest time such that a majority has answered since then. {@link NEVER} if the leader alone is a majority. */
  private majorityHeardUs(): Micros {
    const times = this.timing.ids.map((_, nodeIndex) =>
      nodeIndex === this.node.self ? NEVER : (this.followers[nodeIndex]?.heardUs ?? LONG_AGO),
    );
    const isMajority = (sinceUs: Micros) =>
      isQuorumOf(this.voters, (nodeIndex) => (times[nodeIndex] ?? LONG_AGO) >= sinceUs);
    return Math.max(...times.filter(isMajority));
  }

  private suspect(fromUs: Micros, toUs: Micros, describe: (id: NodeId) => Omit<MistimedStep, 'atUs'>): void {
    const id = this.timing.ids[this.node.self] as NodeId;
    this.timing.suspect({ nodes: [id], fromUs, toUs }, () => ({ atUs: toUs, ...describe(id) }));
  }
}
