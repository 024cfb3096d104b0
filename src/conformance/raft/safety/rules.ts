import type { RaftMessage } from '../../../../spec/raft/messages.js';
import type { Server } from '../../../../spec/raft/server.js';
import type { Rule } from '../../../../spec/specification.js';
import type { SafetyChecker } from '../../engine/safety-checker.js';

/** @param section of the Raft paper, unless it says "thesis". With "after", the rule has a bound that the source lacks. */
function rule(section: string, statement: string): Omit<Rule, 'name'> {
  return { section, statement };
}

/**
 * The rules in the order in which violations are listed: Raft's five properties, then the nodes' duties and their timers.
 * Stories quote these sentences, and `assay docs` prints them.
 */
export const SAFETY_RULES = {
  ElectionSafety: rule('§5.2', 'At most one leader can be elected in a given term.'),
  StateMachineSafety: rule('§5.4.3', 'No two nodes commit or apply different entries at the same index.'),
  LeaderCompleteness: rule('§5.4', 'A committed entry is in the logs of the leaders of all later terms.'),
  LogMatching: rule(
    '§5.3',
    'If two logs contain an entry with the same index and term, they are identical up to that index.',
  ),
  LeaderAppendOnly: rule('§5.3', 'A leader never overwrites or deletes entries in its log; it only appends new ones.'),
  CommittedLogAppendOnly: rule('§5.3', 'A node never truncates committed entries.'),
  StateHash: rule('§2', 'Nodes that have applied the same entries have the same state.'),
  SnapshotContent: rule('§7', 'A snapshot contains the state as of its index.'),
  SnapshotConfiguration: rule('§7', "A snapshot contains the cluster's configuration as of its index."),
  ConfigurationInUse: rule('thesis §4.1', 'A node uses the latest configuration in its log.'),
  ReadFreshness: rule('§8', 'A read reflects every entry that was committed before the read arrived.'),
  LeaseDisjoint: rule('thesis §6.4.1', 'The leases of two leaders never overlap.'),
  VoteOnce: rule('§5.2', 'A node votes for at most one candidate per term, and does not forget its vote.'),
  VoteImpliesUpToDate: rule(
    '§5.4.1',
    'A node votes only for a candidate whose log is at least as up to date as its own.',
  ),
  VoteImpliesDurable: rule('Figure 2', 'A node syncs its vote to disk before it grants the vote.'),
  VoteRefused: rule('Figure 2', "A node does not refuse a vote that Raft's rules would grant."),
  PreVoteAnswered: rule('thesis §9.6', 'A node answers every pre-vote request.'),
  CandidateLog: rule('§5.4.1', "A candidate's vote request contains the true last index and term of its log."),
  ElectionQuorum: rule('§5.2', 'A node becomes leader only with votes from a majority.'),
  QuorumDistinct: rule('§5.2', 'A majority counts each voter once.'),
  TermMonotonic: rule('§5.1', "A node's term never decreases."),
  StaleTerm: rule('§5.1', 'A node rejects entries sent by the leader of an earlier term.'),
  HigherTermEntered: rule('§5.1', 'A node that sees a higher term moves to that term.'),
  LeaderStickiness: rule(
    'thesis §4.2.3',
    'After hearing from a leader, a node ignores candidates for one election timeout.',
  ),
  LogSurvivesRestart: rule('Figure 2', 'A restarted node still has the log entries that it had synced.'),
  VoteSurvivesRestart: rule('Figure 2', 'A restarted node still has the vote that it had synced.'),
  CommitRule: rule('§5.4.2', 'A leader advances its commit index only to an entry of its own term.'),
  CommitQuorum: rule('§5.3', 'A leader advances its commit index only to an entry that a majority stores.'),
  AckImpliesDurable: rule('Figure 2', 'A node syncs entries to disk before it acknowledges them.'),
  AckMatchesLeader: rule('§5.3', "A follower acknowledges entries only if its log matches the leader's log."),
  AckedEntryNotTruncated: rule(
    '§5.3',
    "A node truncates an entry that it has acknowledged only if it conflicts with the leader's log.",
  ),
  TruncateOnlyOnConflict: rule('§5.3', "A node truncates its log only where it conflicts with the leader's log."),
  AppliedContiguous: rule('Figure 2', 'A node applies entries in log order, without gaps.'),
  AppliedMonotonic: rule('Figure 2', 'A node applies each entry once.'),
  NoEarlyElection: rule(
    '§5.2',
    'A node that hears from no leader waits for at least the election timeout before it starts an election.',
  ),
  TimelyElection: rule(
    'after §5.2',
    'A node that hears from no leader starts an election within two election timeouts.',
  ),
  RandomTimeouts: rule('§5.2', 'The wait before an election is random.'),
  StickinessEnds: rule(
    'thesis §4.2.3',
    'One election timeout after it last heard from a leader, a node stops ignoring candidates.',
  ),
  VotersAsked: rule('after Figure 2', 'A candidate asks all voters for their votes within one heartbeat interval.'),
  VotesCounted: rule(
    'after §5.2',
    'A candidate that has a majority of votes acts on them within one heartbeat interval.',
  ),
  NoEarlyHeartbeat: rule('after §5.2', "A leader's heartbeats are at least one heartbeat interval apart."),
  TimelyHeartbeat: rule('after §5.2', "A leader's heartbeats are at most two heartbeat intervals apart."),
  NoEarlyStepDown: rule(
    'thesis §6.2',
    'A leader steps down only after one election timeout without contact with a majority.',
  ),
  TimelyStepDown: rule(
    'after thesis §6.2',
    'A leader without contact with a majority steps down within one election timeout and one heartbeat interval.',
  ),
  TransferTimeout: rule(
    'after thesis §3.10',
    'A leader abandons an unfinished leadership transfer after one election timeout, at most one heartbeat interval late.',
  ),
  JointConsensusEnds: rule(
    'after thesis §4.3',
    'Once a joint configuration is committed, the leader moves on to the new one within one heartbeat interval.',
  ),
} as const;

export type RaftRule = keyof typeof SAFETY_RULES;

/** Where the rules report their violations. */
export type RaftFindings = SafetyChecker<Server, RaftMessage, RaftRule>;
