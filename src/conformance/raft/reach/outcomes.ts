import type { CoverageClass } from '../../../core/contracts/coverage.js';

export type OutcomeCondition = 'preVote' | 'stickToLeader' | 'seen';
type Outcome = CoverageClass & { readonly kind: 'outcome'; readonly when?: OutcomeCondition };

interface Extra extends Pick<CoverageClass, 'rarity' | 'by'> {
  readonly when?: OutcomeCondition;
}

function outcome(name: string, source: string, statement: string, extra: Extra = {}): Outcome {
  return { kind: 'outcome', name, statement, source, ...extra };
}

const PRE_VOTE = { when: 'preVote' } as const;
const STICKY = { when: 'stickToLeader' } as const;
const SEEN = { when: 'seen' } as const;

/** Outcomes of votes and elections. */
const OF_VOTES = {
  voteGranted: outcome('vote granted', '§5.2', 'A server votes for a candidate other than itself.'),
  voteGrantedAgain: outcome(
    'vote granted again',
    '§5.2',
    'A server has already voted for a candidate, and grants the vote again when that candidate repeats its request.',
  ),
  voteGrantedShorter: outcome(
    'vote granted to a shorter log',
    '§5.4.1',
    "The candidate's log is shorter, but its last term is later. The last term takes priority over the length.",
  ),
  voteLowerTerm: outcome(
    'vote refused (lower term)',
    '§5.1',
    'The candidate asks for a vote in a term older than the current term of the server.',
  ),
  voteTaken: outcome(
    'vote refused (already given)',
    '§5.2',
    'The server has voted for another candidate in that term.',
  ),
  voteOlderLog: outcome(
    'vote refused (older log)',
    '§5.4.1',
    "The candidate's last term is earlier than the server's.",
  ),
  voteLongerOlderLog: outcome(
    'vote refused (longer, older log)',
    '§5.4.1',
    "The candidate's log is longer, but its last term is earlier. The last term takes priority over the length.",
  ),
  voteShorterLog: outcome(
    'vote refused (shorter log)',
    '§5.4.1',
    "The candidate's log is shorter than the server's, and both end with the same term.",
  ),
  voteIgnored: outcome(
    'vote refused (leader is heard)',
    'thesis §4.2.3',
    'A server ignores a vote request of a later term, because the server still hears from a leader.',
    STICKY,
  ),
  preVoteGranted: outcome('pre-vote granted', 'thesis §9.6', 'A server would vote for the pre-candidate.', PRE_VOTE),
  preVoteLowerTerm: outcome(
    'pre-vote refused (lower term)',
    'thesis §9.6',
    "The pre-candidate asks about a term that is not later than the server's own.",
    PRE_VOTE,
  ),
  preVoteStaleLog: outcome(
    'pre-vote refused (stale log)',
    'thesis §9.6',
    'The log of the pre-candidate is less up-to-date than that of the server.',
    PRE_VOTE,
  ),
  preVoteIgnored: outcome(
    'pre-vote refused (leader is heard)',
    'thesis §9.6',
    'The server refuses a pre-vote only because it still hears from a leader.',
    PRE_VOTE,
  ),
  grantCounted: outcome('grant counted', '§5.2', 'A candidate receives a vote for the first time.'),
  grantRepeated: outcome('grant repeated', '§5.2', 'A candidate receives a vote that it has already counted.'),
  grantLate: outcome('grant too late', '§5.2', 'A vote arrives after the candidate has won or lost.'),
  refusalHeard: outcome(
    'refusal heard',
    '§5.2',
    'A server learns that its vote request for the current term was refused.',
  ),
  electionTimedOut: outcome(
    'election timed out',
    '§5.2',
    'A candidate has neither won nor lost by the election timeout.',
  ),
  electionLostToTerm: outcome('election lost to a later term', '§5.1', 'A candidate learns of a later term.'),
  electionLostToLeader: outcome(
    'election lost to a leader',
    '§5.2',
    'A candidate hears from a leader of its own term.',
  ),
  preElectionTimedOut: outcome(
    'pre-election timed out',
    'thesis §9.6',
    'A pre-candidate has too few pre-votes by the election timeout.',
    PRE_VOTE,
  ),
  leaderDeposed: outcome('leader deposed by a later term', '§5.1', 'A leader learns of a later term.'),
  leaderStepsDown: outcome(
    'leader steps down by itself',
    'thesis §6.2',
    'A leader has not heard from a majority for an election timeout.',
    STICKY,
  ),
} as const satisfies Record<string, Outcome>;

/** Outcomes of replication, at followers and at leaders. */
const OF_ENTRIES = {
  appended: outcome('entries appended', '§5.3', 'A follower appends all entries at the end of its log.'),
  overlapped: outcome(
    'entries partly known',
    '§5.3',
    'A follower already has the first entries of a message, and appends the rest.',
  ),
  repeated: outcome(
    'entries all known',
    '§5.3',
    'A follower already has all entries of a message, and its log ends with them.',
  ),
  outrun: outcome(
    'entries old',
    '§5.3',
    'A follower already has all entries of a message, and must keep the entries that follow them. The message was delayed or duplicated.',
  ),
  truncated: outcome(
    'conflicting suffix dropped',
    '§5.3',
    'A follower drops a conflicting entry and all that follow it.',
    { rarity: 'uncommon', by: 'pause:target=leader' },
  ),
  shortened: outcome(
    'log becomes shorter',
    '§5.3',
    'A follower drops more entries than it appends. It must not keep any of the dropped entries.',
    { rarity: 'rare', by: 'pause:target=leader' },
  ),
  heartbeat: outcome('heartbeat', '§5.2', "A follower's log ends exactly at the prevLogIndex of a heartbeat."),
  heartbeatBefore: outcome(
    'heartbeat with entries behind it',
    '§5.3',
    "A follower's log continues past the prevLogIndex of a heartbeat. The later entries may differ from the leader's.",
  ),
  behindSnapshot: outcome(
    "entries from within the follower's snapshot",
    '§7',
    'A follower receives entries that begin at an index that its snapshot already covers.',
  ),
  rejectedLowerTerm: outcome(
    'entries rejected (lower term)',
    '§5.1',
    'A follower rejects entries from a leader whose term is over.',
    {
      rarity: 'uncommon',
      by: 'pause:target=leader',
    },
  ),
  rejectedShortLog: outcome(
    'entries rejected (log too short)',
    '§5.3',
    'A follower has no entry at the prevLogIndex of an AppendEntries request.',
    { rarity: 'uncommon', by: 'kill' },
  ),
  rejectedOtherTerm: outcome(
    'entries rejected (other term)',
    '§5.3',
    "The follower's entry at prevLogIndex has a term other than prevLogTerm.",
    { rarity: 'rare', by: 'partition:shape=isolate-leader,kill:target=leader' },
  ),
  commitFollowed: outcome(
    'follower commits what the leader did',
    'Figure 2',
    "A follower's commit index reaches the leader's.",
  ),
  commitLimited: outcome(
    'follower commits less than the leader did',
    'Figure 2',
    "The leader's commit index is beyond the last new entry, so the follower commits only up to that entry.",
  ),
  ackAdvanced: outcome('acknowledgement counted', '§5.3', 'A leader learns that a follower has further entries.'),
  ackRepeated: outcome(
    'acknowledgement repeated',
    '§5.3',
    'A leader receives an acknowledgement that adds nothing new.',
  ),
  ackRejected: outcome(
    'rejection heard',
    '§5.3',
    "A leader learns that a follower's log differs, and retries with earlier entries.",
  ),
  ackFormerTerm: outcome(
    'answer to a former leadership',
    '§5.1',
    'A leader receives a response from an earlier term, and must ignore that response.',
  ),
  committedOwn: outcome(
    'leader commits entries of its term',
    '§5.3',
    'A leader advances its commit index, and all newly committed entries are from its own term.',
  ),
  committedFormer: outcome(
    'leader commits entries of earlier terms',
    '§5.4.2',
    'A leader commits entries of earlier terms together with a later entry from its own term.',
    { rarity: 'uncommon', by: 'kill' },
  ),
} as const satisfies Record<string, Outcome>;

/** Outcomes of snapshots and restarts. */
const OF_STORAGE = {
  snapshotKeepsSuffix: outcome(
    'snapshot installed, suffix retained',
    '§7, Figure 13',
    'A server installs a snapshot whose last entry is in its log, and keeps the later entries.',
  ),
  snapshotDropsLog: outcome(
    'snapshot installed, log dropped',
    '§7, Figure 13',
    'A server installs a snapshot and keeps no entries, because no entry in its log follows on from the snapshot.',
    { rarity: 'rare', by: 'kill' },
  ),
  snapshotOld: outcome(
    'snapshot ignored (not newer)',
    '§7',
    'The server has already committed everything that the snapshot covers.',
  ),
  snapshotPiece: outcome(
    'snapshot in pieces',
    'Figure 13',
    'A server receives a snapshot chunk other than the last one.',
  ),
  snapshotPieceUnfit: outcome(
    'piece of a snapshot unfit',
    'Figure 13',
    'A snapshot chunk arrives twice or out of order.',
  ),
  snapshotRejected: outcome(
    'snapshot rejected (lower term)',
    '§5.1',
    'A leader whose term is over sends its snapshot.',
  ),
  restartWhole: outcome('restart with the whole log', 'Figure 2', 'A restarted server has all its entries.'),
  restartShort: outcome(
    'restart without an unsynced suffix',
    'Figure 2',
    'A restarted server has lost entries. It must not have acknowledged any of the lost entries.',
  ),
  restartForgets: outcome(
    'restart without an unsynced term or vote',
    'Figure 2',
    'A restarted server has lost its latest term or vote. It must not have sent that term or vote to any server.',
  ),
  restartVoted: outcome(
    'restart after voting in the same term',
    'Figure 2',
    'A restarted server has already voted in its term. It must not vote again.',
    { rarity: 'uncommon', by: 'kill' },
  ),
  restartFromSnapshot: outcome(
    'restart from a snapshot',
    '§7',
    'A restarted server has a snapshot, and a log that begins after it.',
  ),
} as const satisfies Record<string, Outcome>;

/** Outcomes of membership changes. */
const OF_CHANGES = {
  jointElection: outcome(
    'elected in joint consensus',
    'thesis §4.3',
    'A candidate wins with majorities of both configurations.',
    SEEN,
  ),
  changeUndone: outcome(
    'configuration undone',
    'thesis §4.1',
    'A follower drops an uncommitted configuration from its log, and returns to the previous configuration.',
    SEEN,
  ),
  leaderRemoved: outcome(
    'removed leader steps down',
    'thesis §4.2.2',
    'A leader commits its own removal without counting itself, and becomes a follower.',
    SEEN,
  ),
  snapshotConfigures: outcome(
    'configuration from a snapshot',
    '§7',
    'A server installs a snapshot whose configuration differs from the initial configuration.',
    SEEN,
  ),
  returnsEmpty: outcome(
    'return with an empty disk',
    'thesis §4.2.1',
    'A removed server has lost its disk and returns. It must not vote until its log shows that it belongs to the cluster.',
    SEEN,
  ),
} as const satisfies Record<string, Outcome>;

/**
 * Coverage points for the outcomes of Raft's decisions, with the reason for each: for example, "vote refused (older
 * log)". Some of these decisions are only in the paper, not in the specification.
 */
export const OUTCOME_COVERAGE = { ...OF_VOTES, ...OF_ENTRIES, ...OF_STORAGE, ...OF_CHANGES } as const;
