import type { Protocol } from '../../core/contracts/protocol.js';
import type { RaftMessage } from './messages.js';
import { Raft, type RaftContext } from './raft.js';

export type { RaftMessage } from './messages.js';
export { DEFAULT_RAFT_OPTIONS, MEMBERSHIP_CHANGES, maySkipHeartbeat, type RaftOptions, READ_MODES } from './options.js';
export type { RaftContext } from './raft.js';
export type { RaftRecord } from './records.js';

/** One node of a Raft cluster over a key-value store, ready for `start`. */
export function createRaft(context: RaftContext): Protocol<RaftMessage> {
  return new Raft(context);
}
