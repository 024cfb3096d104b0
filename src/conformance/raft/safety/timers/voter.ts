import { UP_TO_DATE } from '../../../../../spec/raft/guards.js';
import type { RequestVoteRequest } from '../../../../../spec/raft/messages.js';
import type { PreVoteRequest } from '../../../../../spec/raft/pre-vote.js';
import type { NodeId } from '../../../../core/kernel/ids.js';
import { formatDuration, type Micros, showTime } from '../../../../core/kernel/units.js';
import { LONG_AGO, NEVER, type RaftNode, type TimerContext } from './timing.js';

interface Request {
  readonly from: NodeId;
  readonly what: 'vote' | 'pre-vote';
  readonly term: number;
  readonly timeUs: Micros;
  /** When the node had last heard from a leader, or last had reason to assume that it had. */
  readonly sinceUs: Micros;
}

/**
 * Checks how long one node ignores candidates after hearing from a leader. It must do so for the shortest election
 * timeout (thesis §4.2.3).
 */
export class VoterTimer {
  /** The time at which the node had to grant {@link owed}. Any step after this time shows that it failed to. */
  dueUs: Micros = NEVER;
  private heardUs: Micros = LONG_AGO;
  private mayHaveHeardUs: Micros = LONG_AGO;
  private owed: Request | undefined;
  private forbidden: Request | undefined;

  constructor(
    private readonly timing: TimerContext,
    private readonly node: RaftNode,
  ) {}

  heardFromLeader(timeUs: Micros): void {
    this.heardUs = timeUs;
    this.mayHaveHeardUs = timeUs;
  }

  /**
   * Called when the node has restarted or has just stopped leading, so that it may act as if it had heard from a
   * leader.
   */
  mayHaveHeard(timeUs: Micros): void {
    this.heardUs = LONG_AGO;
    this.mayHaveHeardUs = timeUs;
  }

  isAsked(request: RequestVoteRequest | PreVoteRequest, timeUs: Micros): void {
    const { timing } = this;
    const { state, self } = this.node;
    const { currentTerm, votedFor, log, joinedIndex = 0 } = state;
    const { term } = request;
    const from = timing.ids[request.from] as NodeId;
    const what = request.type === 'PreVoteRequest' ? 'pre-vote' : 'vote';
    const isLeader = state.state === 'Leader';
    const isLed = timing.sticksToLeader && (isLeader || timeUs - this.heardUs < timing.electionUs);
    const heardUs = isLeader ? timeUs : this.heardUs;
    this.forbidden = isLed && what === 'pre-vote' ? { from, what, term, timeUs, sinceUs: heardUs } : undefined;
    if (isLeader || timeUs - this.mayHaveHeardUs < timing.electionUs) return;
    const isFree = term > currentTerm || (what === 'vote' && term === currentTerm && votedFor === null);
    if (!isFree || log.length < joinedIndex || !UP_TO_DATE.holds(state, request, self)) return;
    this.owed = { from, what, term, timeUs, sinceUs: this.mayHaveHeardUs };
    this.dueUs = timeUs;
  }

  /** Forgets the answer that the node owes, because it has voted, granted a pre-vote or stopped. */
  settle(): void {
    this.owed = undefined;
    this.dueUs = NEVER;
  }

  /**
   * Called when the node grants a pre-vote. Checks LeaderStickiness: it must not have heard from a leader within the
   * election timeout (thesis §9.6).
   */
  grantsPreVote(to: NodeId, timeUs: Micros): void {
    const { forbidden, timing } = this;
    const id = timing.ids[this.node.self] as NodeId;
    const leading = this.node.state.state === 'Leader';
    this.settle();
    if (forbidden?.from !== to || forbidden.timeUs !== timeUs) return;
    const { sinceUs: fromUs, term } = forbidden;
    const although = leading ? 'was the leader' : `had heard from its leader ${formatDuration(timeUs - fromUs)} before`;
    timing.suspect({ nodes: [id], fromUs, toUs: timeUs }, () => ({
      rule: 'LeaderStickiness',
      atUs: timeUs,
      title: `${id} granted ${to} a pre-vote, although it ${although}`,
      story: [
        `${showTime(timeUs)}: ${to} asked ${id} for a pre-vote for term ${term}, and got it. ${id} ${although}.`,
        `Within ${formatDuration(timing.electionUs)} of hearing from a leader, a node must refuse. Otherwise a node that has lost contact with a working leader could depose that leader (thesis §9.6).`,
      ],
    }));
  }

  /** Checks StickinessEnds. Called when the node takes a step after {@link dueUs}. */
  overdue(): void {
    const { owed, timing } = this;
    const id = timing.ids[this.node.self] as NodeId;
    this.settle();
    if (owed === undefined) return;
    const { from, what, term, timeUs, sinceUs: fromUs } = owed;
    timing.suspect({ nodes: [id], fromUs, toUs: timeUs }, () => ({
      rule: 'StickinessEnds',
      atUs: timeUs,
      title: `${id} refused ${from} its ${what}, although it had heard from no leader for ${formatDuration(timeUs - fromUs)}`,
      story: [
        `From ${showTime(fromUs)} on, ${id} heard from no leader.`,
        `${showTime(timeUs)}: ${from} asked for its ${what} for term ${term}, with a log that is at least as up-to-date, but ${id} did not grant the ${what}. A node may ignore candidates only for ${formatDuration(timing.electionUs)} (thesis §4.2.3).`,
      ],
    }));
  }
}
