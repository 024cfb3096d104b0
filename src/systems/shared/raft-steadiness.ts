import { majority, type Steadiness } from 'assay/plugin';

interface Timeouts {
  /** Default: true. */
  readonly checkQuorum?: boolean;
  /** Default: false. */
  readonly preVote?: boolean;
  readonly electionTimeoutMs: number;
  readonly heartbeatMs: number;
}

/**
 * The liveness bounds that Raft meets with these timeouts. Undefined if heartbeats are so rare that two late ones
 * depose a correct leader, or if a partitioned leader never steps down and so keeps its clients waiting.
 */
export function raftSteadiness(
  timeouts: Timeouts,
  nodes: number,
): (Steadiness & { readonly quorum: number }) | undefined {
  const { checkQuorum = true, preVote = false, electionTimeoutMs, heartbeatMs } = timeouts;
  if (!checkQuorum || 3 * heartbeatMs > electionTimeoutMs) return undefined;
  // An election timeout is random, up to twice the minimum.
  return {
    quorum: majority(nodes),
    electionMs: 2 * electionTimeoutMs,
    // The share of elections that may be slow. Votes split if two nodes time out closer together than an election
    // takes.
    slowElections: 0.04 + 30 / electionTimeoutMs,
    ...(preVote && { partialPartitions: true }),
    toleratedStallMs: electionTimeoutMs - heartbeatMs,
  };
}

/** A streak of this many failed elections for each node of a quorum has a chance of about one in 100,000. */
const FAILED_ELECTIONS = 12;

/**
 * The same for etcd's library. Without PreVote, a node restarts its timer at each new term, even if it refuses its vote. So
 * the only node of a quorum that can win must happen to time out first.
 */
export function etcdSteadiness(timeouts: Timeouts, nodes: number): ReturnType<typeof raftSteadiness> {
  const usual = raftSteadiness(timeouts, nodes);
  return usual && !timeouts.preVote ? { ...usual, failedElections: FAILED_ELECTIONS * usual.quorum } : usual;
}
