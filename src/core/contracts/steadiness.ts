/**
 * What a correct cluster guarantees while no fault begins or ends and enough healthy nodes are connected: it serves
 * clients and keeps its leader. The time limits depend on the system's timeouts.
 */
export interface Steadiness {
  /**
   * Number of nodes that can serve clients without the others. If the promise `byzantine` has a larger quorum, that
   * counts. Default: that quorum, or else a majority.
   */
  readonly quorum?: number;
  /** Longest time that one election, or view change, takes after the leader's last sign of life, in milliseconds. */
  readonly electionMs: number;
  /**
   * The largest fraction of elections, from 0 to 1, that may exceed `electionMs` because votes split. Simulated runs
   * with many elections check it. Default: elections are not timed.
   */
  readonly slowElections?: number;
  /**
   * Whether each failed election makes the next one slower. The slowdown outlasts the fault that caused it, so an
   * outage then counts as a violation only if clients were served shortly before it. Default: false.
   */
  readonly backsOff?: boolean;
  /**
   * How long a fault may still have effects after it has ended, in milliseconds, for example because a leader backs off
   * from a node that was down. Outages and needless elections count only after that time. Default: 0.
   */
  readonly settlesMs?: number;
  /**
   * How many elections in a row may fail by chance. Each new term, up to this many, lets an outage last one `electionMs`
   * longer. With `reportedTerm: 'applied'`, the time without a leader counts instead, up to the same limit. Default: 0.
   */
  readonly failedElections?: number;
  /**
   * Whether different keys have different leaders. Outages are then also judged per key, and leader changes are not
   * judged. Clients must keep looking for the leader until they time out. Default: false.
   */
  readonly sharded?: boolean;
  /**
   * Whether a connected quorum serves clients even while the other nodes can still reach some of its members, as in
   * Raft with PreVote and CheckQuorum. The simulator then also judges outages under such partial partitions. Default:
   * false.
   */
  readonly partialPartitions?: boolean;
  /**
   * Longest stall of a node or its disk that causes no election, in milliseconds. If this is set, runs in Docker are
   * checked too, but only while the machine's measured stalls are shorter than this. Default: only simulated runs are
   * checked.
   */
  readonly toleratedStallMs?: number;
}
