/**
 * What a correct cluster keeps to while no fault begins or ends and enough healthy nodes are connected: it serves clients, and
 * the leader stays. The times depend on the system's timeouts.
 */
export interface Steadiness {
  /** Number of nodes that can serve clients without the others: a majority, or 2f+1. */
  readonly quorum: number;
  /** Longest time that one election, or view change, takes after the leader's last sign of life, in milliseconds. */
  readonly electionMs: number;
  /**
   * The largest share of elections that take longer all the same, because votes split: from 0 to 1. Simulated runs with many
   * elections check it. Default: elections are not timed.
   */
  readonly slowElections?: number;
  /**
   * Whether each failed election makes the next one slower. Faults then have an effect after they end, so an outage counts only
   * if clients were served shortly before it. Default: false.
   */
  readonly backsOff?: boolean;
  /**
   * Whether keys have leaders of their own. Outages are then also judged key by key, and leader changes not at all. Clients must look
   * for the leader until their time is up. Default: false.
   */
  readonly sharded?: boolean;
  /**
   * Whether a connected quorum serves clients even while the other nodes still reach some of it, as in a Raft with PreVote and
   * CheckQuorum. Outages are then also judged under such partitions, in the simulator. Default: false.
   */
  readonly partialPartitions?: boolean;
  /**
   * Longest time for which a node or its disk may stand still without causing an election, in milliseconds. With it, runs in
   * Docker are checked too, while the machine is measured to be faster than that. Default: only simulated runs are checked.
   */
  readonly toleratedStallMs?: number;
}
