import type { PreVoteRequest, PreVoteResponse } from './pre-vote.js';
import type { Entry } from './server.js';
import type { InstallSnapshotRequest, InstallSnapshotResponse } from './snapshots.js';
import type { TimeoutNow } from './transfer.js';

export type RaftMessage =
  | RequestVoteRequest
  | RequestVoteResponse
  | AppendEntriesRequest
  | AppendEntriesResponse
  | PreVoteRequest
  | PreVoteResponse
  | InstallSnapshotRequest
  | InstallSnapshotResponse
  | TimeoutNow;

export interface Envelope {
  readonly from: number;
  readonly to: number;
  readonly term: number;
}

export interface RequestVoteRequest extends Envelope {
  readonly type: 'RequestVoteRequest';
  readonly lastLogTerm: number;
  readonly lastLogIndex: number;
  /** With the feature `transfer`: present if the leader told the sender to campaign (thesis §3.10). */
  readonly transfer?: boolean;
}

export interface RequestVoteResponse extends Envelope {
  readonly type: 'RequestVoteResponse';
  readonly voteGranted: boolean;
}

export interface AppendEntriesRequest extends Envelope, Stamp {
  readonly type: 'AppendEntriesRequest';
  readonly prevLogIndex: number;
  readonly prevLogTerm: number;
  /** At most one entry, except with the feature `pipelining`. */
  readonly entries: readonly Entry[];
  readonly commitIndex: number;
}

export interface AppendEntriesResponse extends Envelope, Stamp {
  readonly type: 'AppendEntriesResponse';
  readonly success: boolean;
  readonly matchIndex: number;
  /** With `pipelining`, in a rejection: `prevLogIndex` of the request. */
  readonly prevLogIndex?: number | undefined;
  /** The term of the sender's own entry at `prevLogIndex`; 0 if its log is shorter (end of §5.3). */
  readonly conflictTerm?: number | undefined;
  /** The first index with that term; if the log is shorter, the first index that it lacks. */
  readonly conflictIndex?: number | undefined;
}

/** Fields that a follower copies from a leader's message to its response, with the features `reads` and `leases`. */
export interface Stamp {
  /** The number of the leader's confirmation round (thesis §6.4). */
  readonly round?: number | undefined;
  /** Time at which the leader sent the message, by its own clock (thesis §6.4.1). */
  readonly sentAt?: number | undefined;
}
