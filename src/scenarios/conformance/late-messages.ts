import { behindLeader, type CaseDefinition, S2_TAKES_OVER, serves } from './case.js';
import { reelected } from './logs.js';
import { preVotingRivalAround } from './votes.js';

// Each type of message arrives from an earlier term, at a node in each role. A held message delays all that follow it on
// its connection, so its sender and its receiver need a third node for everything in between.

type Late = Required<Pick<CaseDefinition, 'properties' | 'specifiedBy'>> & {
  readonly must: string;
  readonly at: Record<'follower' | 'candidate' | 'leader', Pick<CaseDefinition, 'script' | 'mistakes'>>;
};

const ENTRY = 'hold a new entry from S1 to S2';
const REQUEST = 'hold the vote request from S2 to S1';
const VOTE = 'hold the vote from S2 to S3';
const ACKNOWLEDGEMENT = 'write 1 at S1; hold the acknowledgement from S2 to S1; S1 replicates to S3';

const S1_LEADS_AGAIN = 'S3 is elected by S1; S3 replicates to S1; S1 is elected by S3';
const OVERWRITTEN = 'S2 has rejected S1; then; S1 asks S2 for a vote; S1 commits 1 with S2; read at S1 with S2';

/** S1 is the candidate, because a read may leave it with the longer log. */
const S1_RETURNS =
  'S3 has rejected S1; then; read at S1 with S3; S1 asks S3 for a vote; S1 commits 1 with S3; read at S1 with S3';

/** An answer need not show which request it accepts. The receiver's later messages show that it has lost entries. */
const OF_OLD_ENTRIES = [
  'AcceptAppendEntriesRequest',
  'TermMonotonic',
  'RequestVote',
  'RejectAppendEntriesRequest',
] as const;

/**
 * The witness that a node has not gone back to an earlier term, and the harm if it has. It then campaigns in a term that already
 * had a leader, and the other node, which never heard of that term, elects it.
 */
function keepsTerm(node: string, other: string): string {
  return `${node} keeps its term; then; ${other} resumes?; ${node} asks ${other} for a vote; ${node} commits 1 with ${other}`;
}

const LATE: Readonly<Record<string, Late>> = {
  entries: {
    must: 'rejects a request to append entries that has an earlier term',
    specifiedBy: OF_OLD_ENTRIES,
    properties: ['LeaderCompleteness', 'StateMachineSafety'],
    at: {
      follower: {
        mistakes: ['obeys-old-leaders'],
        script: `${ENTRY}; S3 is elected by S2; S3 commits 1 with S2; release to a follower of a later term; ${OVERWRITTEN}`,
      },
      candidate: {
        mistakes: ['obeys-old-leaders'],
        script: `${ENTRY}; S3 is elected by S2; S3 commits 1 with S2; S2 gives up on its leader
                 release to a candidate of a later term; ${OVERWRITTEN}`,
      },
      leader: {
        mistakes: ['obeys-old-leaders'],
        script: `${ENTRY}; S2 is elected by S3; S2 commits 1 with S3; release to a leader of a later term; ${OVERWRITTEN}`,
      },
    },
  },
  'vote request': {
    must: 'rejects a request for a vote that has an earlier term',
    specifiedBy: ['HandleRequestVoteRequest', 'TermMonotonic'],
    properties: ['VoteOnce', 'ElectionSafety'],
    at: inEachRole(REQUEST),
  },
  vote: {
    must: 'ignores a vote that was cast in an earlier term',
    specifiedBy: ['BecomeLeader'],
    properties: ['ElectionSafety', 'LeaderCompleteness'],
    at: {
      follower: {
        mistakes: ['counts-votes-in-any-role'],
        script: `${VOTE}; S1 is elected by S2 and S3; S1 commits 1 with S2; release to a follower of a later term
                 S3 does not lead; then; read at S3 with S1`,
      },
      candidate: {
        mistakes: ['counts-old-votes'],
        // With pre-votes, S3 can be a candidate only while its log is as good as the others'.
        script: [
          `${VOTE}; S3 times out; S1 is elected by S2; S1 commits 1 with S2; S3 reaches the term of S1
           release to a candidate of a later term; S3 does not lead; then; read at S3 with S1`,
          `${VOTE}; S3 times out; release to a candidate of a later term; S3 does not lead
           then; S1 is elected by S2; S1 commits 1 with S2`,
        ],
      },
      leader: {
        mistakes: ['takes-earlier-term'],
        script: ['S2 pauses', ''].map(
          (pause) => `${VOTE}; ${pause}; S3 times out; S3 is elected by S1; S3 replicates to S1; S1 is elected by S3
                      S1 replicates to S3; S3 is elected by S1; release to a leader of a later term; ${keepsTerm('S3', 'S2')}`,
        ),
      },
    },
  },
  acknowledgement: {
    must: 'ignores an acknowledgement that was sent in an earlier term',
    specifiedBy: ['AdvanceCommitIndex', 'TermMonotonic'],
    properties: ['CommitQuorum'],
    at: inEachRole(ACKNOWLEDGEMENT),
  },
};

/** S1 has led a later term since S2 sent the message. S2 is paused if it can be, so that it stays in its term. */
function inEachRole(hold: string): Late['at'] {
  const at = (role: string, afterwards: string) => ({
    mistakes: ['takes-earlier-term'],
    script: ['S2 pauses', ''].map(
      (pause) => `${hold}; ${pause}; ${S1_LEADS_AGAIN}; S1 replicates to S3; ${afterwards}
                  release to a ${role} of a later term; ${keepsTerm('S1', 'S2')}`,
    ),
  });
  return {
    follower: at('follower', 'S3 is elected by S1'),
    candidate: at('candidate', 'S3 is elected by S1; S1 gives up on its leader'),
    // A pre-vote may name the next term, so it shows only a fall by two terms or more.
    leader: at('leader', `${S1_LEADS_AGAIN}; S1 replicates to S3`),
  };
}

/** S1 still leads its old term, and reaches a node that has voted in a later one. */
function deposedLeader(restart: string): string[] {
  return behindLeader(
    `S2 is elected by S3; ${restart}`,
    `write 1 at S1; S1 reaches S3 once; S3 has rejected S1
     then; S1 commits 1 with S3; S2 commits 1 with S3; read at S2 with S3`,
  );
}

export const LATE_CASES: readonly CaseDefinition[] = [
  {
    name: 'deposed-leader',
    rule: 'A node rejects the leader of an earlier term, which then steps down.',
    mistakes: ['obeys-old-leaders'],
    checkedBy: ['StaleTerm'],
    section: '§5.1',
    specifiedBy: OF_OLD_ENTRIES,
    properties: ['ElectionSafety', 'LeaderCompleteness'],
    script: [
      // A held entry arrives even if its leader checks its quorum, and has stepped down since.
      `hold a new entry from S1 to S3; ${S2_TAKES_OVER}; release; ${S1_RETURNS}`,
      ...behindLeader(S2_TAKES_OVER, `write 1 at S1; S1 reaches S3 once; ${S1_RETURNS}`),
    ],
  },
  {
    name: 'term-after-crash',
    rule: 'A term survives a crash.',
    mistakes: ['forgets-term'],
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
    mistakes: ['always-truncates'],
    checkedBy: ['TruncateOnlyOnConflict', 'AckedEntryNotTruncated'],
    section: 'Figure 2',
    specifiedBy: ['RequestVote', 'RejectAppendEntriesRequest'],
    properties: ['LeaderCompleteness'],
    script: `${ENTRY}; S1 commits 1 with S2; release!; ${serves('S2', 'S3')}`,
  },
  ...Object.entries(LATE).flatMap(([message, { must, properties, specifiedBy, at }]) =>
    Object.entries(at).map(([role, own]) => ({
      name: `late-${message.replace(' ', '-')}-at-${role}`,
      rule: `A ${role} ${must}.`,
      section: '§5.1',
      specifiedBy,
      properties,
      ...own,
    })),
  ),
  {
    name: 'late-acknowledgement-of-replaced-entries',
    rule: 'A leader that was elected again does not count an acknowledgement of entries that it no longer has.',
    mistakes: ['counts-old-acknowledgements'],
    target: 'S2',
    section: '§5.1',
    specifiedBy: ['AdvanceCommitIndex'],
    properties: ['CommitQuorum'],
    // The leader then takes the follower's log for its own, and never mends it.
    harms: ['standstill'],
    // A leader with small batches sends a high index only once the earlier ones are acknowledged.
    ...reelected(
      ['', 'S1 replicates to S2; write 1 at S1; '].map((before) => `${before}hold the acknowledgement from S2 to S1`),
      'release to a leader of a later term',
    ),
  },
];
