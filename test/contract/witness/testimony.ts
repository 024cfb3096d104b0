import type { NodeId } from '../../../src/core/kernel/ids.js';

/** A node's report about its environment. */
export interface Testimony {
  /** Number of starts, according to the node's log on disk. */
  readonly starts: number;
  /** Number of the latest synced record. */
  readonly synced: number;
  /** How often its timer has fired since the start. */
  readonly ticks: number;
  /** Number of messages or chunks received from each peer since the start. */
  readonly heard: Readonly<Record<NodeId, number>>;
  /** Number of messages that arrived after a later one of the same peer. A server reports disorder in a stream as `wrong`. */
  readonly overtaken?: number;
  /** Violations that no correct server could cope with. */
  readonly wrong: readonly string[];
}
