import { behindLeader, type CaseDefinition, isRefused, some, takesOverWith, WITH_PRE_VOTES } from './case.js';

const ONE_LEADER = ['VoteOnce', 'ElectionSafety'] as const;
const COMPLETE = ['LeaderCompleteness'] as const;

/** S1 votes for S2, and S3 asks it in the same term. With pre-votes, S3 must have passed its own before that. */
function rivals(between: string): string[] {
  const asks = 'S3 asks S1 for a vote in the term of S2; S1 has refused S3';
  return [
    `S3 pauses; S2 is elected by S1; ${between}; S3 resumes; ${asks}`,
    `hold the pre-vote from S2 to S3; S2 is elected by S1; ${between}; release; ${asks}`,
    // A leader may refuse all candidates, so here S1 begins as a follower.
    `S1 restarts; S3 pauses; S2 is elected by S1; ${between}; S3 resumes; ${asks}`,
    `S2 is elected by S1; ${between}; ${asks}`,
  ];
}

/** With pre-votes, S3 loses nothing by a campaign that only finds its connection to the restarted S1 closed. */
export function preVotingRivalAround(crash: string): string[] {
  return rivals(`${crash}; S1 restarts; S3 campaigns again`).slice(1, 2);
}

/** Some servers lose their first request to a restarted node. S3 spends that one while S1 is down. */
function rivalsAround(crash: string): string[] {
  return [
    ...rivals(`${crash}; S1 restarts`).slice(0, 1),
    ...preVotingRivalAround(crash),
    `S3 pauses; S2 times out; S2 times out; S2 is elected by S1; ${crash}
     S3 resumes; S3 reaches the term before that of S2; S3 pauses
     S1 restarts; S3 resumes; S3 asks S1 for a vote in the term of S2; S1 has refused S3`,
    ...rivals(`${crash}; S1 restarts`).slice(2),
  ];
}

export const VOTE_CASES: readonly CaseDefinition[] = [
  {
    name: 'one-vote',
    rule: 'A node votes for one candidate in a term.',
    mistakes: ['votes-twice'],
    checkedBy: ['VoteOnce'],
    section: '§5.2',
    specifiedBy: ['HandleRequestVoteRequest'],
    properties: ONE_LEADER,
    covers: ['double-vote'],
    script: rivals(''),
  },
  {
    name: 'own-vote',
    rule: 'A candidate has voted for itself.',
    mistakes: ['no-own-vote'],
    checkedBy: ['VoteOnce'],
    section: '§5.2',
    specifiedBy: ['HandleRequestVoteRequest'],
    properties: ONE_LEADER,
    script: ['S2 times out', 'hold the pre-vote from S1 to S3; S2 times out; release'].map(
      (start) =>
        `${start}; S3 asks S2 for a vote in the term of S2; S2 has refused S3; then; S2 asks S3 for a vote in the term of S3`,
    ),
  },
  {
    name: 'vote-after-heartbeat',
    rule: "A node keeps its vote when it hears from that term's leader.",
    mistakes: ['heartbeat-clears-vote'],
    checkedBy: ['VoteOnce'],
    section: '§5.2',
    specifiedBy: ['HandleRequestVoteRequest'],
    properties: ONE_LEADER,
    script: [
      ...rivals('S2 reaches S1 once').slice(0, 2),
      // The voter lacks an entry, so it rejects a no-op that would put its log ahead.
      `S1 commits 1 with S2; S1 restarts; S1 pauses; S2 is elected by S3; S2 reaches S3 once
       S1 resumes; S1 asks S3 for a vote in the term of S2; S3 has refused S1`,
      `S1 commits 1 with S2; S1 restarts; hold the pre-vote from S2 to S1; S2 is elected by S3; S2 reaches S3 once
       release; S1 asks S3 for a vote in the term of S2; S3 has refused S1`,
      ...rivals('S2 reaches S1 once').slice(2),
    ],
  },
  {
    name: 'vote-after-crash',
    rule: 'A vote survives a crash.',
    mistakes: ['forgets-vote'],
    checkedBy: ['VoteSurvivesRestart'],
    section: 'Figure 2',
    specifiedBy: ['HandleRequestVoteRequest'],
    properties: ONE_LEADER,
    covers: ['vote-lost-on-restart'],
    script: rivalsAround('S1 crashes'),
  },
  {
    name: 'vote-after-power-failure',
    rule: 'A vote is on disk before it is sent.',
    mistakes: ['vote-unsynced', 'no-folder-sync'],
    checkedBy: ['VoteImpliesDurable', 'VoteSurvivesRestart'],
    section: 'Figure 2',
    specifiedBy: ['HandleRequestVoteRequest', 'PersistentBeforeAnswer'],
    properties: ONE_LEADER,
    covers: ['votes-before-sync'],
    script: rivalsAround('S1 loses power'),
  },
  {
    name: 'shorter-log',
    rule: 'A node refuses a candidate whose log ends earlier in the same term.',
    mistakes: ['compares-only-terms'],
    checkedBy: ['VoteImpliesUpToDate'],
    section: '§5.4.1',
    specifiedBy: ['HandleRequestVoteRequest'],
    properties: COMPLETE,
    covers: ['no-up-to-date-check'],
    script: `S1 commits 1 with S2; ${isRefused('S3', 'S2')}`,
  },
  {
    name: 'longer-older-log',
    rule: 'A node refuses a candidate whose log is longer, but ends in an earlier term.',
    mistakes: ['compares-only-lengths'],
    checkedBy: ['VoteImpliesUpToDate'],
    section: '§5.4.1',
    specifiedBy: ['HandleRequestVoteRequest'],
    properties: COMPLETE,
    script: `write 5 at S1; S2 is elected by S3; S2 commits 1 with S3
             ${isRefused('S1', 'S3', 'with a longer log')}`,
  },
  {
    name: 'vote-after-pre-vote',
    rule: 'A node compares the logs again after its pre-vote.',
    mistakes: ['trusts-pre-vote'],
    checkedBy: ['VoteImpliesUpToDate'],
    section: '§5.4.1',
    specifiedBy: ['HandleRequestVoteRequest'],
    properties: COMPLETE,
    script: [
      ...behindLeader('hold the pre-vote from S2 to S3', '').toReversed(),
      // A leader that checks its quorum has stepped down by then. S3 stays a term ahead of its next election.
      'S3 times out; hold the pre-vote from S2 to S3; S1 is elected by S2',
    ].map(
      (way) => `${way}; S1 commits 1 with S2; S2 gives up on its leader; release
                ${isRefused('S3', 'S2', 'after its pre-vote')}`,
    ),
    settings: WITH_PRE_VOTES,
  },
  {
    name: 'late-pre-vote',
    rule: 'A candidate does not count a pre-vote as a vote.',
    mistakes: ['counts-pre-votes'],
    checkedBy: ['ElectionQuorum'],
    section: '§5.2',
    specifiedBy: ['BecomeLeader'],
    properties: ['ElectionSafety'],
    covers: ['pre-votes-count-as-votes'],
    script: `hold the pre-vote from S2 to S3; S3 times out; release; S3 does not lead
             then; S2 is elected by S1; S2 commits 1 with S1`,
    settings: WITH_PRE_VOTES,
  },
  {
    name: 'half-of-the-votes',
    rule: 'Two of four nodes elect no leader.',
    mistakes: ['half-elects'],
    checkedBy: ['ElectionQuorum'],
    section: '§5.2',
    specifiedBy: ['BecomeLeader'],
    properties: ['ElectionSafety'],
    covers: ['half-is-a-quorum'],
    // If three nodes must commit, the only harm is a second leader in the same term.
    script: [
      `hold the pre-vote from S1 to S3; hold the pre-vote from S4 to S3; S2 asks S1 for a vote!
       release; S3 asks S4 for a vote in the term of S2`,
      `S3 pauses; S4 pauses; S2 times out; S2 times out; S2 asks S1 for a vote!; S2 pauses
       S3 resumes; S3 reaches the term of S2; S4 resumes; S3 asks S4 for a vote in the term of S2; S2 resumes`,
      'S2 asks S1 for a vote',
    ].map(
      (way) => `${way}; S2 does not lead
                then; S2 commits 1 with S1; S3 asks S4 for a vote; S3 commits 1 with S4; read at S3 with S4`,
    ),
  },
  {
    name: 'minority-of-the-votes',
    rule: 'Fewer nodes than a quorum elect no leader, however often they vote.',
    mistakes: ['counts-votes-twice'],
    checkedBy: ['ElectionQuorum', 'QuorumDistinct'],
    section: '§5.2',
    specifiedBy: ['BecomeLeader'],
    properties: ['ElectionSafety', ...COMPLETE],
    nodes: 5,
    script(quorums) {
      const few = some('S5 S3 S2', quorums.election - 2);
      if (!few) return quorums.election > 1 ? 'S4 campaigns again; S4 does not lead' : [];
      const asks = `S4 asks ${few} for a vote`;
      return `${few === 'S5' ? 'S4 or S5 asks the other for a vote' : asks}!; ${asks}; S4 does not lead
              then; ${takesOverWith('S1', 'S2 S3 S5', quorums)}; S4 reaches the term of S1; ${asks}; read at S4 with ${few}`;
    },
  },
  {
    name: 'votes-of-two-terms',
    rule: 'A candidate forgets its votes when it campaigns again.',
    mistakes: ['keeps-votes'],
    checkedBy: ['ElectionQuorum'],
    section: '§5.2',
    specifiedBy: ['BecomeLeader'],
    properties: ['ElectionSafety', ...COMPLETE],
    nodes: 5,
    script(quorums) {
      const first = some('S3 S2 S1', quorums.election - 2);
      if (!first) return [];
      const rival = takesOverWith('S1', 'S2 S3 S5', quorums);
      return [
        `S4 asks ${first} for a vote; S4 campaigns again; S4 asks S5 for a vote; S4 does not lead
         then; ${rival}; read at S4 with S5`,
        // This shows more harm. But with pre-votes, S4 can campaign only while its log is as good as the others'.
        `S4 asks ${first} for a vote; ${rival}
         S4 reaches the term of S1; S4 asks S5 for a vote; S4 does not lead; then; read at S4 with S5`,
      ].slice(0, rival.includes('S5') ? 1 : 2);
    },
  },
  {
    name: 'campaign-in-earlier-term',
    rule: 'A node tells a candidate of an earlier term its own, also in answer to a pre-vote.',
    mistakes: ['drops-old-pre-votes'],
    checkedBy: ['PreVoteAnswered'],
    section: 'after thesis §9.6',
    properties: [],
    settings: WITH_PRE_VOTES,
    script: `closed links lose their messages; S1 keeps S2 as a follower; S1 transfers to S3; an election timeout passes
             S1 commits 1 with S2!; S2 crashes; S1 restarts; the cluster recovers without S2`,
  },
];
