import type { TraceEvent } from '../../../core/history/trace.js';
import { showTime } from '../../../core/kernel/units.js';
import type { ClusterFacts } from './cluster.js';
import { snapshotEnd } from './configurations.js';
import { describeRange } from './describe-entry.js';
import { recordDurableVote } from './elections.js';
import { extend } from './log.js';
import { ancestorAt, firstDifference } from './log-tree.js';
import type { RaftNode } from './node.js';

/** Moves the node to `term`, and checks TermMonotonic: a node's term must never decrease (§5.1). */
export function enterTerm(cluster: ClusterFacts, node: RaftNode, term: number): void {
  if (term === node.term) return;
  if (term < node.term) {
    cluster.report(
      'TermMonotonic',
      `${node.id} went back from term ${node.term} to term ${term}`,
      [node.id],
      [`${node.id} was in term ${node.term}.`, `${showTime(cluster.nowUs)}: ${node.id} acted in term ${term}.`],
    );
  }
  node.term = term;
  node.votedFor = null;
  node.leading = false;
}

/**
 * Checks a node's start. It must recover what was durable (Figure 2, "persistent state"): a term at least as high, the
 * vote if the term is the same, and the log.
 *
 * The recovered log may differ from the durable one, because the trace may lack a truncation just before the restart.
 * But Raft removes entries only to replace them, so a log that is merely shorter has certainly lost durable entries.
 */
export function initState(
  cluster: ClusterFacts,
  node: RaftNode,
  event: TraceEvent & { readonly name: 'InitState' },
): void {
  // A node that has read a damaged record may lack even the field of its vote.
  const { timeUs, term, votedFor = null, joinedIndex = 0 } = event;
  // Detect a lost disk by a higher `joinedIndex`. A restart with the same disk repeats the previous value.
  if (joinedIndex > node.latestJoinedIndex) {
    node.latestJoinedIndex = joinedIndex;
    node.loseDisk(cluster.tree.root);
    cluster.forgetVotes(node.id);
  }
  node.joinedIndex = joinedIndex;
  const { durable, durableTerm, durableVote, started } = node;
  if (started) cluster.restarts++;
  node.started = true;
  if (term > 0) node.recovered = true;
  node.reset(snapshotEnd(cluster, node.id, { ...event, index: event.snapshotIndex, term: event.snapshotTerm }));
  extend(cluster, node, event.log);
  if (term < durableTerm) {
    cluster.report(
      'TermMonotonic',
      `${node.id} restarted in term ${term}, although term ${durableTerm} was durable`,
      [node.id],
      [`${node.id} had synced term ${durableTerm} to its disk.`, `${showTime(timeUs)}: it restarted in term ${term}.`],
    );
  } else if (term === durableTerm && durableVote !== null && votedFor !== durableVote) {
    const remembered = votedFor === null ? 'no vote' : `a vote for ${votedFor}`;
    cluster.report(
      'VoteSurvivesRestart',
      `${node.id} restarted and forgot that it had voted for ${durableVote} in term ${term}`,
      [node.id, durableVote],
      [
        `${node.id} had synced its vote for ${durableVote} in term ${term} to its disk.`,
        `${showTime(timeUs)}: it restarted in the same term with ${remembered}, so it may vote twice.`,
      ],
    );
  }
  if (node.last.index < durable.index) {
    const { last } = node;
    const remaining = ancestorAt(durable, last.index);
    const prefix = remaining !== undefined && firstDifference(remaining, last) === undefined;
    // Report a loss unless other entries may have replaced the durable ones. That cannot have happened below `floor`,
    // where all nodes had committed and compacted the entries.
    if (prefix || last.index < cluster.tree.floor) {
      cluster.report(
        'LogSurvivesRestart',
        `${node.id} lost the durable ${describeRange(node.last.index + 1, durable.index)} in a restart`,
        [node.id],
        [
          `${node.id} had synced its log up to index ${durable.index} (term ${durable.term}) to its disk.`,
          `${showTime(timeUs)}: it restarted with a log that ends at index ${node.last.index}.`,
        ],
      );
    }
  }
  node.term = term;
  node.votedFor = votedFor;
  node.leading = false;
  node.commitIndex = event.snapshotIndex;
  node.applied = event.snapshotIndex;
  node.appendTerm = 0;
  node.startedUs = timeUs;
  node.heardFromLeaderUs = Number.NEGATIVE_INFINITY;
  node.unanswered.fill(false);
  node.forgetPeers();
  // Whatever the process recovered is durable, because it was read from disk.
  node.becomeDurable(node.last.index);
  node.durableTerm = term;
  node.durableVote = votedFor;
  if (votedFor !== null) recordDurableVote(cluster, node.id, term, votedFor);
}
