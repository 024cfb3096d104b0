import { configurationAt, membersOf } from '../../../../../spec/raft/configurations.js';
import { isVoter } from '../../../../../spec/raft/quorums.js';
import { everyone } from '../../../../../spec/raft/snapshots.js';
import type { NodeId } from '../../../../core/kernel/ids.js';
import { formatDuration, type Micros, showTime } from '../../../../core/kernel/units.js';
import type { RandomTimeoutChecker } from './random-timeouts.js';
import { LONG_AGO, NEVER, type RaftNode, type TimerContext } from './timing.js';

/** What starts an election timeout (Figure 2, "Rules for Servers"). */
type Cause = 'started' | 'heard from its leader' | 'granted its vote' | 'campaigned';

/**
 * Checks the election timer of one node. The timer must expire after one to two election timeouts, and only the events
 * that Figure 2 names may restart it.
 */
export class ElectionTimerChecker {
  /** The deadline by which the node must have campaigned. */
  dueUs: Micros = NEVER;
  /** Number of timeouts that have expired. */
  expiries = 0;
  private startedUs: Micros = LONG_AGO;
  private cause: Cause = 'started';
  /** Whether the node is waiting for the result of its campaign, and so has drawn a new timeout. */
  private isFresh = false;

  constructor(
    private readonly timing: TimerContext,
    private readonly node: RaftNode,
    /** Where to record each timeout, to check its randomness: one collection for this node, and one for all nodes. */
    private readonly samples: readonly RandomTimeoutChecker[],
  ) {}

  restart(cause: Cause, timeUs: Micros): void {
    this.mayRestart(timeUs);
    this.startedUs = timeUs;
    this.cause = cause;
    this.isFresh = cause === 'campaigned';
  }

  /**
   * Extends the deadline, but not the earliest allowed expiry. Called at a step for which Figure 2 does not say whether
   * the timer restarts.
   */
  mayRestart(timeUs: Micros): void {
    this.stop(timeUs);
    this.dueUs = timeUs + 2 * this.timing.electionUs;
  }

  stop(timeUs: Micros): void {
    if (this.isFresh) for (const each of this.samples) each.interrupted(timeUs - this.startedUs);
    this.isFresh = false;
    this.dueUs = NEVER;
  }

  /** Checks NoEarlyElection. Called when the node campaigns on its own initiative. */
  expire(timeUs: Micros): void {
    const { timing, startedUs: fromUs, cause } = this;
    const id = timing.ids[this.node.self] as NodeId;
    const tookUs = timeUs - fromUs;
    this.expiries++;
    if (this.isFresh) for (const each of this.samples) each.expired({ node: id, fromUs, tookUs });
    this.isFresh = false;
    if (tookUs >= timing.electionUs) return;
    timing.suspect({ nodes: [id], fromUs, toUs: timeUs }, () => ({
      rule: 'NoEarlyElection',
      atUs: timeUs,
      title: `${id} campaigned only ${formatDuration(tookUs)} after it had ${cause}`,
      story: [
        `${showTime(fromUs)}: ${id} ${cause}. That restarts its election timeout (Figure 2).`,
        `${showTime(timeUs)}: it campaigned. The shortest election timeout is ${formatDuration(timing.electionUs)}.`,
      ],
    }));
  }

  /**
   * Checks TimelyElection. Called when the node takes a step after {@link dueUs}, which proves that its process was
   * alive until then.
   */
  overdue(timeUs: Micros): void {
    const { timing, dueUs } = this;
    const id = timing.ids[this.node.self] as NodeId;
    const longestUs = 2 * timing.electionUs;
    const fromUs = dueUs - longestUs;
    const did = fromUs === this.startedUs ? this.cause : 'restarted its election timer';
    this.mayRestart(timeUs);
    if (!mustCampaign(this.node)) return;
    timing.suspect({ nodes: [id], fromUs, toUs: dueUs }, () => ({
      rule: 'TimelyElection',
      atUs: dueUs,
      title: `${id} still had not campaigned ${formatDuration(longestUs)} after it had ${did}`,
      story: [
        `${showTime(fromUs)}: ${id} ${did}. After that it heard from no leader and granted no vote.`,
        `${showTime(dueUs)}: its longest election timeout, ${formatDuration(longestUs)}, was over, and it had not campaigned (§5.2).`,
      ],
    }));
  }
}

/**
 * Whether the node must campaign when its timeout expires. A voter must. So must a node whose removal is not committed
 * yet, because the others may need its log (thesis §4.2.2).
 */
function mustCampaign({ self, state }: RaftNode): boolean {
  const { log, joinedIndex = 0, commitIndex, startedWith = everyone(state) } = state;
  if (log.length < joinedIndex) return false;
  if (membersOf(state).includes(self)) return isVoter(state, self);
  return isVoter({ ...state, next: undefined, ...(configurationAt(log, commitIndex) ?? startedWith) }, self);
}
