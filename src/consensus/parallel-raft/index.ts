import type { Protocol } from '../../core/contracts/protocol.js';
import type { ParallelRaftMessage } from './messages.js';
import { ParallelRaft, type ParallelRaftContext } from './parallel-raft.js';

export { DEFAULT_PARALLEL_RAFT_OPTIONS } from './options.js';

/** One node of a ParallelRaft cluster over a key-value store, ready for `start`. */
export function createParallelRaft(context: ParallelRaftContext): Protocol<ParallelRaftMessage> {
  return new ParallelRaft(context);
}
