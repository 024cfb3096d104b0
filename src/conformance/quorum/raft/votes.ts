import { enumerated } from '../../../core/kernel/count.js';
import type { NodeId } from '../../../core/kernel/ids.js';
import type { KnownEntry } from '../../raft/partial/known-log.js';
import { PARTIAL_RULES } from '../../raft/partial/rules.js';
import { TRACE_REQUIREMENTS } from '../../raft/partial/trace-requirements.js';
import {
  checkCurrentTerm,
  describeEntry,
  describeHeldEntry,
  entryHeldBy,
  reportFinding,
  type SeenMessage,
} from './context.js';
import type { HeldEntry } from './watched-node.js';

/**
 * Finds an entry that the node must still have in `term`, and that makes its log more up-to-date than a log that ends
 * at `last` (§5.4.1).
 */
function newerThan({ context, node }: SeenMessage, term: number, last: KnownEntry): HeldEntry | undefined {
  const isNewer = ({ entry }: HeldEntry) =>
    entry.term === last.term ? entry.index > last.index : entry.term > last.term;
  return context.logs.kept(node, term).find(isNewer);
}

/**
 * Checks a sent vote request (§5.2): the candidate must not have voted for another node in this term, and the request
 * must describe its own log.
 */
export function checkVoteRequest(seen: SeenMessage): void {
  const { context, node, event, facts: request } = seen;
  const { epoch: term } = request;
  node.shows(term, event.line);
  if (node.candidacies.has(term)) return;
  context.shared.sent(seen, { epoch: term, asked: true });
  const last = entryHeldBy(request);
  node.candidacies.set(term, { last, line: event.line });
  const vote = node.votes.get(term);
  if (vote?.process === node.process && vote.candidate !== node.id) {
    votesAsCandidate(seen, term, vote.candidate, `It voted for ${vote.candidate} (line ${vote.line}).`);
  }
  if (last === undefined) return;
  context.findings.checked(PARTIAL_RULES.requestVote);
  const lost = newerThan(seen, term, last);
  if (lost !== undefined) {
    reportFinding(seen, {
      rule: PARTIAL_RULES.requestVote,
      evidence: [describeHeldEntry(node, lost), 'No leader has sent it a conflicting entry since.'],
      allowed: `to keep its log up to ${describeEntry(lost.entry)}, and to report its last entry in vote requests`,
      did: `had lost entries: it asked for votes in term ${term} with a log that ends at ${describeEntry(last)}, although its log had earlier reached ${describeEntry(lost.entry)}`,
    });
    node.holdings = [];
  }
  if (last.term > 0 && last.term < term)
    node.holds({ term, entry: last, line: event.line, by: 'asked for votes with' });
}

/**
 * Reports a candidate that also voted for another node. This is not yet a violation of VoteOnce: a second leader can
 * result only if the node also counts its own vote, which {@link tellElection} checks.
 */
function votesAsCandidate(seen: SeenMessage, term: number, other: NodeId, evidence: string): void {
  const { context, node, event } = seen;
  // Report nothing if the node may not be a voter. A server whose removal is not committed may campaign without its own
  // vote (thesis §4.2.2).
  if (node.mayBeNoVoter || node.isUnsureIn(term)) return;
  const step = {
    rule: PARTIAL_RULES.handleRequestVote,
    allowed: `not to vote for another node in term ${term}, because a candidate votes for itself`,
    did: `campaigned in term ${term}, and also voted for ${other}`,
  };
  // A node with a disk may ask the others while it stores its own vote, and give up if that fails.
  if (context.settings.durable && context.settings.mayHaveFailedWrite?.(node.id) !== false) {
    context.findings.excuse(node, event, {
      ...step,
      by: 'a failure to store its vote',
      needs: TRACE_REQUIREMENTS.syncs,
    });
  } else reportFinding(seen, { ...step, evidence: [evidence] });
}

export function onVoteRequestDelivered(seen: SeenMessage): void {
  const { context, node, peer, event, message, facts } = seen;
  context.shared.delivered(seen, { epoch: facts.epoch, asked: true });
  node.noteReceipt(message, event.line);
  if (facts.epoch >= (node.asked.get(peer)?.epoch ?? 0)) node.asked.set(peer, facts);
}

/**
 * Checks a sent vote (§5.2, §5.4.1): a node may vote only once per term, for a candidate whose log is at least as
 * up-to-date as its own.
 */
export function checkSentVote(seen: SeenMessage): void {
  const { context, node, peer, event, message } = seen;
  const { epoch: term, promised = false } = seen.facts;
  const receipt = node.receiptOf(message);
  node.shows(term, event.line, { promises: promised });
  if (!promised) return;
  if (context.settings.syncsOf) context.shared.sent(seen, { epoch: term, promised });
  checkCurrentTerm(seen, receipt, `voted for ${peer}`);
  // Find the request that this vote answers. If no number links the two, use the candidate's latest request, but only if
  // it is of this term: the candidate may have campaigned again.
  const request = receipt?.message.facts ?? node.asked.get(peer);
  if (!request?.asked || request.epoch !== term) return;
  if (node.votes.get(term)?.candidate === peer) return;
  const candidacy = node.candidacies.get(term);
  if (votesOnce(seen, term, peer) && candidacy !== undefined) {
    votesAsCandidate(seen, term, peer, `It asked for votes in term ${term} (line ${candidacy.line}).`);
  }
  const last = entryHeldBy(request);
  if (last === undefined) return;
  context.findings.checked(PARTIAL_RULES.handleRequestVote);
  const own = newerThan(seen, term, last);
  if (own === undefined) return;
  reportFinding(seen, {
    rule: PARTIAL_RULES.handleRequestVote,
    evidence: [describeHeldEntry(node, own), 'No leader has sent it a conflicting entry since.'],
    allowed: `to keep these entries, and not to vote for ${peer}, whose log is less up-to-date`,
    did: `voted in term ${term} for ${peer}, whose log ends at ${describeEntry(last)}, although its own log had reached ${describeEntry(own.entry)}`,
  });
}

/** Records a vote and checks VoteOnce. Returns whether the node has voted for no other candidate in the term. */
function votesOnce(seen: SeenMessage, term: number, candidate: NodeId): boolean {
  const { context, node, event } = seen;
  const rule = PARTIAL_RULES.voteOnce;
  const earlier = node.votes.get(term);
  node.votes.set(term, { candidate, process: node.process, line: event.line });
  context.findings.checked(rule);
  if ((node.forgottenVotes.get(term) ?? candidate) !== candidate) context.allow('forgotten-vote');
  if (earlier === undefined || earlier.candidate === candidate) return true;
  const [first, second] = [earlier.candidate, candidate].map((id) => (id === node.id ? 'itself' : id));
  const did = `voted for ${first} and for ${second} in term ${term}`;
  const restarted = earlier.process !== node.process;
  if (restarted && !context.settings.durable) {
    context.findings.excuse(node, event, {
      rule,
      did,
      by: 'a restart without its state',
      needs: TRACE_REQUIREMENTS.syncs,
    });
    return false;
  }
  reportFinding(seen, {
    rule,
    evidence: [
      `${node.id} voted for ${first} in term ${term} (line ${earlier.line}).`,
      ...(restarted ? ['Then it restarted. A vote must be durable before it is sent.'] : []),
    ],
    allowed: `to vote only once in term ${term}`,
    did,
  });
  return false;
}

/** Records a delivered answer to a vote request. A vote is ignored if the candidate has already sent a message of a later term. */
export function onVoteDelivered(seen: SeenMessage): void {
  const { epoch, refused } = seen.facts;
  seen.context.shared.delivered(seen, { epoch, promised: !refused && seen.node.shown.term <= epoch });
}

/**
 * Tells what the judge has found of a new leader's election (§5.2): the votes of a majority must have been delivered to it
 * before its first message as leader.
 */
export function tellElection(seen: SeenMessage, term: number, lacksVotes: boolean): void {
  const { context, node } = seen;
  // Skip the check if no RequestVote was seen: the nodes may hold their elections with messages that Assay does not know.
  if (!context.types.has('RequestVote') || node.isUnsureIn(term)) return;
  const rule = PARTIAL_RULES.becomeLeader;
  const voters = context.shared.judge.promisedTo(node.id, term);
  const needed = context.quorums.election;
  context.findings.checked(rule);
  if (voters.length + 1 === needed) votesOnce(seen, term, node.id);
  if (!lacksVotes) return;
  const came =
    voters.length === 0 ? 'No vote' : `Only the ${voters.length > 1 ? 'votes' : 'vote'} of ${enumerated(voters)}`;
  const campaigned = node.candidacies.has(term) ? [] : [`${node.id} had not asked for votes in term ${term}.`];
  reportFinding(seen, {
    rule,
    evidence: [...campaigned, `${came} in term ${term} had reached ${node.id}.`],
    allowed: `to lead term ${term} only with ${needed} votes from different nodes in that term`,
    did: `led term ${term} with at most ${voters.length + 1} of ${context.nodes.size} votes`,
  });
}
