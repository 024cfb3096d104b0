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
 * What Raft keeps to. Undefined if its heartbeats are so rare that two late ones cost a correct leader its office, or if a
 * leader that is cut off keeps its clients waiting because it does not step down.
 */
export function raftSteadiness(timeouts: Timeouts, nodes: number): Steadiness | undefined {
  const { checkQuorum = true, preVote = false, electionTimeoutMs, heartbeatMs } = timeouts;
  if (!checkQuorum || 3 * heartbeatMs > electionTimeoutMs) return undefined;
  // An election timeout is random, up to twice the least one.
  return {
    quorum: majority(nodes),
    electionMs: 2 * electionTimeoutMs,
    // Votes split if two timeouts are closer together than an election takes.
    slowElections: 0.04 + 30 / electionTimeoutMs,
    ...(preVote && { partialPartitions: true }),
    toleratedStallMs: electionTimeoutMs - heartbeatMs,
  };
}
