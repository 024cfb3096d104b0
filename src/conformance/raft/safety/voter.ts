import { UP_TO_DATE } from '../../../../spec/raft/guards.js';
import type { RaftMessage, RequestVoteRequest } from '../../../../spec/raft/messages.js';
import type { TraceEvent } from '../../../core/history/trace.js';
import { type Micros, showTime } from '../../../core/kernel/units.js';
import { isFromLeader } from '../sends.js';
import type { RaftFindings } from './rules.js';
import { LONG_AGO, type RaftNode } from './timers/timing.js';

export interface Stickiness {
  /** Whether nodes that hear from a leader may ignore candidates. */
  readonly mayIgnore: boolean;
  /** How long they must do so, whatever the rate of their clocks. Undefined if that is unknown. */
  readonly mustIgnoreUs: Micros | undefined;
  /** Whether they must also do so after a restart. */
  readonly outlastsRestarts: boolean;
}

/**
 * The specification has no time, so it lets a node ignore any candidate, or none. These rules say when one process must
 * ignore a candidate, and when it must not.
 */
export class Voter {
  /** When the node last heard from a leader, or may have done so before its restart. */
  private heardUs: Micros = LONG_AGO;
  private readonly startedUs: Micros;
  private readonly isRecovered: boolean;
  private readonly unanswered = new Set<number>();
  /** The request whose fate the node's next step shows. */
  private asked: { readonly request: RequestVoteRequest; readonly timeUs: Micros; readonly why?: string } | undefined;

  constructor(
    private readonly safety: RaftFindings,
    private readonly node: RaftNode,
    private readonly stickiness: Stickiness,
  ) {
    this.startedUs = safety.nowUs;
    this.isRecovered = node.state.currentTerm > 0;
    // A restarted node cannot know when it last renewed a leader's lease, so assume that it just did.
    if (stickiness.outlastsRestarts && this.isRecovered) this.heardUs = safety.nowUs;
  }

  beforeEvent(): void {
    const { name, message, event } = this.node.current;
    // A node may store the term before it votes.
    if (this.asked !== undefined && name !== 'Durable') this.reacts(event);
    if (message === undefined) return;
    if (name === 'Receive') this.receives(message);
    else if (message.type === 'PreVoteResponse') this.unanswered.delete(message.to);
  }

  private receives(message: RaftMessage): void {
    const { safety, node, stickiness } = this;
    const { state, self } = node;
    const { term, from } = message;
    const timeUs = safety.nowUs;
    if (message.type === 'PreVoteRequest') this.isAskedForPreVote(message);
    if (term < state.currentTerm) return;
    const isLeader = state.state === 'Leader';
    if (isFromLeader(message) && (term > state.currentTerm || !isLeader)) this.heardUs = timeUs;
    if (message.type !== 'RequestVoteRequest') return;
    const { mustIgnoreUs, mayIgnore } = stickiness;
    const isLed = mustIgnoreUs !== undefined && (isLeader || timeUs - this.heardUs < mustIgnoreUs);
    // A leader that it heard may be of an earlier term. No time limit applies, because the node's clock may be slow.
    const mayBeLed = mayIgnore && term === state.currentTerm && (this.isRecovered || this.heardUs !== LONG_AGO);
    if (!message.transfer && isLed && term > state.currentTerm) {
      const did =
        this.heardUs === this.startedUs
          ? 'restarted. Just before, it may have renewed the lease of a leader'
          : `heard from the leader of term ${state.currentTerm}`;
      const why = isLeader
        ? `${safety.ids[self]} was the leader of term ${state.currentTerm}.`
        : safety.told({ self, timeUs: this.heardUs }, did);
      this.asked = { request: message, timeUs, why };
    } else if (message.transfer || !mayBeLed) {
      const hasJoined = state.log.length >= (state.joinedIndex ?? 0);
      if (hasJoined && UP_TO_DATE.holds(state, message, from)) this.asked = { request: message, timeUs };
    }
  }

  private isAskedForPreVote({ from, term }: RaftMessage): void {
    const { safety, node, unanswered } = this;
    if (unanswered.size < unanswered.add(from).size) return;
    const [id, asker] = [safety.ids[node.self], safety.ids[from]];
    safety.report({
      rule: 'PreVoteAnswered',
      title: `${id} did not answer a pre-vote request from ${asker}`,
      nodes: [node.self, from],
      story: [
        `${id} had received a pre-vote request from ${asker} and not answered it.`,
        `${showTime(safety.nowUs)}: ${asker} asked again, for term ${term}; ${id} was in term ${node.state.currentTerm}. Only an answer tells a node that its term or log is behind (thesis §9.6).`,
      ],
    });
  }

  /** Checks LeaderStickiness and VoteRefused. */
  private reacts(event: TraceEvent): void {
    const { safety, node } = this;
    const { request, timeUs, why } = this.asked as NonNullable<Voter['asked']>;
    const { term, from } = request;
    const [id, candidate, nodes] = [safety.ids[node.self], safety.ids[from], [node.self, from]];
    const enters = (event.name === 'UpdateTerm' || event.name === 'BecomeFollower') && event.term >= term;
    // The node enters the term first, and votes in a later step.
    if (enters && why === undefined) return;
    this.asked = undefined;
    if (why !== undefined) {
      if (!enters) return;
      const reason = this.heardUs === this.startedUs ? 'restarted' : 'heard from a leader';
      const title = `${id} entered term ${term} for the candidate ${candidate}, though it had just ${reason}`;
      const entered = `${showTime(timeUs)}: it received a request for its vote in term ${term} from ${candidate} and entered that term. A node that has heard from a leader within the election timeout must ignore such a request (thesis §4.2.3); leases depend on it.`;
      safety.report({ rule: 'LeaderStickiness', title, nodes, timeUs, story: [why, entered] });
      return;
    }
    if (event.name === 'InitState' || (event.name === 'Vote' && event.candidate === candidate)) return;
    if (node.shown('currentTerm') !== term || node.shown('votedFor') !== null) return;
    safety.report({
      rule: 'VoteRefused',
      title: `${id} refused its vote in term ${term} to ${candidate} without a reason`,
      nodes,
      timeUs,
      story: [
        `${id} had not voted in term ${term}; its log ended at index ${node.state.log.length}.`,
        `${showTime(timeUs)}: ${candidate} asked for its vote with a log that is at least as up-to-date, but ${id} did not grant the vote (§5.4.1). If nodes refuse such votes, the cluster may never elect a leader.`,
      ],
    });
  }
}
