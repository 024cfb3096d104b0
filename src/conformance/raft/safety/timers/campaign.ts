import { enumerated } from '../../../../core/kernel/count.js';
import { formatDuration, type Micros, showTime } from '../../../../core/kernel/units.js';
import type { RaftMessageView } from '../../message.js';
import type { RaftNode } from '../node.js';
import { NEVER, type TimerContext } from './timing.js';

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
    this.granted = new Set([node.nodeIndex]);
  }

  asks(nodeIndex: number, request: RaftMessageView, timeUs: Micros): void {
    if (!this.isOwn(request)) return;
    if (this.asked.size === 0) this.dueUs = timeUs + this.timing.heartbeatUs;
    this.asked.add(nodeIndex);
  }

  hears(nodeIndex: number, response: RaftMessageView, timeUs: Micros): void {
    if (!this.isOwn(response) || response.granted !== true || this.hasWon) return;
    this.granted.add(nodeIndex);
    this.hasWon = this.node.voters.lacking((each) => this.granted.has(each)) <= 0;
    if (this.hasWon) this.dueUs = timeUs + this.timing.heartbeatUs;
  }

  /** Checks VotesCounted and VotersAsked. Called when the node takes a step after {@link dueUs}. */
  overdue(): void {
    const { timing, node, term, dueUs } = this;
    const { id, voters } = node;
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
          ...voters.explain(id),
          `${later}, it had not become ${next} (§5.2).`,
        ],
      }));
      return;
    }
    const left = timing.ids.filter(
      (each, nodeIndex) => each !== id && voters.includes(each) && !this.asked.has(nodeIndex),
    );
    if (left.length === 0) return;
    timing.suspect(span, () => ({
      rule: 'VotersAsked',
      atUs: dueUs,
      title: `${id} asked for ${votes}, but left out ${enumerated(left)}`,
      story: [
        `${showTime(span.fromUs)}: ${id} began to ask for ${votes}.`,
        ...voters.explain(id),
        `${later}, it had not asked ${enumerated(left)}. A candidate asks all voters (Figure 2).`,
      ],
    }));
  }

  private isOwn({ term, preVote }: RaftMessageView): boolean {
    return term === this.term && (preVote === true) === this.isPreVote;
  }
}
