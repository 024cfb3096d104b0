import type { ClientRequest } from '../../core/contracts/protocol.js';
import type { Configuration, EntryRef } from '../../core/history/trace.js';
import type { Micros } from '../../core/kernel/units.js';

/** One entry of the log. Immutable, and shared between nodes in the simulator. */
export interface Entry extends EntryRef {
  /** Null for a change of the configuration, and for the no-op with which a leader begins its term (Raft §8). */
  readonly command: ClientRequest | null;
}

/** The paper's RPCs as messages (Figures 2 and 13, thesis §3.10, §6.4 and §9.6). The network adds the sender. */
export type RaftMessage =
  | RequestVote
  | RequestVoteResponse
  | AppendEntries
  | AppendEntriesResponse
  | InstallSnapshot
  | InstallSnapshotResponse
  | TimeoutNow;

export interface RequestVote {
  readonly type: 'RequestVote';
  /** The sender's term. With `preVote`, the next one, in which the sender would be a candidate. */
  readonly term: number;
  readonly preVote: boolean;
  readonly lastLogIndex: number;
  readonly lastLogTerm: number;
  /** Present if the leader told the sender to campaign. Voters then answer although they hear from that leader. */
  readonly transfer?: boolean;
}

export interface RequestVoteResponse {
  readonly type: 'RequestVoteResponse';
  /** The voter's term. In a granted pre-vote, the term of the request. */
  readonly term: number;
  readonly preVote: boolean;
  readonly granted: boolean;
}

/** The leader tells the receiver to campaign at once (thesis §3.10). */
export interface TimeoutNow {
  readonly type: 'TimeoutNow';
  readonly term: number;
}

/**
 * The round that a node echoes in response to a leader of an earlier term. It confirms no read.
 *
 * Echoing the real round would be unsafe. The sender may have restarted and now lead a new term, in which it counts
 * rounds from 1 again. The old round could be higher than the new ones, and would then confirm any read.
 */
export const NO_ROUND = 0;

/**
 * Fields that a follower copies from the leader's message to its response. They show when the follower last followed
 * the leader.
 */
export interface LeaderStamp {
  /**
   * The leader's current round of leadership confirmation, counted from 1. A read waits until a majority has echoed its
   * round (thesis §6.4). A node that rejects a message from an earlier term echoes {@link NO_ROUND}.
   */
  readonly round: number;
  /** Time at which the leader sent its message, by its own clock. A lease begins here (thesis §6.4.1). */
  readonly sentAtUs: Micros;
}

export interface AppendEntries extends LeaderStamp {
  readonly type: 'AppendEntries';
  readonly term: number;
  readonly prevLogIndex: number;
  readonly prevLogTerm: number;
  readonly entries: readonly Entry[];
  readonly leaderCommit: number;
}

export type AppendEntriesResponse = AppendEntriesAccepted | AppendEntriesRejected;

export interface AppendEntriesAccepted extends LeaderStamp {
  readonly type: 'AppendEntriesResponse';
  readonly term: number;
  readonly success: true;
  /** Index up to which the sender's log equals the leader's and is durable. */
  readonly matchIndex: number;
}

export interface AppendEntriesRejected extends LeaderStamp {
  readonly type: 'AppendEntriesResponse';
  readonly term: number;
  readonly success: false;
  /** `prevLogIndex` of the rejected message. */
  readonly prevLogIndex: number;
  /** Term of the sender's own entry at `prevLogIndex`; 0 if its log is shorter (end of Raft §5.3). */
  readonly conflictTerm: number;
  /** The first index with that term in the sender's log; if the log is shorter, the first index that it lacks. */
  readonly conflictIndex: number;
}

export interface InstallSnapshot extends LeaderStamp {
  readonly type: 'InstallSnapshot';
  readonly term: number;
  readonly lastIncludedIndex: number;
  readonly lastIncludedTerm: number;
  /** The configuration at the end of the snapshot. Absent: the initial one. */
  readonly configuration?: Configuration;
  /** Number of characters of the snapshot before `data`. */
  readonly offset: number;
  readonly data: string;
  readonly done: boolean;
}

export interface InstallSnapshotResponse extends LeaderStamp {
  readonly type: 'InstallSnapshotResponse';
  readonly term: number;
  readonly lastIncludedIndex: number;
  /** Offset at which the next chunk must begin. */
  readonly nextOffset: number;
  /** Whether the sender durably has the state up to `lastIncludedIndex`. */
  readonly installed: boolean;
}
