import { behindLeader, type CaseDefinition } from './case.js';
import { reelected } from './logs.js';
import { preVotingRivalAround } from './votes.js';

// Each type of message arrives from an earlier term, at a node in each role. A held message delays all that follow it on
// its connection, so its sender and its receiver need a third node for everything in between.

type Late = Required<Pick<CaseDefinition, 'properties' | 'specifiedBy'>> & { readonly must: string } & Record<
    'follower' | 'candidate' | 'leader',
    CaseDefinition['script']
  >;

const ENTRY = 'hold a new entry from S1 to S2';
const REQUEST = 'hold the vote request from S2 to S1';
const VOTE = 'hold the vote from S2 to S3';
const ACKNOWLEDGEMENT = 'write 1 at S1; hold the acknowledgement from S2 to S1';

const S1_LEADS_AGAIN = 'S3 is elected by S1; S3 replicates to S1; S1 is elected by S3';
const S1_FOLLOWS = 'S2 is elected by S3; S2 commits 1 with S3; S3 is elected by S2 and S1';
const OVERWRITTEN = 'then; S2 is elected by S1; S2 commits 1 with S1; read at S2 with S1';

const DEPOSED = 'S2 is elected by S3; S2 commits 1 with S3';
/** S1 is the candidate, because a read may leave it with the longer log. */
const S1_RETURNS = 'then; read at S1 with S3; S1 asks S3 for a vote; S1 commits 1 with S3; read at S1 with S3';

/** An answer need not show which request it accepts. The receiver's later messages show that it has lost entries. */
const OF_OLD_ENTRIES = [
  'AcceptAppendEntriesRequest',
  'TermMonotonic',
  'RequestVote',
  'RejectAppendEntriesRequest',
] as const;

const LATE: Readonly<Record<string, Late>> = {
  entries: {
    must: 'rejects a request to append entries that has an earlier term',
    specifiedBy: OF_OLD_ENTRIES,
    properties: ['LeaderCompleteness', 'StateMachineSafety'],
    follower: `${ENTRY}; S3 is elected by S2; S3 commits 1 with S2; release to a follower of a later term; ${OVERWRITTEN}`,
    candidate: `${ENTRY}; S3 is elected by S2; S3 commits 1 with S2; S2 gives up on its leader
                release to a candidate of a later term; ${OVERWRITTEN}`,
    leader: `${ENTRY}; S2 is elected by S3; S2 commits 1 with S3; release to a leader of a later term; ${OVERWRITTEN}`,
  },
  'vote request': {
    must: 'rejects a request for a vote that has an earlier term',
    specifiedBy: ['HandleRequestVoteRequest', 'TermMonotonic'],
    properties: ['VoteOnce', 'ElectionSafety'],
    follower: [
      `S3 times out; S3 times out; S3 is elected by S1`,
      `${S1_LEADS_AGAIN}; S1 replicates to S3; S3 is elected by S1`,
    ].map((later) => `${REQUEST}; ${later}; release to a follower of a later term; then; S2 asks S1 for a vote`),
    candidate: `${REQUEST}; S3 is elected by S1; S3 replicates to S1; S1 times out; release to a candidate of a later term`,
    leader: `${REQUEST}; ${S1_LEADS_AGAIN}; release to a leader of a later term; then; S1 commits 1 with S3`,
  },
  vote: {
    must: 'ignores a vote that was cast in an earlier term',
    specifiedBy: ['BecomeLeader'],
    properties: ['ElectionSafety', 'LeaderCompleteness'],
    follower: `${VOTE}; S1 is elected by S2 and S3; S1 commits 1 with S2; release to a follower of a later term
               then; read at S3 with S1`,
    // With pre-votes, S3 can be a candidate only while its log is as good as the others'.
    candidate: [
      `${VOTE}; S3 times out; S1 is elected by S2; S1 commits 1 with S2; S3 reaches the term of S1
       release to a candidate of a later term; then; read at S3 with S1`,
      `${VOTE}; S3 times out; release to a candidate of a later term; then; S1 is elected by S2; S1 commits 1 with S2`,
    ],
    leader: `${VOTE}; S3 times out; S3 is elected by S1; write 1 at S3; release to a leader of a later term
             then; S3 commits 1 with S1`,
  },
  acknowledgement: {
    must: 'ignores an acknowledgement that was sent in an earlier term',
    specifiedBy: ['AdvanceCommitIndex'],
    properties: ['CommitQuorum'],
    follower: `${ACKNOWLEDGEMENT}; ${S1_FOLLOWS}; release to a follower of a later term; then; read at S1`,
    candidate: `${ACKNOWLEDGEMENT}; ${S1_FOLLOWS}; S1 gives up on its leader; release to a candidate of a later term; then; read at S1`,
    leader: `${ACKNOWLEDGEMENT}; S2 is elected by S3; S1 is elected by S3; write 1 at S1
             release to a leader of a later term; S1 sends a heartbeat
             then; S2 is elected by S3; S2 commits 1 with S3; read at S2 with S3`,
  },
};

/** S1 still leads its old term, and reaches a node that has voted in a later one. */
function deposedLeader(restart: string): string[] {
  return behindLeader(
    `S2 is elected by S3; ${restart}`,
    `write 1 at S1; S1 reaches S3 once
     then; S1 commits 1 with S3; S2 commits 1 with S3; read at S2 with S3`,
  );
}

export const LATE_CASES: readonly CaseDefinition[] = [
  {
    name: 'deposed-leader',
    rule: 'A node rejects the leader of an earlier term, which then steps down.',
    section: '§5.1',
    specifiedBy: OF_OLD_ENTRIES,
    properties: ['ElectionSafety', 'LeaderCompleteness'],
    script: [
      // A held entry arrives even if its leader checks its quorum, and has stepped down since.
      `hold a new entry from S1 to S3; ${DEPOSED}; release; ${S1_RETURNS}`,
      ...behindLeader(DEPOSED, `write 1 at S1; S1 reaches S3 once; ${S1_RETURNS}`),
    ],
  },
  {
    name: 'term-after-crash',
    rule: 'A term survives a crash.',
    section: 'Figure 2',
    specifiedBy: ['TermMonotonic'],
    properties: ['ElectionSafety', 'LeaderCompleteness'],
    script: [
      ...deposedLeader('S3 restarts'),
      ...deposedLeader('S3 loses power; S3 restarts'),
      // If the deposed leader has stepped down, a rival shows it: to a node that has forgotten its term, that term is new.
      ...preVotingRivalAround('S1 crashes'),
    ],
  },
  {
    name: 'overtaken-entries',
    rule: 'A follower does not shorten its log for a message that a later one has overtaken.',
    section: 'Figure 2',
    specifiedBy: ['RequestVote', 'RejectAppendEntriesRequest'],
    properties: ['LeaderCompleteness'],
    script: `${ENTRY}; S1 commits 1 with S2; release; then; S2 is elected by S3; S2 commits 1 with S3; read at S2 with S3`,
  },
  ...Object.entries(LATE).flatMap(([message, { must, properties, specifiedBy, ...scripts }]) =>
    Object.entries(scripts).map(([role, script]) => ({
      name: `late-${message.replace(' ', '-')}-at-${role}`,
      rule: `A ${role} ${must}.`,
      section: '§5.1',
      specifiedBy,
      properties,
      script,
    })),
  ),
  {
    name: 'late-acknowledgement-of-replaced-entries',
    rule: 'A leader that was elected again does not count an acknowledgement of entries that it no longer has.',
    section: '§5.1',
    specifiedBy: ['AdvanceCommitIndex'],
    properties: ['CommitQuorum'],
    script: reelected('hold the acknowledgement from S2 to S1', 'release to a leader of a later term'),
  },
];
