import type { Feature } from './features.js';

export interface DefectOfRaft {
  readonly statement: string;
  /** The feature that has the defect. Absent for Raft without features. */
  readonly of?: Feature;
  /** Another feature that the defect needs. */
  readonly with?: Feature;
  /**
   * The guard to remove: `GUARD` from all rules, or `RULE.GUARD` from one. A defect without this field changes an
   * effect instead.
   */
  readonly without?: string;
}

/** Bugs that can be switched on in the specification, to test that its invariants catch them. */
export const DEFECTS = {
  'double-vote': {
    without: 'NotVotedYet',
    statement: 'a server votes for every candidate, even if it has voted in this term (against §5.2)',
  },
  'no-up-to-date-check': {
    without: 'UpToDate',
    statement: "a server votes without comparing the candidate's log with its own (against §5.4.1)",
  },
  'vote-lost-on-restart': {
    without: 'KeepsVote',
    statement: 'votedFor is not persistent (against Figure 2)',
  },
  'half-is-a-quorum': {
    statement: 'half of the servers, rounded down, can elect a leader and commit entries (against §5.2)',
  },
  'commits-old-terms': {
    without: 'OfOwnTerm',
    statement: 'a leader commits entries of earlier terms by counting their copies (against §5.4.2)',
  },
  'no-previous-term-check': {
    statement: 'a follower accepts entries without comparing the term of the preceding entry (against §5.3)',
  },
  'keeps-conflicting-entries': {
    statement: 'a follower keeps an entry that conflicts with a new entry, and drops the new entry (against §5.3)',
  },
  'leader-overwrites': {
    statement: 'a new leader drops entries that it does not know to be committed (against §5.3)',
  },
  'pre-vote-raises-terms': {
    without: 'TermHasBegun',
    statement: 'a server that is asked for a pre-vote enters the term of the request (against thesis §9.6)',
    of: 'pre-vote',
  },
  'pre-votes-count-as-votes': {
    statement: 'a candidate counts its pre-votes as votes (against thesis §9.6)',
    of: 'pre-vote',
  },
  'campaigns-without-pre-votes': {
    without: 'HasPreVotes',
    statement: 'a server starts an election without the pre-votes of a quorum (against thesis §9.6)',
    of: 'pre-vote',
  },
  'compacts-uncommitted': {
    without: 'CoversApplied',
    statement: 'a snapshot contains entries that are not committed (against §7)',
    of: 'snapshots',
  },
  'snapshot-discards-suffix': {
    statement: 'a follower that installs a snapshot discards later entries although they match (against Figure 13)',
    of: 'snapshots',
  },
  'snapshot-keeps-conflicting-suffix': {
    statement: 'a follower that installs a snapshot keeps later entries although they conflict (against Figure 13)',
    of: 'snapshots',
  },
  'installs-older-snapshot': {
    without: 'IsNewer',
    statement: "a follower installs a snapshot that is older than the follower's state (against §7)",
    of: 'snapshots',
  },
  'no-deduplication': {
    statement: 'the state machine executes a retried request again (against thesis §6.3)',
    of: 'sessions',
  },
  'deduplicates-on-append': {
    statement:
      'only the leader checks for retries, before it appends them; the state machine executes them again (against thesis §6.3)',
    of: 'sessions',
  },
  'snapshot-omits-sessions': {
    statement: 'a snapshot does not record which requests were executed (against thesis §6.3)',
    of: 'sessions',
    with: 'snapshots',
  },
  'reads-leader-locally': {
    statement: 'a leader answers reads without confirming its leadership with a quorum (against thesis §6.4)',
    of: 'reads',
  },
  'reads-before-term-commit': {
    without: 'ReadsOwnTerm',
    statement: 'a leader answers reads before it has committed an entry of its term (against thesis §6.4)',
    of: 'reads',
  },
  'counts-old-rounds': {
    statement:
      'a leader confirms a read with responses to messages that it sent before the read began (against thesis §6.4)',
    of: 'reads',
  },
  'lease-without-drift-bound': {
    statement: 'a lease is as long as an election timeout, although clocks drift (against thesis §6.4.1)',
    of: 'leases',
  },
  'lease-from-answer': {
    statement: 'a lease begins when the response arrives, not when the message was sent (against thesis §6.4.1)',
    of: 'leases',
  },
  'no-stickiness': {
    without: 'HearsNoLeader',
    statement: 'a server that hears from a leader votes for another candidate (against thesis §4.2.3)',
    of: 'leases',
  },
  'sticks-to-leader-of-its-term-only': {
    without: 'HandleRequestVoteRequest.HearsNoLeader',
    statement:
      "a server that hears from a leader votes for another candidate if it is already in that candidate's term (against thesis §4.2.3)",
    of: 'leases',
  },
  'restart-forgets-leader': {
    statement: 'a server that heard from a leader just before it restarted may vote at once (against thesis §6.4.1)',
    of: 'leases',
  },
  'changes-before-term-commit': {
    without: 'CommittedInTerm',
    statement:
      'a leader changes the configuration before it has committed an entry of its term (against the 2015 correction to thesis §4.1)',
    of: 'membership',
  },
  'changes-overlap': {
    without: 'ChangeCommitted',
    statement: 'a leader changes the configuration again before the last change is committed (against thesis §4.1)',
    of: 'membership',
  },
  'removed-leader-counts-itself': {
    statement: 'a leader that has removed itself counts its own copies of entries (against thesis §4.2.2)',
    of: 'membership',
  },
  'uses-committed-configuration': {
    statement:
      'a server uses the latest configuration that it knows to be committed, instead of the latest in its log (against thesis §4.1)',
    of: 'membership',
  },
  'snapshot-omits-configuration': {
    without: 'HasConfiguration',
    statement:
      'a snapshot does not record the configuration, so a server returns to the initial configuration (against §7)',
    of: 'membership',
    with: 'snapshots',
  },
  'joint-needs-new-majority-only': {
    statement: 'in joint consensus, a majority of the new configuration decides alone (against §6)',
    of: 'joint-consensus',
  },
  'leaves-joint-uncommitted': {
    without: 'JointCommitted',
    statement: 'a leader ends joint consensus before the joint configuration is committed (against §6)',
    of: 'joint-consensus',
  },
  'learners-count': {
    statement: 'a leader counts learners toward election and commit quorums (against thesis §4.2.1)',
    of: 'learners',
  },
  'asks-server-behind': {
    without: 'HasWholeLog',
    statement: 'a leader tells a server to campaign before that server has caught up (against thesis §3.10)',
    of: 'transfer',
  },
  'votes-for-target-blindly': {
    statement:
      'during a leadership transfer, a server votes for the candidate without comparing logs (against thesis §3.10)',
    of: 'transfer',
  },
  'serves-while-transferring': {
    without: 'NoTransfer',
    statement: 'a leader takes requests while it transfers its leadership (against thesis §3.10)',
    of: 'transfer',
  },
  'keeps-lease-in-transfer': {
    statement: 'a leader keeps its lease when it tells another server to campaign (against thesis §6.4.1)',
    of: 'leases',
    with: 'transfer',
  },
  'lease-back-after-transfer': {
    statement:
      'a leader serves reads by lease again after a transfer failed, although its TimeoutNow may still arrive (against thesis §6.4.1)',
    of: 'leases',
    with: 'transfer',
  },
  'votes-before-sync': {
    without: 'OwnVoteDurable',
    statement: 'a server sends its vote before the vote is on disk (against Figure 2)',
    of: 'durability',
  },
  'acknowledges-before-sync': {
    statement: 'a follower acknowledges entries that are not on disk (against Figure 2)',
    of: 'durability',
  },
  'counts-unsynced-self': {
    statement: 'a leader counts its own copy of an entry before the entry is on its disk (against thesis §10.2.1)',
    of: 'durability',
  },
} as const satisfies Record<string, DefectOfRaft>;

export type Defect = keyof typeof DEFECTS;
