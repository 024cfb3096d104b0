import type { ClientRequest } from '../../core/contracts/protocol.js';
import type { PlacedEntryRef } from '../../core/history/parallel-raft/steps.js';
import type { LeaderStamp } from '../raft/messages.js';

/** One entry of the log. Immutable, and shared between nodes in the simulator. */
export interface PlacedEntry extends PlacedEntryRef {
  /** Null for the entry that fills a hole, and for the one that ends a merged log. */
  readonly command: ClientRequest | null;
}

/** The encoded state machine after it has executed exactly the entries up to `index`. */
export interface ParallelSnapshot {
  readonly index: number;
  readonly data: string;
}

export type ParallelRaftMessage =
  | AskForVote
  | AnswerVote
  | SendEntries
  | SendLog
  | ReportEntries
  | { readonly type: 'RejectTerm'; readonly term: number };

export interface AskForVote {
  readonly type: 'AskForVote';
  readonly term: number;
  /** Term of the last merged log that the candidate adopted. */
  readonly mergeTerm: number;
  /** The candidate has all entries up to this index, and needs the voters' entries after it. */
  readonly completeTo: number;
}

export interface AnswerVote {
  readonly type: 'AnswerVote';
  readonly term: number;
  readonly granted: boolean;
  readonly mergeTerm: number;
  /** The voter has executed everything up to this index. */
  readonly executedTo: number;
  /** The voter's entries that the candidate may lack. Empty if it did not vote for the candidate. */
  readonly placed: readonly PlacedEntry[];
}

/** The fields that every message from a leader to a follower carries. */
export interface LeaderNews extends LeaderStamp {
  readonly term: number;
  readonly committedTo: number;
  /** Indexes of the committed entries that follow the first uncommitted entry. */
  readonly committedBeyond: readonly number[];
}

/** Entries of the leader's term, in any order. Without entries, a heartbeat. */
export interface SendEntries extends LeaderNews {
  readonly type: 'SendEntries';
  readonly placed: readonly PlacedEntry[];
}

/** The merge stage: replaces the follower's log from `from` on. */
export interface SendLog extends LeaderNews {
  readonly type: 'SendLog';
  /** Present if the leader has dropped entries that the follower lacks. */
  readonly snapshot: ParallelSnapshot | null;
  readonly from: number;
  readonly placed: readonly PlacedEntry[];
}

/**
 * A follower's response to its leader. Each response lists all of the follower's entries, so the next one makes up for
 * a lost one.
 */
export interface ReportEntries extends LeaderStamp {
  readonly type: 'ReportEntries';
  readonly term: number;
  /** Whether the follower has adopted the leader's merged log. Otherwise its entries do not count. */
  readonly merged: boolean;
  readonly executedTo: number;
  /** The follower durably has all entries up to this index. */
  readonly completeTo: number;
  /** Indexes of the entries that it durably has after the first hole. */
  readonly beyond: readonly number[];
}
