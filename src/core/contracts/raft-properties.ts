import { inManual, inSpec } from './property.js';

/** Figure 3 of the Raft paper. */
export const OF_RAFT = {
  ElectionSafety: inSpec('raft', 'Election Safety', 'A term has at most one leader.'),
  LeaderAppendOnly: inSpec('raft', 'Leader Append-Only', 'A leader never overwrites or deletes entries of its log.'),
  LogMatching: inSpec(
    'raft',
    'Log Matching',
    'Two logs with the same term at an index are identical up to that index.',
  ),
  LeaderCompleteness: inSpec(
    'raft',
    'Leader Completeness',
    'A committed entry is in the logs of the leaders of all later terms.',
  ),
  StateMachineSafety: inSpec('raft', 'State Machine Safety', 'No two nodes apply different entries at the same index.'),
} as const;

/** Two conditions on which those properties rest. The messages between servers show them directly. */
export const OF_RAFT_MESSAGES = {
  CommitQuorum: inManual('Commit quorum', 'raft-messages', 'An entry is committed only once a majority has stored it.'),
  VoteOnce: inSpec('raft', 'One vote in a term', 'A node votes for at most one candidate in a term.'),
} as const;

export const NEEDS_STEPS = "needs the nodes' steps (assay docs traces)";
export const NEEDS_COMMIT = 'no entry was committed';
export const NEEDS_LEADER_CHANGE = 'the leader never changed; try --nemesis kill:target=leader';

/** The key of the fact that lists the nodes whose logs lack their beginning. */
export const TRUNCATED_LOGS_FACT = 'logs without their beginning';
