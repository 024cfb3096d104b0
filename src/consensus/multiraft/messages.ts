import type { GroupId } from '../../core/history/multiraft/steps.js';
import type { RaftMessage } from '../raft/index.js';

/** The messages of all groups that a node sends to one peer in one step. */
export interface Bundle {
  readonly type: 'Bundle';
  /**
   * Whether the bundle contains only heartbeats and responses to heartbeats. The receiver may then delay its response.
   */
  readonly isCalm: boolean;
  readonly messages: readonly (readonly [group: GroupId, message: RaftMessage])[];
}
