import type { Protocol } from '../../core/contracts/protocol.js';
import type { Bundle } from './messages.js';
import { MultiRaft, type MultiRaftContext } from './multiraft.js';

export { DEFAULT_MULTI_RAFT_OPTIONS } from './options.js';
export { groupOf, type RangeMap, slotOf } from './range-map.js';

/** One node of a cluster with many Raft groups over a key-value store, ready for `start`. */
export function createMultiRaft(context: MultiRaftContext): Protocol<Bundle> {
  return new MultiRaft(context);
}
