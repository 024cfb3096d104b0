import type { NodeId } from '../../../core/kernel/ids.js';
import { showTime } from '../../../core/kernel/units.js';
import type { ClusterFacts } from './cluster.js';
import { describeLinkedEntry } from './describe-entry.js';
import { recordDurableVote } from './elections.js';
import { firstDifference } from './log-tree.js';
import type { RaftNode } from './node.js';

// Records a completed sync. A node may grant a vote or acknowledge entries only after the sync that covers them (Figure
// 2: "updated on stable storage before responding to RPCs").

export function onDurable(
  cluster: ClusterFacts,
  node: RaftNode,
  term: number,
  votedFor: NodeId | null,
  lastIndex: number,
): void {
  node.durableTerm = term;
  node.durableVote = votedFor;
  node.becomeDurable(lastIndex);
  if (votedFor !== null) recordDurableVote(cluster, node.id, term, votedFor);
}

export interface Acknowledgement {
  readonly to: NodeId;
  readonly term: number;
  readonly index: number;
}

/**
 * Checks AckImpliesDurable: a node may acknowledge only durable entries.
 *
 * An acknowledgement can wait for the disk and be sent after the log has changed, so two cases are exempt. One is an
 * acknowledgement of an earlier term: the entries were there when that term ended. The other is one of entries that a
 * snapshot has replaced: they stayed on disk until the snapshot was written.
 */
export function checkAckIsDurable(cluster: ClusterFacts, node: RaftNode, ack: Acknowledgement): void {
  const { to, term, index } = ack;
  if (term !== node.term) return;
  if (index >= node.baseIndex && node.durableIndex < index) {
    cluster.report(
      'AckImpliesDurable',
      `${node.id} acknowledged entries up to ${index}, but its log was durable only up to ${node.durableIndex}`,
      [node.id, to],
      [
        `${node.id} had synced its log up to index ${node.durableIndex}.`,
        `${showTime(cluster.nowUs)}: it acknowledged everything up to index ${index} to ${to}.`,
      ],
    );
  }
  matchesLeader(cluster, node, ack);
  node.ackedIndex = node.ackedTerm === term ? Math.max(node.ackedIndex, index) : index;
  node.ackedTerm = term;
}

/**
 * Checks AckMatchesLeader: up to the acknowledged index, the follower's log must equal the leader's. The logs are
 * compared only while that leader still leads the message's term. Its log only grows during that time, so the result
 * does not depend on when its trace is read.
 */
function matchesLeader(cluster: ClusterFacts, node: RaftNode, { to, term, index }: Acknowledgement): void {
  const leader = cluster.nodes.get(to);
  if (!leader?.leading || leader.term !== term) return;
  const own = node.cellAt(index);
  const expected = leader.cellAt(index);
  if (own === undefined || expected === undefined || own === expected) return;
  const difference = firstDifference(own, expected);
  if (difference === undefined) return;
  cluster.report(
    'AckMatchesLeader',
    `${node.id} acknowledged entries up to index ${index} to ${to}, but their logs differ, starting at index ${difference}`,
    [node.id, to],
    [
      `${to}, leader of term ${leader.term}, has ${describeLinkedEntry(expected)}.`,
      `${showTime(cluster.nowUs)}: ${node.id} reported that their logs are equal up to index ${index}, but it has ${describeLinkedEntry(own)}.`,
    ],
  );
}

/** Checks VoteImpliesDurable: a node may grant a vote only once the term and the vote are on disk. */
export function checkVoteIsDurable(cluster: ClusterFacts, node: RaftNode, to: NodeId, term: number): void {
  const { durableTerm, durableVote } = node;
  if (durableTerm > term || (durableTerm === term && durableVote === to)) return;
  const vote = durableVote === null ? 'no vote' : `a vote for ${durableVote}`;
  cluster.report(
    'VoteImpliesDurable',
    `${node.id} granted its vote in term ${term} to ${to} before the vote was durable`,
    [node.id, to],
    [
      durableTerm === 0 ? `${node.id} had synced no term.` : `${node.id} had synced term ${durableTerm} with ${vote}.`,
      `${showTime(cluster.nowUs)}: it granted its vote in term ${term} to ${to}. After a crash it could vote again in that term.`,
    ],
  );
}
