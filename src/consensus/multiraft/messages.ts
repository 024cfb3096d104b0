import type { GroupId } from '../../core/history/multiraft/steps.js';
import type { RaftMessage } from '../raft/index.js';

/** Everything that one step of a node has to tell another node, for all groups. */
export interface Bundle {
  readonly type: 'Bundle';
  /** Whether it has only heartbeats and answers to them. The receiver may then take its time to answer. */
  readonly isCalm: boolean;
  readonly messages: readonly (readonly [group: GroupId, message: RaftMessage])[];
}
