import type { Configuration } from '../../core/history/trace.js';
import type { NodeId } from '../../core/kernel/ids.js';
import type { JoinedRecord } from '../joined.js';
import type { Entry } from './messages.js';

/** A record in a node's write-ahead log. Together, the records hold the "persistent state" of Figure 2. */
export type RaftRecord =
  | { readonly kind: 'hard-state'; readonly term: number; readonly votedFor: NodeId | null }
  /** `entries` replace the log from index `from` on. */
  | { readonly kind: 'entries'; readonly from: number; readonly entries: readonly Entry[] }
  | { readonly kind: 'snapshot'; readonly snapshot: Snapshot }
  | JoinedRecord;

/** The encoded state machine after it has applied all entries up to `index`. */
export interface Snapshot {
  readonly index: number;
  readonly term: number;
  readonly data: string;
  /** Absent: the initial one, in which all nodes vote. */
  readonly configuration?: Configuration;
}

export const NO_SNAPSHOT: Snapshot = { index: 0, term: 0, data: '' };
