import type { Checkpoint, Digest, NewView, PrePrepare, PrePreparedClaim, PreparedClaim, Request } from './messages.js';

/** A checkpoint with its state. */
export interface StateCheckpoint {
  readonly sequence: number;
  readonly digest: Digest;
  readonly data: string;
  /** CHECKPOINTs of a quorum. Empty while the checkpoint is not stable, and at sequence number 0. */
  readonly proof: readonly Checkpoint[];
}

/** A record on disk. On recovery, the replica reads them in the order in which it wrote them. */
export type PbftRecord =
  /** The last stable checkpoint. Earlier records are deleted. */
  | { readonly kind: 'stable'; readonly checkpoint: StateCheckpoint }
  /** A checkpoint that this replica took and announced. It may still become stable. */
  | { readonly kind: 'checkpoint'; readonly checkpoint: StateCheckpoint }
  /** A stable checkpoint whose state this replica lacks. */
  | { readonly kind: 'target'; readonly target: Omit<StateCheckpoint, 'data'> }
  /** The replica sent a VIEW-CHANGE for this view, and so left all earlier ones. */
  | { readonly kind: 'view'; readonly view: number }
  /** The replica entered this view. */
  | { readonly kind: 'new-view'; readonly newView: NewView }
  /** A digest that the replica pre-prepared in a view earlier than that of its last `accepted` record. */
  | { readonly kind: 'pre-prepared'; readonly claim: PrePreparedClaim }
  | { readonly kind: 'accepted'; readonly prePrepare: PrePrepare }
  | {
      readonly kind: 'batch';
      readonly sequence: number;
      readonly digest: Digest;
      readonly requests: readonly Request[];
    }
  | { readonly kind: 'prepared'; readonly claim: PreparedClaim }
  /** The replica executed up to `sequence`, including batches that never prepared here. */
  | { readonly kind: 'executed'; readonly sequence: number };
