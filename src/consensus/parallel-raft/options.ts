import { DEFAULT_RAFT_OPTIONS, type RaftOptions } from '../raft/index.js';

export interface ParallelRaftOptions
  extends Pick<RaftOptions, 'electionTimeoutMs' | 'heartbeatMs' | 'snapshotEntries' | 'trailingEntries'> {
  /**
   * Number of preceding entries that an entry is checked against for conflicts. An entry can overtake only those
   * entries, so a log never has an entry further than this beyond a hole.
   */
  readonly lookBehind: number;
  /**
   * The leader resends an entry if the follower still lacks it when it responds to a message sent this much later. On
   * links that reorder messages by more than this, entries are sent twice.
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
