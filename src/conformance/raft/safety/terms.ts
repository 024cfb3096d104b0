import type { TraceEvent } from '../../../core/history/trace.js';
import { type Micros, showTime } from '../../../core/kernel/units.js';
import type { Cluster } from './cluster.js';
import { snapshotEnd } from './configurations.js';
import { describeRange } from './describe-entry.js';
import { certainVote } from './elections.js';
import { extend } from './log.js';
import { ancestorAt, firstDifference } from './log-tree.js';
import type { RaftNode } from './node.js';

/** TermMonotonic: a node's term never decreases (§5.1). */
export function enterTerm(cluster: Cluster, node: RaftNode, term: number, timeUs: Micros): void {
  if (term === node.term) return;
  if (term < node.term) {
    cluster.report('TermMonotonic', `${node.id} went back from term ${node.term} to term ${term}`, [node.id], timeUs, [
      `${node.id} was in term ${node.term}.`,
      `${showTime(timeUs)}: ${node.id} acted in term ${term}.`,
    ]);
  }
  node.term = term;
  node.votedFor = null;
  node.leading = false;
}

/**
 * A process starts. It must find what was durable (Figure 2, "persistent state"): a term at least as high, the vote if
 * the term is the same, and the log, unless other entries replaced some.
 *
 * The last events before the restart may be missing from the trace, and a truncation may be among them. But Raft removes
 * entries only if others replace them, so a log that is merely shorter has lost durable entries in any case.
 */
export function initState(cluster: Cluster, node: RaftNode, event: TraceEvent & { readonly name: 'InitState' }): void {
  const { timeUs, term, votedFor } = event;
  const { joinedIndex = 0 } = event;
  // Restarts with the same disk repeat the same `joinedIndex`, so only a higher one means a lost disk.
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
  node.reset(snapshotEnd(cluster, node.id, { ...event, index: event.snapshotIndex, term: event.snapshotTerm }, timeUs));
  extend(cluster, node, event.log, timeUs);
  if (term < durableTerm) {
    cluster.report(
      'TermMonotonic',
      `${node.id} restarted in term ${term}, although term ${durableTerm} was durable`,
      [node.id],
      timeUs,
      [`${node.id} had synced term ${durableTerm} to its disk.`, `${showTime(timeUs)}: it restarted in term ${term}.`],
    );
  } else if (term === durableTerm && durableVote !== null && votedFor !== durableVote) {
    const remembered = votedFor === null ? 'no vote' : `a vote for ${votedFor}`;
    cluster.report(
      'VoteSurvivesRestart',
      `${node.id} restarted and forgot that it had voted for ${durableVote} in term ${term}`,
      [node.id, durableVote],
      timeUs,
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
    // Entries that all nodes had committed and compacted cannot have been replaced by others.
    if (prefix || last.index < cluster.tree.floor) {
      cluster.report(
        'LogSurvivesRestart',
        `${node.id} lost the durable ${describeRange(node.last.index + 1, durable.index)} in a restart`,
        [node.id],
        timeUs,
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
  // The process read all this from its disk.
  node.becomeDurable(node.last.index);
  node.durableTerm = term;
  node.durableVote = votedFor;
  if (votedFor !== null) certainVote(cluster, node.id, term, votedFor, timeUs);
}
