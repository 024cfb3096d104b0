import type { RaftMessage } from '../../../../../spec/raft/messages.js';
import { isQuorumOf, isVoter } from '../../../../../spec/raft/quorums.js';
import { enumerated } from '../../../../core/kernel/count.js';
import type { NodeId } from '../../../../core/kernel/ids.js';
import { formatDuration, type Micros, showTime } from '../../../../core/kernel/units.js';
import { NEVER, type RaftNode, type TimerContext } from './timing.js';

/**
 * Checks one round of votes or pre-votes: the candidate must promptly ask all voters, and promptly act on a majority. A
 * wasted round costs the cluster another election timeout.
 */
export class CandidateTimers {
  /** The deadline by which the candidate must have asked all voters, or have acted on its majority. */
  dueUs: Micros = NEVER;
  private readonly asked = new Set<number>();
  private readonly granted: Set<number>;
  private hasWon = false;

  /** @param term the term in the candidate's requests */
  constructor(
    private readonly timing: TimerContext,
    private readonly node: RaftNode,
    private readonly term: number,
    readonly isPreVote: boolean,
  ) {
    this.granted = new Set([node.self]);
  }

  asks(request: RaftMessage, timeUs: Micros): void {
    if (!this.isOwn(request)) return;
    if (this.asked.size === 0) this.dueUs = timeUs + this.timing.heartbeatUs;
    this.asked.add(request.to);
  }

  hearsGrant(response: RaftMessage, timeUs: Micros): void {
    if (!this.isOwn(response) || this.hasWon) return;
    this.granted.add(response.from);
    this.hasWon = isQuorumOf(this.node.state, (each) => this.granted.has(each));
    if (this.hasWon) this.dueUs = timeUs + this.timing.heartbeatUs;
  }

  /** Checks VotesCounted and VotersAsked. Called when the node takes a step after {@link dueUs}. */
  overdue(): void {
    const { timing, node, term, dueUs } = this;
    const id = timing.ids[node.self] as NodeId;
    const span = { nodes: [id], fromUs: dueUs - timing.heartbeatUs, toUs: dueUs };
    const votes = `${this.isPreVote ? 'pre-votes' : 'votes'} for term ${term}`;
    const later = `${showTime(dueUs)}: ${formatDuration(timing.heartbeatUs)} later`;
    this.dueUs = NEVER;
    if (this.hasWon) {
      const next = this.isPreVote ? 'a candidate' : 'leader';
      const granting = enumerated(timing.ids.filter((_, nodeIndex) => this.granted.has(nodeIndex)));
      timing.suspect(span, () => ({
        rule: 'VotesCounted',
        atUs: dueUs,
        title: `${id} did not become ${next}, although it had a majority of the ${votes}`,
        story: [
          `${showTime(span.fromUs)}: ${id} had the ${votes} of ${granting}, which are a majority.`,
          ...timing.explainVoters(node),
          `${later}, it had not become ${next} (§5.2).`,
        ],
      }));
      return;
    }
    const left = timing.ids.filter(
      (each, nodeIndex) => each !== id && isVoter(node.state, nodeIndex) && !this.asked.has(nodeIndex),
    );
    if (left.length === 0) return;
    timing.suspect(span, () => ({
      rule: 'VotersAsked',
      atUs: dueUs,
      title: `${id} asked for ${votes}, but left out ${enumerated(left)}`,
      story: [
        `${showTime(span.fromUs)}: ${id} began to ask for ${votes}.`,
        ...timing.explainVoters(node),
        `${later}, it had not asked ${enumerated(left)}. A candidate asks all voters (Figure 2).`,
      ],
    }));
  }

  private isOwn({ term, type }: RaftMessage): boolean {
    return term === this.term && type.startsWith('PreVote') === this.isPreVote;
  }
}
