import type { NodeId } from '../../core/kernel/ids.js';
import type { ParallelSnapshot, PlacedEntry } from './messages.js';

/** A record in a node's write-ahead log. */
export type ParallelRaftRecord =
  | { readonly kind: 'vote'; readonly term: number; readonly votedFor: NodeId | null }
  | { readonly kind: 'entries'; readonly entries: readonly PlacedEntry[] }
  /** The node adopted the merged log of `mergeTerm`: `entries` replace its own from index `from` on. */
  | {
      readonly kind: 'merged-log';
      readonly mergeTerm: number;
      readonly from: number;
      readonly entries: readonly PlacedEntry[];
    }
  | { readonly kind: 'snapshot'; readonly snapshot: ParallelSnapshot };
