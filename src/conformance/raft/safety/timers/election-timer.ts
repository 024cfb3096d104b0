import { formatDuration, type Micros, showTime } from '../../../../core/kernel/units.js';
import type { RaftNode } from '../node.js';
import type { RandomTimeouts } from './random-timeouts.js';
import { LONG_AGO, NEVER, type Timing } from './timing.js';

/** What starts an election timeout (Figure 2, "Rules for Servers"). */
type Cause = 'started' | 'heard from its leader' | 'granted its vote' | 'campaigned';

/** The election timer of one node: it expires after one to two election timeouts, and only what Figure 2 names restarts it. */
export class ElectionTimer {
  /** By then the node must have campaigned. */
  dueUs: Micros = NEVER;
  /** Number of timeouts that have expired. */
  expiries = 0;
  private startedUs: Micros = LONG_AGO;
  private cause: Cause = 'started';
  /** Whether the node waits for the result of its campaign, so that its timeout is a new one. */
  private isFresh = false;

  constructor(
    private readonly timing: Timing,
    private readonly node: RaftNode,
    /** Those of this node, and those of all. */
    private readonly samples: readonly RandomTimeouts[],
  ) {}

  restart(cause: Cause, timeUs: Micros): void {
    this.mayRestart(timeUs);
    this.startedUs = timeUs;
    this.cause = cause;
    this.isFresh = cause === 'campaigned';
  }

  /** Figure 2 leaves open whether the timer restarts here. */
  mayRestart(timeUs: Micros): void {
    this.stop(timeUs);
    this.dueUs = timeUs + 2 * this.timing.electionUs;
  }

  stop(timeUs: Micros): void {
    if (this.isFresh) for (const each of this.samples) each.interrupted(timeUs - this.startedUs);
    this.isFresh = false;
    this.dueUs = NEVER;
  }

  /** NoEarlyElection. The node campaigns by itself. */
  expire(timeUs: Micros): void {
    const { timing, startedUs: fromUs, cause } = this;
    const { id } = this.node;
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
        `${showTime(fromUs)}: ${id} ${cause}. That starts its election timeout anew (Figure 2).`,
        `${showTime(timeUs)}: it campaigned. The shortest election timeout is ${formatDuration(timing.electionUs)}.`,
      ],
    }));
  }

  /** TimelyElection. The node takes a step after {@link dueUs}, so its process has lived until then. */
  overdue(timeUs: Micros): void {
    const { timing, dueUs } = this;
    const { id } = this.node;
    const longestUs = 2 * timing.electionUs;
    const fromUs = dueUs - longestUs;
    const did = fromUs === this.startedUs ? this.cause : 'restarted its election timer';
    this.mayRestart(timeUs);
    if (!mustCampaign(this.node)) return;
    timing.suspect({ nodes: [id], fromUs, toUs: dueUs }, () => ({
      rule: 'TimelyElection',
      atUs: dueUs,
      title: `${id} had not campaigned ${formatDuration(longestUs)} after it had ${did}`,
      story: [
        `${showTime(fromUs)}: ${id} ${did}. After that it heard from no leader and granted no vote.`,
        `${showTime(dueUs)}: its longest election timeout, ${formatDuration(longestUs)}, was over, and it had not campaigned (§5.2).`,
      ],
    }));
  }
}

/** A voter must, and so must one whose removal is not committed: the others may need its log (thesis §4.2.2). */
function mustCampaign(node: RaftNode): boolean {
  const { id, voters, last, joinedIndex, commitIndex } = node;
  if (last.index < joinedIndex) return false;
  return voters.includes(id) || (!voters.isMember(id) && node.cellAt(commitIndex)?.voters.includes(id) === true);
}
