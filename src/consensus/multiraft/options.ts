import { DEFAULT_RAFT_OPTIONS, type RaftOptions } from '../raft/index.js';

export interface MultiRaftOptions {
  /** Number of groups that serve keys in a new cluster. */
  readonly groups: number;
  /** Time between two changes of the map, each a split or a move; 0: never. */
  readonly rebalanceMs: number;
  /** Options of each group. */
  readonly raft: RaftOptions;
}

export const DEFAULT_MULTI_RAFT_OPTIONS: MultiRaftOptions = {
  groups: 4,
  rebalanceMs: 1000,
  // Fewer messages in flight mean more entries per message. That saves work, since each node takes part in all groups.
  raft: { ...DEFAULT_RAFT_OPTIONS, maxInflight: 2 },
};
