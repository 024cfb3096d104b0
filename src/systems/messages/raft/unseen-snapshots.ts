import type { Link, NodeId } from 'assay/plugin';
import { getOrAdd } from '../../../core/kernel/maps.js';

const MOST_TYPES = 50;
/** A type is routine once followers that lacked nothing have used it this much more often than others. */
const ROUTINE = 3;

/** The traffic of each node that Assay has not understood. Any of it may be a snapshot, or the request for one. */
export class UnexplainedTraffic {
  /** Counts all such traffic. */
  clock = 0;
  /** By node and type: the clock of the last message. */
  readonly latest = new Map<NodeId, Map<string, number>>();

  note({ from, to }: Link, type: string): void {
    this.clock++;
    for (const node of [from, to]) {
      const types = getOrAdd(this.latest, node, () => new Map());
      types.set(types.size < MOST_TYPES || types.has(type) ? type : 'another type', this.clock);
    }
  }
}

/** Finds the moments at which a follower of one group may have fetched a snapshot. */
export class UnseenSnapshots {
  /** The types that may have brought one. */
  readonly types = new Set<string>();
  /** By node: its last acknowledgement. */
  private readonly last = new Map<NodeId, { readonly clock: number; readonly term: number; readonly index: number }>();
  /** By type: how much more often a follower went on after it without a gap than with one. */
  private readonly idle = new Map<string, number>();

  constructor(private readonly traffic: UnexplainedTraffic) {}

  /**
   * Called for each acknowledgement. Returns whether a snapshot may have come since the node's last one.
   *
   * @param from the index after which the acknowledged entries begin
   */
  mayPrecede(node: NodeId, term: number, from: number, to: number): boolean {
    const { clock, latest } = this.traffic;
    if (clock === 0) return false;
    const last = this.last.get(node);
    const known = last?.term === term ? last.index : 0;
    this.last.set(node, { clock, term, index: Math.max(known, to) });
    const hasGap = from > known;
    let mayPrecede = false;
    for (const [type, at] of latest.get(node) ?? []) {
      if (at <= (last?.clock ?? 0)) continue;
      const idle = this.idle.get(type) ?? 0;
      this.idle.set(type, idle + (hasGap ? -1 : 1));
      // The traffic on a port that is not read has no types.
      if (idle >= ROUTINE && !type.startsWith('port ')) continue;
      mayPrecede = true;
      if (hasGap && this.types.size < MOST_TYPES) this.types.add(type);
    }
    return mayPrecede;
  }
}
