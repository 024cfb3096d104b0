import type { TraceEvent } from '../../../core/history/trace.js';
import { showTime } from '../../../core/kernel/units.js';
import { isUpToDate, type RaftMessageView } from '../message.js';
import type { ClusterFacts } from './cluster.js';
import { describeLinkedEntry } from './describe-entry.js';
import type { RaftNode, RequiredReaction } from './node.js';

/** Handles a received request for a vote or a pre-vote, and records how the node must react to it. */
export function receiveVoteRequest(
  cluster: ClusterFacts,
  node: RaftNode,
  candidate: RaftNode,
  message: RaftMessageView,
  term: number,
): void {
  if (message.preVote === true) {
    if (node.unanswered[candidate.nodeIndex] === true) {
      cluster.report(
        'PreVoteAnswered',
        `${node.id} did not answer a pre-vote request from ${candidate.id}`,
        [node.id, candidate.id],
        [
          `${node.id} had received a pre-vote request from ${candidate.id} and not answered it.`,
          `${showTime(cluster.nowUs)}: ${candidate.id} asked again, for term ${term}; ${node.id} was in term ${node.term}. Only an answer tells a node that its term or log is behind (thesis §9.6).`,
        ],
      );
    }
    node.unanswered[candidate.nodeIndex] = true;
    return;
  }
  const { lastLogIndex, lastLogTerm } = message;
  if (term < node.term || typeof lastLogIndex !== 'number' || typeof lastLogTerm !== 'number') return;
  const { last } = node;
  const hasJoined = last.index >= node.joinedIndex;
  // Whether the candidate campaigns because of a leadership transfer. A node must not ignore such a candidate.
  const isTold = message.transfer === true;
  const sticky =
    !isTold &&
    cluster.ignoresCandidatesUs !== undefined &&
    (node.leading || cluster.nowUs - node.heardFromLeaderUs < cluster.ignoresCandidatesUs) &&
    term > node.term;
  const mayIgnore = !isTold && term === node.term && mayHearFromLeader(cluster, node);
  if (sticky) node.duty = { kind: 'ignore', term, from: candidate.id, timeUs: cluster.nowUs };
  else if (!mayIgnore && hasJoined && isUpToDate(lastLogTerm, lastLogIndex, last.term, last.index))
    node.duty = { kind: 'vote', term, from: candidate.id, timeUs: cluster.nowUs };
}

/**
 * Whether the node may ignore a candidate of its own term because it has heard from a leader. That leader may be of an
 * earlier term, if a response has advanced the node's term since. No time limit applies, because the node's clock may
 * be slow. A restarted node may have heard from a leader before the restart.
 */
function mayHearFromLeader({ mayIgnoreCandidates }: ClusterFacts, { heardFromLeaderUs, recovered }: RaftNode): boolean {
  return mayIgnoreCandidates && (recovered || heardFromLeaderUs !== Number.NEGATIVE_INFINITY);
}

/** Records that the node has answered the pre-vote request of the peer with this index. */
export function answerPreVote({ members }: ClusterFacts, node: RaftNode, nodeIndex: number): void {
  if (members[nodeIndex] !== undefined) node.unanswered[nodeIndex] = false;
}

/** Checks the node's next step after a message that demands a reaction. */
export function checkDuty(cluster: ClusterFacts, node: RaftNode, duty: RequiredReaction, event: TraceEvent): void {
  // A sync does not count as the reaction: a node may store the term before it votes.
  if (event.name === 'Durable') return;
  const acts = event.name === 'UpdateTerm' || event.name === 'BecomeFollower' || event.name === 'Append';
  const enters = acts && event.term >= duty.term;
  // Keep waiting for the vote: the node enters the term first, and votes in a later step.
  if (duty.kind === 'vote' && enters && event.name !== 'Append') return;
  node.duty = null;
  // A restart cancels the duty: the process was killed before it could react.
  if (event.name === 'InitState') return;
  const { term, from, timeUs } = duty;
  switch (duty.kind) {
    case 'enter-term':
      if (enters) return;
      cluster.report(
        'HigherTermEntered',
        `${node.id} stayed in term ${node.term} after a message of term ${term} from ${from}`,
        [node.id, from],
        [
          `${node.id} was in term ${node.term}.`,
          `${showTime(timeUs)}: it received a message of term ${term} from ${from} and stayed in its term. It must enter the later term as a follower (§5.1).`,
        ],
        timeUs,
      );
      break;
    case 'ignore':
      if (!enters) return;
      cluster.report(
        'LeaderStickiness',
        `${node.id} entered term ${term} for the candidate ${from}, though it had just ${hasRestarted(node) ? 'restarted' : 'heard from a leader'}`,
        [node.id, from],
        [
          whySticky(node),
          `${showTime(timeUs)}: it received a request for its vote in term ${term} from ${from} and entered that term. A node that has heard from a leader within the election timeout must ignore such a request (thesis §4.2.3); leases depend on it.`,
        ],
        timeUs,
      );
      break;
    case 'vote': {
      const voted = event.name === 'Vote' && event.candidate === from;
      // No violation if the node is in another term by now, or has voted for another candidate.
      if (voted || node.term !== term || node.votedFor !== null) return;
      cluster.report(
        'VoteRefused',
        `${node.id} refused its vote in term ${term} to ${from} without a reason`,
        [node.id, from],
        [
          `${node.id} had not voted in term ${term}; its log ended at ${describeLinkedEntry(node.last)}.`,
          `${showTime(timeUs)}: ${from} asked for its vote with a log that is at least as up-to-date, but ${node.id} did not grant the vote (§5.4.1). If nodes refuse such votes, the cluster may never elect a leader.`,
        ],
        timeUs,
      );
      break;
    }
  }
}

function hasRestarted({ leading, heardFromLeaderUs, startedUs }: RaftNode): boolean {
  return !leading && heardFromLeaderUs === startedUs;
}

function whySticky(node: RaftNode): string {
  const { id, term, leading, heardFromLeaderUs } = node;
  if (leading) return `${id} was the leader of term ${term}.`;
  const what = hasRestarted(node)
    ? 'restarted. Just before, it may have renewed the lease of a leader'
    : `heard from the leader of term ${term}`;
  return `${showTime(heardFromLeaderUs)}: ${id} ${what}.`;
}
