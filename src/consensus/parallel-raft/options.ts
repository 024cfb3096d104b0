import { DEFAULT_RAFT_OPTIONS, type RaftOptions } from '../raft/index.js';

export interface ParallelRaftOptions
  extends Pick<RaftOptions, 'electionTimeoutMs' | 'heartbeatMs' | 'snapshotEntries' | 'trailingEntries'> {
  /**
   * Number of preceding entries that an entry is compared with. An entry can overtake only these, so this is also the
   * longest distance from a hole in a log to an entry after it.
   */
  readonly lookBehind: number;
  /**
   * An entry is sent again when a follower lacks it, but answers a message that was sent this much later. On links that
   * reorder messages by more than this, entries are sent twice.
   */
  readonly resendMs: number;
}

const { electionTimeoutMs, heartbeatMs, snapshotEntries, trailingEntries } = DEFAULT_RAFT_OPTIONS;

export const DEFAULT_PARALLEL_RAFT_OPTIONS: ParallelRaftOptions = {
  electionTimeoutMs,
  heartbeatMs,
  snapshotEntries,
  trailingEntries,
  lookBehind: 256,
  resendMs: 10,
};
