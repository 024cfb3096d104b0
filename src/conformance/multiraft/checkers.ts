import type { Checker } from '../../contracts/checker.js';
import type { TraceContext } from '../../contracts/system.js';
import type { RaftCheckSettings } from '../raft/checkers.js';
import { RaftReader } from '../raft/reader.js';
import { raftSafety } from '../raft/safety/raft-safety.js';
import { raftSteps } from '../raft/steps/raft-steps.js';
import { eachGroup, GroupSteps } from './each-group.js';
import { multiRaftSafety } from './multiraft-safety.js';

/** The checkers for a complete trace of many Raft groups, which all have these settings. */
export function multiRaftCheckers(
  { nodes, inOrder }: Omit<TraceContext<unknown>, 'options'>,
  { preVote, stickToLeader, stickToLeaderUs }: RaftCheckSettings,
): Checker[] {
  const steps = new GroupSteps();
  const safety = {
    name: 'raft-safety',
    ifValid: "Raft's safety properties hold",
    create: () => raftSafety({ nodes, inOrder, stickToLeaderUs }, new RaftReader(nodes)),
  };
  const specification = {
    name: 'raft-steps',
    ifValid: "All steps are those of Raft's specification",
    create: () => raftSteps({ nodes, preVote, stickToLeader }, new RaftReader(nodes)),
  };
  return [multiRaftSafety(inOrder), eachGroup(safety, steps), eachGroup(specification, steps)];
}
