/**
 * The rules in the order in which violations are listed: Raft's five properties, then the nodes' duties and their timers.
 * Stories quote these sentences, and `assay docs` prints them.
 */
export const STATEMENTS = {
  ElectionSafety: 'At most one leader can be elected in a given term.',
  StateMachineSafety: 'No two nodes commit or apply different entries at the same index.',
  LeaderCompleteness: 'A committed entry is in the logs of the leaders of all later terms.',
  LogMatching: 'If two logs contain an entry with the same index and term, they are identical up to that index.',
  LeaderAppendOnly: 'A leader never overwrites or deletes entries in its log; it only appends new ones.',
  CommittedLogAppendOnly: 'A node never truncates committed entries.',
  StateHash: 'Nodes that have applied the same entries have the same state.',
  SnapshotContent: 'A snapshot contains the state as of its index.',
  SnapshotConfiguration: "A snapshot contains the cluster's configuration as of its index.",
  ConfigurationInUse: 'A node uses the latest configuration in its log.',
  ReadFreshness: 'A read reflects every entry that was committed before the read arrived.',
  LeaseDisjoint: 'The leases of two leaders never overlap.',
  VoteOnce: 'A node votes for at most one candidate per term, and does not forget its vote.',
  VoteImpliesUpToDate: 'A node votes only for a candidate whose log is at least as up to date as its own.',
  VoteImpliesDurable: 'A node syncs its vote to disk before it grants the vote.',
  VoteRefused: "A node does not refuse a vote that Raft's rules would grant.",
  PreVoteAnswered: 'A node answers every pre-vote request.',
  CandidateLog: "A candidate's vote request contains the true last index and term of its log.",
  ElectionQuorum: 'A node becomes leader only with votes from a majority.',
  QuorumDistinct: 'A majority counts each voter once.',
  TermMonotonic: "A node's term never decreases.",
  StaleTerm: 'A node rejects entries sent by the leader of an earlier term.',
  HigherTermEntered: 'A node that sees a higher term moves to that term.',
  LeaderStickiness: 'After hearing from a leader, a node ignores candidates for one election timeout.',
  LogSurvivesRestart: 'A restarted node still has the log entries that it had synced.',
  VoteSurvivesRestart: 'A restarted node still has the vote that it had synced.',
  CommitRule: 'A leader advances its commit index only to an entry of its own term.',
  CommitQuorum: 'A leader advances its commit index only to an entry that a majority stores.',
  AckImpliesDurable: 'A node syncs entries to disk before it acknowledges them.',
  AckMatchesLeader: "A follower acknowledges entries only if its log matches the leader's log.",
  AckedEntryNotTruncated:
    "A node truncates an entry that it has acknowledged only if it conflicts with the leader's log.",
  TruncateOnlyOnConflict: "A node truncates its log only where it conflicts with the leader's log.",
  AppliedContiguous: 'A node applies entries in log order, without gaps.',
  AppliedMonotonic: 'A node applies each entry once.',
  NoEarlyElection:
    'A node that hears from no leader waits for at least the election timeout before it starts an election.',
  TimelyElection: 'A node that hears from no leader starts an election within two election timeouts.',
  RandomTimeouts: 'The wait before an election is random.',
  StickinessEnds: 'One election timeout after it last heard from a leader, a node stops ignoring candidates.',
  VotersAsked: 'A candidate asks all voters for their votes within one heartbeat interval.',
  VotesCounted: 'A candidate that has a majority of votes acts on them within one heartbeat interval.',
  NoEarlyHeartbeat: "A leader's heartbeats are at least one heartbeat interval apart.",
  TimelyHeartbeat: "A leader's heartbeats are at most two heartbeat intervals apart.",
  NoEarlyStepDown: 'A leader steps down only after one election timeout without contact with a majority.',
  TimelyStepDown:
    'A leader without contact with a majority steps down within one election timeout and one heartbeat interval.',
  TransferTimeout:
    'A leader abandons an unfinished leadership transfer after one election timeout, at most one heartbeat interval late.',
  JointConsensusEnds:
    'Once a joint configuration is committed, the leader moves on to the new one within one heartbeat interval.',
} as const;

export type RaftRule = keyof typeof STATEMENTS;

export const RULES = Object.keys(STATEMENTS) as readonly RaftRule[];
