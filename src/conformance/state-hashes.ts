import type { NodeId } from '../core/kernel/ids.js';
import type { Micros } from '../core/kernel/units.js';

/**
 * Number of slots in {@link StateHashes}, and so of the latest log indexes whose states are kept. Must be a power of
 * two.
 */
const KEPT = 1 << 14;

/** How a node reached a state: it applied entries, took a snapshot, installed one, or recovered one after a restart. */
export type StateOrigin = 'applied' | 'took' | 'installed' | 'recovered';

/** Hash of a node's state machine after an index, as the node recorded it. */
export interface RecordedState {
  readonly index: number;
  readonly hash: number;
  readonly node: NodeId;
  readonly timeUs: Micros;
  readonly origin: StateOrigin;
}

/**
 * Remembers the first state hash that any node recorded after each log index, to compare later ones with it. It is a
 * fixed-size ring buffer, because nodes record several states per operation and a long run would otherwise need too
 * much memory.
 */
export class StateHashes {
  /** Each of these arrays holds one field of the states. The position of a state is its index modulo {@link KEPT}. */
  private readonly indexes = new Float64Array(KEPT).fill(-1);
  private readonly hashes = new Float64Array(KEPT);
  private readonly times = new Float64Array(KEPT);
  private readonly nodes: NodeId[] = [];
  private readonly origins: StateOrigin[] = [];
  /** Number of states that were compared with another of the same index. */
  compared = 0;
  /** Number of states that were not compared, because the earlier state for the same index had been evicted. */
  forgotten = 0;

  /**
   * Compares a state with the one known for the same index, and returns the known one if the hashes differ. The first
   * state of an index is stored instead.
   */
  compare(index: number, hash: number, node: NodeId, timeUs: Micros, origin: StateOrigin): RecordedState | undefined {
    const slot = index & (KEPT - 1);
    const known = this.indexes[slot] as number;
    if (known === index) {
      this.compared++;
      return this.hashes[slot] === hash ? undefined : this.at(slot);
    }
    if (known > index) {
      this.forgotten++;
      return undefined;
    }
    this.indexes[slot] = index;
    this.hashes[slot] = hash;
    this.times[slot] = timeUs;
    this.nodes[slot] = node;
    this.origins[slot] = origin;
    return undefined;
  }

  private at(slot: number): RecordedState {
    return {
      index: this.indexes[slot] as number,
      hash: this.hashes[slot] as number,
      node: this.nodes[slot] as NodeId,
      timeUs: this.times[slot] as number,
      origin: this.origins[slot] as StateOrigin,
    };
  }
}
