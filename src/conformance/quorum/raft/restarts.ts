import type { NodeFacts } from '../../../core/contracts/message-log.js';
import type { EventPlace } from '../../raft/partial/findings.js';
import { PARTIAL_RULES } from '../../raft/partial/rules.js';
import { describeEntry, describeHeldEntry, type RaftContext } from './context.js';
import type { WatchedNode } from './watched-node.js';

/** Only a leader's sync is news: a follower's acknowledgements already promise as much. */
export function onSynced(
  { logs }: RaftContext,
  node: WatchedNode,
  { epoch: term, upTo: lastIndex }: NonNullable<NodeFacts['synced']>,
  line: number,
): void {
  const leader = term === undefined ? undefined : logs.sound(term);
  if (leader?.leader !== node.id || leader.process !== node.process || lastIndex === undefined) return;
  const entry = leader.knownUpTo(lastIndex);
  if (entry !== undefined) node.holds({ term: leader.term, entry, line, by: 'had synced' });
}

/**
 * Checks DurableSurvivesRestart on what a process has recovered: it must have the term, the vote and the entries that the
 * node has promised before.
 */
export function checkRecoveredState(
  context: RaftContext,
  node: WatchedNode,
  { epoch: term, votedFor, upTo: lastIndex }: NonNullable<NodeFacts['recovered']>,
  event: EventPlace,
): void {
  const { inherited } = node;
  if (inherited === undefined || (term === undefined && lastIndex === undefined)) return;
  node.inherited = undefined;
  const rule = PARTIAL_RULES.durable;
  context.findings.checked(rule);
  const report = (lost: string, did: string, evidence: string) =>
    context.findings.add(node, event, {
      rule,
      evidence: [evidence, 'Then it restarted.'],
      allowed: `to start with ${lost}, which it had to keep across a restart`,
      did,
    });
  const { promised, holdings } = inherited;
  const vote = term === undefined ? undefined : node.votes.get(term);
  // The vote for itself is only inferred from an election.
  const hasVoted = vote !== undefined && vote.candidate !== node.id && vote.process < node.process;
  const lost = context.logs
    .kept(node, Number.POSITIVE_INFINITY, holdings)
    .find(({ entry }) => lastIndex !== undefined && lastIndex < entry.index);
  if (term !== undefined && term < promised.term) {
    const evidence = `${node.id} voted or acknowledged entries in term ${promised.term} (line ${promised.line}).`;
    report(`term ${promised.term}`, `started in term ${term}`, evidence);
  } else if (hasVoted && votedFor !== undefined && votedFor !== vote.candidate) {
    const evidence = `${node.id} voted for ${vote.candidate} in term ${term} (line ${vote.line}).`;
    report(
      `the vote for ${vote.candidate}`,
      `started in term ${term} without its vote for ${vote.candidate}`,
      evidence,
    );
  } else if (lost !== undefined) {
    const evidence = `${describeHeldEntry(node, lost)} No leader has sent it a conflicting entry since.`;
    report(
      `the log up to ${describeEntry(lost.entry)}`,
      `started with a log that ends at index ${lastIndex}`,
      evidence,
    );
  } else return;
  // Report the loss once, and not again for each step that follows from it.
  node.forgetPromises();
}
