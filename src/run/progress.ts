import type { Phase } from '../history/events.js';
import type { NodeId } from '../kernel/ids.js';
import type { Micros } from '../kernel/units.js';

/** State of a run, reported a few times a second. */
export interface Progress {
  readonly phase: Phase | 'starting' | 'checking' | 'reporting';
  /** Detail of a long step, such as "building the image". */
  readonly text?: string;
  /** Time since the load began, on the cluster's clock: virtual in the simulator. 0 before that. */
  readonly elapsedUs: Micros;
  /** Planned length of the load phase. */
  readonly totalUs: Micros;
  readonly ok: number;
  readonly fail: number;
  readonly info: number;
  /** Descriptions of the faults in force. */
  readonly faults: readonly string[];
  /** The current leader, and the system's word for that role: `leader`, `primary`. */
  readonly leader?: { readonly word: string; readonly node: NodeId };
}
