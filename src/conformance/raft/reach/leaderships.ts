import type { Micros } from '../../../core/kernel/units.js';

/** The time during which a node leads one term. */
export interface Leadership {
  /** The leader's index in the cluster. */
  readonly nodeIndex: number;
  readonly term: number;
  readonly fromUs: Micros;
  /** The last time at which the node definitely led; infinite while it still leads. */
  toUs: Micros;
  /** First index of the leader's own term. */
  readonly firstOwn: number;
  /** The highest index that the node committed as leader; 0 if none. */
  committed: number;
  /** The highest commit index that the leader sent to any node. */
  announced: number;
  /** Whether a majority had an entry of an earlier term before the leader could commit it. */
  formerOnMajority: boolean;
  /** Whether a leader of an earlier term was still leading during this leadership. */
  overlaps: boolean;
}

/** How many of the latest leaderships are kept. */
const KEPT = 256;

/** Maximum error when comparing two nodes' times, because containers' clocks are compared over the network. */
const CLOCK_ERROR_US = 10_000;

/**
 * Keeps the latest leaderships of all nodes, and counts those that overlap in time. The nodes' traces may be read in
 * any order.
 */
export class Leaderships {
  private readonly kept: Leadership[] = [];
  private next = 0;
  /** Number of leaderships during which a leader of an earlier term still led. */
  overlapping = 0;

  begin(nodeIndex: number, term: number, firstOwn: number, fromUs: Micros): Leadership {
    const leadership: Leadership = {
      nodeIndex,
      term,
      fromUs,
      toUs: Number.POSITIVE_INFINITY,
      firstOwn,
      committed: 0,
      announced: 0,
      formerOnMajority: false,
      overlaps: false,
    };
    this.kept[this.next] = leadership;
    this.next = (this.next + 1) % KEPT;
    return leadership;
  }

  /**
   * Ends a leadership, and counts its overlaps with the leaderships of other nodes.
   *
   * @param toUs time of the last event that shows the node leading
   */
  end(ended: Leadership, toUs: Micros): void {
    ended.toUs = toUs;
    for (const other of this.kept) {
      // Skip a leadership that has not ended yet. It is compared with this one when it ends.
      if (other.nodeIndex === ended.nodeIndex || other.term === ended.term || !Number.isFinite(other.toUs)) continue;
      const togetherUs = Math.min(ended.toUs, other.toUs) - Math.max(ended.fromUs, other.fromUs);
      const later = ended.term > other.term ? ended : other;
      if (togetherUs <= CLOCK_ERROR_US || later.overlaps) continue;
      later.overlaps = true;
      this.overlapping++;
    }
  }
}
