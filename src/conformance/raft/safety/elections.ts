import { count } from '../../../core/kernel/count.js';
import type { NodeId } from '../../../core/kernel/ids.js';
import { showTime } from '../../../core/kernel/units.js';
import { isUpToDate, type RaftMessageView } from '../message.js';
import type { ClusterFacts } from './cluster.js';
import { describeLinkedEntry } from './describe-entry.js';
import type { RaftNode } from './node.js';

/**
 * Records a vote and checks VoteOnce: a node may vote at most once in a term (§5.2). A vote that is not durable yet
 * counts too, until the node restarts.
 */
export function recordVote(cluster: ClusterFacts, node: RaftNode, term: number, candidate: NodeId): void {
  if (node.votedFor !== null && node.votedFor !== candidate) {
    cluster.report(
      'VoteOnce',
      `${node.id} voted for ${node.votedFor} and for ${candidate} in term ${term}`,
      [node.id, node.votedFor, candidate],
      [
        `${node.id} had voted for ${node.votedFor} in term ${term}.`,
        `${showTime(cluster.nowUs)}: ${node.id} voted for ${candidate} in the same term.`,
      ],
    );
  }
  node.votedFor = candidate;
  const election = cluster.election(term);
  if (candidate !== node.id) election.voters.set(node.id, { log: node.last, candidate, timeUs: cluster.nowUs });
  upToDate(cluster, term, node.id);
}

export function recordCandidacy(cluster: ClusterFacts, node: RaftNode, term: number): void {
  const election = cluster.election(term);
  election.candidates.set(node.id, { log: node.last, timeUs: cluster.nowUs });
  for (const [voter, vote] of election.voters) if (vote.candidate === node.id) upToDate(cluster, term, voter);
}

/**
 * Checks VoteImpliesUpToDate: a node may vote only for a candidate whose log is at least as up-to-date as its own
 * (§5.4.1). Does nothing until both the vote and the candidacy have been read.
 */
function upToDate(cluster: ClusterFacts, term: number, voter: NodeId): void {
  const election = cluster.election(term);
  const vote = election.voters.get(voter);
  const candidate = vote && election.candidates.get(vote.candidate);
  if (!vote || !candidate) return;
  const own = vote.log;
  const { log } = candidate;
  if (isUpToDate(log.term, log.index, own.term, own.index)) return;
  cluster.report(
    'VoteImpliesUpToDate',
    `${voter} voted in term ${term} for ${vote.candidate}, whose log was less up-to-date than its own`,
    [voter, vote.candidate],
    [
      `${showTime(candidate.timeUs)}: ${vote.candidate} campaigned in term ${term} with a log that ends at ${describeLinkedEntry(log)}.`,
      `${showTime(vote.timeUs)}: ${voter} voted for ${vote.candidate}, though its own log ended at ${describeLinkedEntry(own)}.`,
    ],
    vote.timeUs,
  );
}

/**
 * Records a vote that no crash can undo, because it is on disk or the winner counted it. Checks VoteOnce among such
 * votes.
 */
export function recordDurableVote(cluster: ClusterFacts, voter: NodeId, term: number, candidate: NodeId): void {
  // Skip a voter that has ever lost its disk. Traces may be read in any order, so this vote may be one that was lost
  // with the disk.
  if ((cluster.nodes.get(voter)?.latestJoinedIndex ?? 0) > 0) return;
  const { certain } = cluster.election(term);
  const known = certain.get(voter);
  if (known === undefined) certain.set(voter, { candidate, timeUs: cluster.nowUs });
  else if (known.candidate !== candidate) {
    cluster.report(
      'VoteOnce',
      `${voter} voted for ${known.candidate} and for ${candidate} in term ${term}`,
      [voter, known.candidate, candidate],
      [
        `${showTime(known.timeUs)}: the vote of ${voter} for ${known.candidate} in term ${term} was on disk, or ${known.candidate} counted it.`,
        `${showTime(cluster.nowUs)}: its vote for ${candidate} in the same term was on disk, or ${candidate} counted it.`,
      ],
    );
  }
}

/**
 * Checks a new leader. Its term must have no other leader (ElectionSafety, §5.2), and a majority must have granted it
 * their votes (ElectionQuorum).
 */
export function becomeLeader(cluster: ClusterFacts, node: RaftNode, term: number, voters: readonly NodeId[]): void {
  const other = cluster.leaders.rivalOf(term, { node: node.id, timeUs: cluster.nowUs, log: node.last });
  if (other) {
    cluster.report(
      'ElectionSafety',
      `${other.node} and ${node.id} were both leaders of term ${term}`,
      [other.node, node.id],
      [
        `${showTime(other.timeUs)}: ${other.node} became leader of term ${term}.`,
        `${showTime(cluster.nowUs)}: ${node.id} became leader of term ${term}, with votes from ${voters.join(', ')}.`,
      ],
    );
  }
  const granted = [...new Set(voters)].filter((voter) => voter === node.id || grantedBy(cluster, node, voter));
  const nodeIndexes = new Set(granted.map((voter) => cluster.nodes.get(voter)?.nodeIndex));
  const has = (nodeIndex: number) => nodeIndexes.has(nodeIndex);
  const { voters: electorate } = node;
  if (electorate.lacking(has) > 0) {
    const heard = [...cluster.nodes.keys()].filter((voter) => grantedBy(cluster, node, voter));
    cluster.report(
      'ElectionQuorum',
      `${node.id} became leader of term ${term} with ${electorate.tally('votes', has)}`,
      [node.id],
      [
        ...electorate.explain(node.id),
        `${showTime(cluster.nowUs)}: ${node.id} became leader of term ${term}, with votes from ${voters.join(', ')}.`,
        `It had received votes in this term from: ${[...new Set([...granted, ...heard])].join(', ') || 'nobody'}.`,
      ],
    );
  }
  quorumDistinct(cluster, node, term, voters, electorate.count(has));
  for (const voter of voters) {
    if (voter === node.id || grantedBy(cluster, node, voter)) recordDurableVote(cluster, voter, term, node.id);
  }
  node.leading = true;
}

/**
 * Checks QuorumDistinct: a candidate must count each vote once, even if the network duplicates its message (§5.2: votes
 * from a majority).
 */
function quorumDistinct(
  cluster: ClusterFacts,
  node: RaftNode,
  term: number,
  voters: readonly NodeId[],
  distinct: number,
): void {
  const named = new Set(voters).size < voters.length;
  // Detect a candidate that has a majority only if duplicate grants are counted. The `+ 1` is its own vote, which needs
  // no message.
  const { majority } = node.voters;
  const counted = distinct < majority && node.grants + 1 >= majority;
  if (!named && !counted) return;
  cluster.report(
    'QuorumDistinct',
    `${node.id} became leader of term ${term} by counting a vote more than once`,
    [node.id],
    [
      `${node.id} had received ${count(node.grants, 'message that grants', 'messages that grant')} it a vote in term ${term}.`,
      `${showTime(cluster.nowUs)}: it became leader, with votes from ${voters.join(', ')}. ${distinct === 1 ? 'That is 1 node' : `These are ${distinct} different nodes`}; a majority is ${majority}.`,
    ],
  );
}

function grantedBy(cluster: ClusterFacts, candidate: RaftNode, voter: NodeId): boolean {
  const node = cluster.nodes.get(voter);
  return node !== undefined && candidate.granted[node.nodeIndex] === true;
}

/**
 * Checks CandidateLog: a vote request must say where the candidate's log really ends, because voters compare that with
 * their own logs (§5.4.1).
 */
export function checkCandidateLog(cluster: ClusterFacts, node: RaftNode, message: RaftMessageView, term: number): void {
  const { preVote, lastLogIndex, lastLogTerm } = message;
  if (typeof lastLogIndex !== 'number' || typeof lastLogTerm !== 'number') return;
  // Compare a vote request with the log as of the candidacy. The request may have waited for the disk, and the log may
  // have changed meanwhile.
  const log = preVote === true ? node.last : cluster.logOfCandidate(node.id, term);
  if (log === undefined || (log.index === lastLogIndex && log.term === lastLogTerm)) return;
  cluster.report(
    'CandidateLog',
    `${node.id} asked for votes in term ${term} and misreported where its log ends`,
    [node.id],
    [
      `The log of ${node.id} ended at ${describeLinkedEntry(log)}.`,
      `${showTime(cluster.nowUs)}: it asked for votes in term ${term} and reported that its log ends at index ${lastLogIndex} of term ${lastLogTerm}.`,
    ],
  );
}
