import type { Checker } from '../../core/contracts/checker.js';
import type { TraceContext } from '../../core/contracts/system.js';
import { type RaftCheckSettings, raftCheckers } from '../raft/checkers.js';
import { perGroupChecker } from './each-group.js';
import { multiRaftSafety } from './multiraft-safety.js';

const OF_GROUPS = [
  { name: 'raft-safety', ifValid: "Raft's safety properties hold" },
  { name: 'raft-steps', ifValid: "All steps follow Raft's specification" },
];

/** The checkers for a complete trace of many Raft groups, which all have these settings. */
export function multiRaftCheckers(
  { nodes, inOrder }: Omit<TraceContext<unknown>, 'options'>,
  settings: RaftCheckSettings,
): Checker[] {
  return [multiRaftSafety(inOrder), ...perGroupChecker(OF_GROUPS, () => raftCheckers({ nodes, inOrder }, settings))];
}
