import type { Operation } from '../../core/history/events.js';
import type { NodeId } from '../../core/kernel/ids.js';
import type { Principal } from '../../core/ports/keys.js';

/** SHA-256 in base64url. */
export type Digest = string;

/** Proof of who made a message: a signature that everyone can verify, or one MAC for each receiver. */
export type Authentication = { readonly signature: string } | { readonly macs: Readonly<Record<NodeId, string>> };

/** ⟨REQUEST, o, t, c⟩ (§4.1). Replicas relay it unchanged, because only the client can authenticate it. */
export interface Request {
  readonly type: 'Request';
  readonly client: Principal;
  /** Increases with every request of the client, so that each is executed at most once. */
  readonly timestamp: number;
  readonly operation: Operation;
  /** Whether replicas answer from their current state, without ordering the request (§5.1.3). */
  readonly readOnly: boolean;
  readonly auth: Authentication;
}

/** Messages between replicas, named as in the paper. */
export type PbftMessage =
  | Request
  | Proposal
  | Prepare
  | Commit
  | Checkpoint
  | StableProof
  | ViewChange
  | NewView
  | Status
  | Decided
  | FetchBatch
  | Batch
  | FetchState
  | StateChunk;

/** The replica that made a message. It may differ from the one that sent it, because others may relay it. */
interface Statement {
  readonly replica: NodeId;
  readonly auth: Authentication;
}

/** ⟨PRE-PREPARE, v, n, d⟩ without its batch, as in certificates. The signature covers the digest of the batch. */
export interface PrePrepare extends Statement {
  readonly type: 'PrePrepare';
  readonly view: number;
  readonly sequence: number;
  /** Digest of the batch, or of the null request if the batch is empty. */
  readonly digest: Digest;
}

/** A PRE-PREPARE with its batch, as the primary sends it. */
export interface Proposal extends PrePrepare {
  readonly requests: readonly Request[];
}

/** ⟨PREPARE, v, n, d, i⟩ */
export interface Prepare extends Statement {
  readonly type: 'Prepare';
  readonly view: number;
  readonly sequence: number;
  readonly digest: Digest;
}

/** ⟨COMMIT, v, n, d, i⟩. Always authenticated by MACs, because no certificate contains it. */
export interface Commit extends Statement {
  readonly type: 'Commit';
  readonly view: number;
  readonly sequence: number;
  readonly digest: Digest;
}

/** ⟨CHECKPOINT, n, d, i⟩. Always signed, because a quorum of them proves a stable checkpoint (§4.3). */
export interface Checkpoint extends Statement {
  readonly type: 'Checkpoint';
  readonly sequence: number;
  /** Digest of the state after `sequence`, including the last reply to each client. */
  readonly digest: Digest;
}

/**
 * The CHECKPOINTs of a quorum, relayed to a replica that is stuck below this checkpoint. The papers have no such
 * message. It is needed when a traitor in the quorum withholds its CHECKPOINT from that replica, which then never
 * collects enough of them directly.
 */
export interface StableProof {
  readonly type: 'StableProof';
  readonly sequence: number;
  readonly digest: Digest;
  readonly proof: readonly Checkpoint[];
}

/** A batch that prepared at the sender: an element of P (§4.4). */
export interface PreparedClaim {
  readonly sequence: number;
  readonly view: number;
  readonly digest: Digest;
  /** The prepared certificate. Null with MACs, which prove nothing to third parties (thesis §3.2.4). */
  readonly proof: PreparedProof | null;
}

/** A pre-prepare and prepares of quorum − 1 backups. */
export interface PreparedProof {
  readonly prePrepare: PrePrepare;
  readonly prepares: readonly Prepare[];
}

/** A batch that the sender pre-prepared: an element of Q (thesis §3.2.4). */
export interface PrePreparedClaim {
  readonly sequence: number;
  readonly digest: Digest;
  /** The latest view in which the sender pre-prepared it. */
  readonly view: number;
}

/** ⟨VIEW-CHANGE, v, n, C, P, i⟩, always signed (§4.4). */
export interface ViewChange extends Statement {
  readonly type: 'ViewChange';
  /** The view to change to. */
  readonly view: number;
  /** Sequence number of the sender's last stable checkpoint: n. */
  readonly stable: number;
  /** CHECKPOINTs of a quorum for `stable`: C. Empty for the initial state, at 0. */
  readonly proof: readonly Checkpoint[];
  /** Batches that prepared at the sender above `stable`, in sequence order: P. */
  readonly prepared: readonly PreparedClaim[];
  /** Batches that the sender pre-prepared above `stable`: Q. Empty with signatures. */
  readonly prePrepared: readonly PrePreparedClaim[];
}

/** ⟨NEW-VIEW, v, V, O⟩, always signed (§4.4). */
export interface NewView extends Statement {
  readonly type: 'NewView';
  readonly view: number;
  /** VIEW-CHANGEs of a quorum or more: V. */
  readonly viewChanges: readonly ViewChange[];
  /** Signed pre-prepares for every sequence number from min-s + 1 to max-s: O. */
  readonly prePrepares: readonly PrePrepare[];
}

/** Progress of the sender, sent periodically. Others resend what it lacks (status messages of thesis §4.5). */
export interface Status extends Statement {
  readonly type: 'Status';
  readonly view: number;
  /** False if the sender waits for the NEW-VIEW of `view`. */
  readonly active: boolean;
  readonly stable: number;
  readonly executed: number;
  /** Sequence numbers above `executed` whose pre-prepare or batch the sender lacks, ascending. */
  readonly missing: readonly number[];
}

/**
 * ⟨DECIDED, n, d, i⟩: the sender executed the batch with this digest at this sequence number. If f+1 replicas say so,
 * one of them is honest, so a quorum committed the batch in some view.
 *
 * The papers have no such message. It helps a replica that cannot commit the batch itself, in two cases. The replica
 * waits in a later view than the others, and so cannot use their COMMITs. Or a traitor withholds the pre-prepare or the
 * last vote of a quorum from it.
 */
export interface Decided extends Statement {
  readonly type: 'Decided';
  readonly sequence: number;
  readonly digest: Digest;
}

/** Asks for a batch by its digest. A NEW-VIEW contains digests of batches that a replica may never have received. */
export interface FetchBatch extends Statement {
  readonly type: 'FetchBatch';
  readonly digest: Digest;
}

/** Response to {@link FetchBatch}. The digest of the requests authenticates it. */
export interface Batch {
  readonly type: 'Batch';
  readonly requests: readonly Request[];
}

/** Asks for the state of a stable checkpoint, starting at the character `offset`. */
export interface FetchState extends Statement {
  readonly type: 'FetchState';
  readonly sequence: number;
  readonly offset: number;
}

/** A part of the state. `proof` shows the digest that the whole state must have. */
export interface StateChunk {
  readonly type: 'StateChunk';
  readonly sequence: number;
  readonly digest: Digest;
  readonly proof: readonly Checkpoint[];
  readonly offset: number;
  readonly data: string;
  readonly done: boolean;
}

/**
 * Data that a client adds to its operation and session (client name and timestamp). With `request`, the replica handles
 * the request. With `await`, the client has sent the request to the primary, and this replica only replies after it has
 * executed the request. As in the paper, every replica replies to the client.
 */
export type ClientExtra =
  | { readonly kind: 'request'; readonly readOnly: boolean; readonly auth: Authentication }
  | { readonly kind: 'await' };

/** Authenticates a replica's reply, ⟨REPLY, v, t, c, i, r⟩ (§4.1), with a MAC for the client. */
export interface Voucher {
  readonly replica: NodeId;
  readonly view: number;
  /** MAC of `replyText(request, view, JSON.stringify(outcome))`. */
  readonly mac: string;
}
