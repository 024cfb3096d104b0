import type { CaseDefinition } from './case.js';

const SAME_LOGS = ['LogMatching', 'StateMachineSafety'] as const;
const COMMITTED = ['CommitQuorum', 'LeaderCompleteness'] as const;

/** S1 has entries that S2 replaces. S2 is elected before it has any of its own, so its first message fits at once. */
const REPLACED = 'write 3 at S1; S2 is elected by S3; S2 commits 2 with S3; S2 overwrites the log of S1';

/** Shows what S1 has applied. */
const S1_SERVES = 'S1 is elected by S2; S1 commits 1 with S2; read at S1 with S2';

/** S1's log conflicts with that of a leader whose first message comes after the conflict. */
function conflicts(afterwards: string): string[] {
  const others = 'S2 is elected by S3; S2 commits 1 with S3; S2 commits 1 with S3';
  const repair = `S3 overwrites the log of S1; S3 commits 1 with S1; S3 sends a heartbeat; ${afterwards}`;
  return [
    `write 5 at S1; ${others}; S3 is elected by S2 and S1; ${repair}`,
    `write 5 at S1; S1 pauses; ${others}; S3 is elected by S2; S1 resumes; ${repair}`,
  ];
}

/** S1 leads again with a shorter log, and S2 has acknowledged indexes that S1 now fills with other entries. */
export function reelected(acknowledgement: string, afterwards = ''): string[] {
  // A client may take its update to the next leader, whose log then grows as long.
  const ways = [
    ['', 'S4 and S5'],
    ['the clients give up', 'S4 and S5 and S1'],
    ['', 'S4 and S5 and S1'],
  ];
  return ways.map(
    ([wait, voters]) =>
      `write 6 at S1; ${acknowledgement}; ${wait}
       S3 is elected by ${voters}; S3 commits 1 with S4 and S5; S3 overwrites the log of S1
       S1 is elected by S4 and S5 with a shorter log; write 5 at S1; ${afterwards}; S1 replicates to S4; S1 sends a heartbeat
       then; S3 is elected by S5 and S2; S3 commits 1 with S5 and S2; read at S3 with S5 and S2`,
  );
}

/**
 * A message must end within the old entries. The fixed backlogs put the end of a batch of 8 to 256 entries there if its size is
 * a power of two, and else show its size.
 */
function figure8(backlog: string): string {
  return `${backlog}; S2 is elected by S3; write 1 at S2
          S1 is elected by S3; S1 replicates old entries to S3; S1 sends a heartbeat
          then; S2 is elected by S3; S2 commits 1 with S3; read at S2 with S3`;
}

export const LOG_CASES: readonly CaseDefinition[] = [
  {
    name: 'commit-alone',
    rule: 'A leader commits nothing that only it has.',
    section: '§5.3',
    specifiedBy: ['AdvanceCommitIndex'],
    properties: COMMITTED,
    script: `hold a new entry from S1 to S2; S1 sends a heartbeat
             then; S3 is elected by S2; S3 commits 1 with S2; read at S3 with S2`,
  },
  {
    name: 'entry-after-acknowledgement',
    rule: 'An acknowledgement covers only the entries that were sent.',
    section: '§5.3',
    specifiedBy: ['AdvanceCommitIndex'],
    properties: COMMITTED,
    script: `write 1 at S1; hold the acknowledgement from S2 to S1; write 1 at S1; release; S1 sends a heartbeat
             then; S2 is elected by S3; S2 commits 1 with S3; read at S2 with S3`,
  },
  {
    name: 'entry-after-crash',
    rule: 'An acknowledged entry survives a crash.',
    section: 'Figure 2',
    specifiedBy: ['RequestVote', 'RejectAppendEntriesRequest'],
    properties: ['LeaderCompleteness'],
    script: 'S1 commits 1 with S2; S2 restarts; S3 asks S2 for a vote; then; read at S3 with S2',
  },
  {
    name: 'entry-after-power-failure',
    rule: 'An entry is on disk before it is acknowledged.',
    section: 'Figure 2',
    specifiedBy: ['RequestVote', 'RejectAppendEntriesRequest', 'PersistentBeforeAnswer'],
    properties: ['LeaderCompleteness'],
    covers: ['acknowledges-before-sync'],
    script: `write 1 at S1; S1 replicates to S2; S2 loses power; S1 sends a heartbeat; S2 restarts
             S3 asks S2 for a vote; then; read at S3 with S2`,
  },
  {
    name: 'entry-of-leader',
    rule: "A leader's own copy is on disk before it counts.",
    section: 'thesis §10.2.1',
    specifiedBy: ['RequestVote'],
    properties: ['LeaderCompleteness'],
    covers: ['counts-unsynced-self'],
    script: `the disk of S1 slows down; S1 keeps S2 as a follower; write 1 at S1; S1 replicates to S2; S1 loses power
             S1 restarts; S3 asks S1 for a vote; then; read at S3 with S1`,
  },
  {
    name: 'entry-of-leader-after-crash',
    rule: "A leader's own copy survives a crash.",
    section: 'Figure 2',
    specifiedBy: ['RequestVote'],
    properties: ['LeaderCompleteness'],
    script: 'S1 commits 1 with S2; S1 restarts; S3 asks S1 for a vote; then; read at S3 with S1',
  },
  {
    name: 'new-leader-keeps-entries',
    rule: 'A new leader keeps the entries that it does not know to be committed.',
    section: '§5.3',
    specifiedBy: ['AppendEntries'],
    properties: ['LeaderCompleteness'],
    covers: ['leader-overwrites'],
    script: 'S1 commits 1 with S2; S2 is elected by S3; S2 commits 1 with S3; read at S2 with S3',
  },
  {
    name: 'rejection',
    rule: 'A rejection is no acknowledgement.',
    section: '§5.3',
    specifiedBy: ['AdvanceCommitIndex'],
    properties: COMMITTED,
    script: `S1 commits 1 with S2; S2 is elected by S3; write 1 at S2; S2 is rejected by S3; S2 sends a heartbeat
             then; S1 is elected by S3; S1 commits 1 with S3; read at S1 with S3`,
  },
  {
    name: 'figure-8',
    rule: 'A leader does not commit an entry of an earlier term by counting its copies.',
    section: '§5.4.2',
    specifiedBy: ['AdvanceCommitIndex'],
    properties: ['LeaderCompleteness', 'StateMachineSafety'],
    covers: ['commits-old-terms'],
    script: [
      'write 1 at S1',
      'S1 commits 56 with S2; write 14 at S1',
      'S1 commits 248 with S2; write 14 at S1',
      'S1 commits almost a batch with S2; write 14 at S1',
    ].map(figure8),
  },
  {
    name: 'replaced-entries',
    rule: 'A deposed leader neither applies its replaced entries nor acknowledges them to its clients.',
    section: '§5.3',
    specifiedBy: ['AcceptAppendEntriesRequest'],
    properties: [...SAME_LOGS, 'Linearizability'],
    covers: ['keeps-conflicting-entries'],
    script: [
      `${REPLACED}; then; S2 sends a heartbeat; ${S1_SERVES}`,
      `${REPLACED.replace('elected by S3', 'elected by S3 and S1')}; then; S2 sends a heartbeat; ${S1_SERVES}`,
    ],
  },
  {
    name: 'previous-term',
    rule: 'A follower takes entries only after one with the same index and term.',
    section: '§5.3',
    specifiedBy: ['AcceptAppendEntriesRequest'],
    properties: SAME_LOGS,
    covers: ['no-previous-term-check'],
    script: conflicts(`then; ${S1_SERVES}`),
  },
  {
    name: 'heartbeat-at-conflicting-log',
    rule: "A follower commits only entries that it knows to be the leader's.",
    section: 'Figure 2',
    properties: ['StateMachineSafety'],
    script: ['S3', 'S3 and S1'].map(
      (voters) =>
        `write 5 at S1; S2 is elected by ${voters}; S2 commits 2 with S3; S2 sends only heartbeats to S1
         then; S2 replicates to S1; ${S1_SERVES}`,
    ),
  },
  {
    name: 'longer-log-of-follower',
    rule: "A follower acknowledges only what matches the leader's log.",
    section: '§5.3',
    specifiedBy: ['AcceptAppendEntriesRequest'],
    properties: COMMITTED,
    script: [
      ...['S3', 'S3 and S1'].map(
        (voters) =>
          `write 4 at S1; S2 is elected by ${voters}; hold the acknowledgement from S1 to S2; write 1 at S2
           release; S2 sends a heartbeat; then; S1 is elected by S3; S1 commits 1 with S3; read at S1 with S3`,
      ),
      // A leader's no-op would replace the longer log, so only its heartbeats may arrive.
      `write 6 at S1; S2 is elected by S3; S2 commits 1 with S3; S2 sends only heartbeats to S1; write 1 at S2
       S2 sends a heartbeat; then; S3 is elected by S1; S3 commits 1 with S1; read at S3 with S1`,
    ],
  },
  {
    name: 'uncommitted-after-crash',
    rule: 'A restarted node applies only committed entries.',
    section: 'Figure 2',
    properties: ['StateMachineSafety'],
    script: [
      'S2 is elected by S3 and S1; S2 commits 1 with S3; S2 overwrites the log of S1',
      'S2 is elected by S3; S2 commits 1 with S3; S3 is elected by S2 and S1; S3 overwrites the log of S1; S3 replicates to S2',
    ].map((repair) => `write 3 at S1; S1 restarts; ${repair}; then; ${S1_SERVES}`),
  },
  {
    name: 'replaced-after-crash',
    rule: 'Replaced entries do not return after a crash.',
    section: '§5.3',
    specifiedBy: ['RequestVote'],
    properties: SAME_LOGS,
    script: [...conflicts('S1 loses power; S1 restarts'), ...conflicts('S1 restarts')].map(
      (way) => `${way}; then; S1 asks S2 for a vote; S1 commits 1 with S2; read at S1 with S2`,
    ),
  },
  {
    name: 'commit-by-half',
    rule: 'What two of four nodes commit, the other two cannot overwrite.',
    section: '§5.3',
    specifiedBy: ['CommitByHalf'],
    properties: COMMITTED,
    script: `write 1 at S1; S1 replicates to S2; S1 sends a heartbeat
             then; S3 asks S4 for a vote; read at S3 with S4`,
  },
  {
    name: 'commit-by-minority',
    rule: 'Two of five nodes commit nothing, however often one of them answers.',
    section: '§5.3',
    specifiedBy: ['AdvanceCommitIndex'],
    properties: COMMITTED,
    script: `write 1 at S1; S1 replicates to S2; write 1 at S1; S1 replicates to S2; S1 sends a heartbeat; S1 sends a heartbeat
             then; S3 is elected by S4 and S5; S3 commits 1 with S4 and S5; read at S3 with S4 and S5`,
  },
  {
    name: 'reelected-leader',
    rule: 'A leader forgets the acknowledgements of its earlier terms.',
    section: 'Figure 2',
    specifiedBy: ['AdvanceCommitIndex'],
    properties: COMMITTED,
    script: reelected('S1 replicates to S2'),
  },
];
