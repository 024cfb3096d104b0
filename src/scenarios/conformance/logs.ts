import type { QuorumSizes } from 'assay/plugin';
import { type CaseDefinition, COMMITTED, isRefused, serves, some, UNANNOUNCED } from './case.js';

const SAME_LOGS = ['LogMatching', 'StateMachineSafety'] as const;

/** S1 has entries that S2 replaces. S2 is elected before it has any of its own, so its first message fits at once. */
const REPLACED = 'write 3 at S1; S2 is elected by S3; S2 commits 2 with S3; S2 overwrites the log of S1!';

const S1_SERVES = serves('S1', 'S2');

/** S1's log conflicts with that of a leader whose first message comes after the conflict. */
function conflicts(afterwards: string): string[] {
  const others = 'S2 is elected by S3; S2 commits 1 with S3; S2 commits 1 with S3';
  const repair = `S3 overwrites the log of S1!; S3 commits 1 with S1; S3 sends a heartbeat; ${afterwards}`;
  return [
    `write 5 at S1; ${others}; S3 is elected by S2 and S1; ${repair}`,
    `write 5 at S1; S1 pauses; ${others}; S3 is elected by S2; S1 resumes; ${repair}`,
  ];
}

/**
 * S1 leads again with a shorter log, and S2 has acknowledged indexes that S1 now fills with other entries. If two nodes commit,
 * no leader can lack those entries.
 */
export function reelected(
  acknowledgements: readonly string[],
  afterwards = '',
): Pick<CaseDefinition, 'nodes' | 'script'> {
  const script = ({ election, commit }: QuorumSizes): string[] => {
    if (election > 3 || commit < 3) return [];
    // A client may take its update to the next leader, whose log then grows as long.
    const ways = [
      ['', 'S4 and S5'],
      ['the clients give up', 'S4 and S5 and S1'],
      ['', 'S4 and S5 and S1'],
    ];
    return ways.flatMap(([wait, voters]) =>
      acknowledgements.map(
        (acknowledgement) =>
          `write 6 at S1; ${acknowledgement}; ${wait}
         S3 is elected by ${voters}; S3 commits 1 with ${some('S4 S5 S1', commit - 1)}; S3 overwrites the log of S1
         S1 is elected by S4 and S5 with a shorter log; write 5 at S1!; ${afterwards}
         S1 replicates to ${some('S4 S5 S3', commit - 2)}; S1 has committed nothing
         then; S3 is elected by S5 and S2; S3 commits 1 with S5 and S2; read at S3 with S5 and S2`,
      ),
    );
  };
  return { nodes: 5, script };
}

/** S1 and its followers are one node too few to commit. */
function commitByFew({ commit }: QuorumSizes): string | string[] {
  if (commit < 2) return [];
  const [few, rest] = [some('S2 S4 S5', commit - 2), some(commit > 3 ? 'S5' : 'S4 S5 S2', 5 - commit)];
  const entries = few
    ? `write 1 at S1; S1 replicates to ${few}!; write 1 at S1; S1 replicates to ${few}`
    : 'hold a new entry from S1 to S2';
  const harm = rest && `then; S3 is elected by ${rest}; S3 commits 1 with ${rest}; read at S3 with ${rest}`;
  return `${entries}; S1 has committed nothing; ${harm}`;
}

/**
 * A message must end within the old entries. The fixed backlogs put the end of a batch of 8 to 256 entries there if its size is
 * a power of two, and else show its size.
 */
function figure8(backlog: string): string {
  return `${backlog}; S2 is elected by S3; write 1 at S2
          S1 is elected by S3; S1 replicates old entries to S3; S1 has committed nothing
          then; S2 is elected by S3; S2 commits 1 with S3; read at S2 with S3`;
}

export const LOG_CASES: readonly CaseDefinition[] = [
  {
    name: 'commit-alone',
    rule: 'A leader commits nothing that only it has.',
    mistakes: ['commits-alone'],
    checkedBy: ['CommitQuorum'],
    section: '§5.3',
    specifiedBy: ['AdvanceCommitIndex'],
    properties: COMMITTED,
    script: `hold a new entry from S1 to S2; S1 has committed nothing
             then; S3 is elected by S2; S3 commits 1 with S2; read at S3 with S2`,
  },
  {
    name: 'entry-after-acknowledgement',
    rule: 'An acknowledgement covers only the entries that were sent.',
    mistakes: ['credits-whole-log'],
    section: '§5.3',
    specifiedBy: ['AdvanceCommitIndex'],
    properties: COMMITTED,
    script: `write 1 at S1; hold the acknowledgement from S2 to S1; write 1 at S1; release
             S1 has not acknowledged the update
             then; S2 is elected by S3; S2 commits 1 with S3; read at S2 with S3`,
  },
  {
    name: 'entry-after-crash',
    rule: 'An acknowledged entry survives a crash.',
    mistakes: ['buffers-entries'],
    checkedBy: ['LogSurvivesRestart'],
    section: 'Figure 2',
    specifiedBy: ['RequestVote', 'RejectAppendEntriesRequest'],
    properties: ['LeaderCompleteness'],
    script: `S1 commits 1 with S2!; S2 restarts; ${isRefused('S3', 'S2')}`,
  },
  {
    name: 'entry-after-power-failure',
    rule: 'An entry is on disk before it is acknowledged.',
    mistakes: ['entries-unsynced'],
    checkedBy: ['AckImpliesDurable'],
    section: 'Figure 2',
    specifiedBy: ['RequestVote', 'RejectAppendEntriesRequest', 'PersistentBeforeAnswer'],
    properties: ['LeaderCompleteness'],
    covers: ['acknowledges-before-sync'],
    script: `write 1 at S1; S1 replicates to S2!; S2 loses power; S1 sends a heartbeat; S2 restarts
             ${isRefused('S3', 'S2')}`,
  },
  {
    name: 'entry-of-leader',
    rule: "A leader's own copy is on disk before it counts.",
    mistakes: ['counts-unsynced-self'],
    section: 'thesis §10.2.1',
    specifiedBy: ['RequestVote'],
    properties: ['LeaderCompleteness'],
    covers: ['counts-unsynced-self'],
    script: `hold the syncs of S1; write 1 at S1; S1 offers its log to S2; S1 has not acknowledged the update
             then; S1 loses power; S1 restarts; S3 asks S1 for a vote; read at S3 with S1`,
  },
  {
    name: 'entry-of-leader-after-crash',
    rule: "A leader's own copy survives a crash.",
    mistakes: ['buffers-entries'],
    checkedBy: ['LogSurvivesRestart'],
    section: 'Figure 2',
    specifiedBy: ['RequestVote'],
    properties: ['LeaderCompleteness'],
    script: `S1 commits 1 with S2!; S1 restarts; ${isRefused('S3', 'S1')}`,
  },
  {
    name: 'new-leader-keeps-entries',
    rule: 'A new leader keeps the entries that it does not know to be committed.',
    mistakes: ['drops-uncommitted'],
    checkedBy: ['LeaderAppendOnly'],
    section: '§5.3',
    specifiedBy: ['AppendEntries'],
    properties: ['LeaderCompleteness'],
    covers: ['leader-overwrites'],
    script: `${UNANNOUNCED}; S2 is elected by S3!; S2 was behind
             ${serves('S2', 'S3')}`,
  },
  {
    name: 'rejection',
    rule: 'A rejection is no acknowledgement.',
    mistakes: ['rejection-counts'],
    section: '§5.3',
    specifiedBy: ['AdvanceCommitIndex'],
    properties: COMMITTED,
    script: `S1 commits 1 with S2; S2 is elected by S3; write 1 at S2; S2 is rejected by S3
             S2 has not acknowledged the update
             then; S1 is elected by S3; S1 commits 1 with S3; read at S1 with S3`,
  },
  {
    name: 'figure-8',
    rule: 'A leader does not commit an entry of an earlier term by counting its copies.',
    mistakes: ['commits-old-terms'],
    checkedBy: ['CommitRule'],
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
    mistakes: ['keeps-conflicts', 'answers-by-index'],
    section: '§5.3',
    specifiedBy: ['AcceptAppendEntriesRequest'],
    properties: [...SAME_LOGS, 'Linearizability'],
    covers: ['keeps-conflicting-entries'],
    script: [
      `${REPLACED}; S2 sends a heartbeat; ${S1_SERVES}`,
      `${REPLACED.replace('elected by S3', 'elected by S3 and S1')}; S2 sends a heartbeat; ${S1_SERVES}`,
    ],
  },
  {
    name: 'previous-term',
    rule: 'A follower takes entries only after one with the same index and term.',
    mistakes: ['ignores-previous-term', 'commits-before-check'],
    checkedBy: ['AckMatchesLeader'],
    section: '§5.3',
    specifiedBy: ['AcceptAppendEntriesRequest'],
    properties: SAME_LOGS,
    covers: ['no-previous-term-check'],
    script: conflicts(S1_SERVES),
  },
  {
    name: 'heartbeat-at-conflicting-log',
    rule: "A follower commits only entries that it knows to be the leader's.",
    mistakes: ['heartbeat-commits-all'],
    section: 'Figure 2',
    properties: ['StateMachineSafety'],
    script: ['S3', 'S3 and S1'].map(
      (voters) =>
        `write 5 at S1; S2 is elected by ${voters}; S2 commits 2 with S3; S2 sends only heartbeats to S1!
         S2 replicates to S1; ${S1_SERVES}`,
    ),
  },
  {
    name: 'longer-log-of-follower',
    rule: "A follower acknowledges only what matches the leader's log.",
    mistakes: ['acknowledges-own-log'],
    checkedBy: ['AckMatchesLeader'],
    section: '§5.3',
    specifiedBy: ['AcceptAppendEntriesRequest'],
    properties: COMMITTED,
    script: [
      // A leader's no-op would replace the longer log, so only its heartbeats may arrive.
      `write 6 at S1; S2 is elected by S3; S2 commits 1 with S3; S2 sends only heartbeats to S1!; write 1 at S2
       S2 has not acknowledged the update; then; S3 is elected by S1; S3 commits 1 with S1; read at S3 with S1`,
      ...['S3', 'S3 and S1'].map(
        (voters) =>
          `write 4 at S1; S2 is elected by ${voters}; hold the acknowledgement from S1 to S2; write 1 at S2
           release; S2 has not acknowledged the update
           then; S1 is elected by S3; S1 commits 1 with S3; read at S1 with S3`,
      ),
    ],
  },
  {
    name: 'uncommitted-after-crash',
    rule: 'A restarted node applies only committed entries.',
    mistakes: ['applies-all-at-start'],
    section: 'Figure 2',
    properties: ['StateMachineSafety'],
    script: [
      'S2 is elected by S3 and S1; S2 commits 1 with S3; S2 overwrites the log of S1',
      'S2 is elected by S3; S2 commits 1 with S3; S3 is elected by S2 and S1; S3 overwrites the log of S1; S3 replicates to S2',
    ].map((repair) => `write 3 at S1; S1 restarts!; ${repair}; ${S1_SERVES}`),
  },
  {
    name: 'replaced-after-crash',
    rule: 'Replaced entries do not return after a crash.',
    mistakes: ['replaced-entries-return'],
    section: '§5.3',
    specifiedBy: ['RequestVote'],
    properties: SAME_LOGS,
    script: [...conflicts('S1 loses power; S1 restarts'), ...conflicts('S1 restarts')].map(
      (way) => `${way}; ${S1_SERVES}`,
    ),
  },
  {
    name: 'commit-by-half',
    rule: 'What two of four nodes commit, the other two cannot overwrite.',
    mistakes: ['half-is-enough'],
    checkedBy: ['CommitQuorum'],
    section: '§5.3',
    specifiedBy: ['CommitByHalf'],
    properties: COMMITTED,
    nodes: 4,
    // One of the two halves must be too few.
    script: ({ election }) =>
      election > 2
        ? `write 1 at S1; S1 replicates to S2; S1 sends a heartbeat
           S3 or S4 asks the other for a vote; S3 does not lead; then; read at S3 with S4`
        : 'write 1 at S1; S1 replicates to S2; S1 has committed nothing; then; S3 or S4 is elected; read at S3 with S4',
  },
  {
    name: 'commit-by-minority',
    rule: 'Fewer nodes than a quorum commit nothing, however often they answer.',
    mistakes: ['counts-acknowledgements-twice'],
    checkedBy: ['CommitQuorum'],
    section: '§5.3',
    specifiedBy: ['AdvanceCommitIndex'],
    properties: COMMITTED,
    nodes: 5,
    script: commitByFew,
  },
  {
    name: 'reelected-leader',
    rule: 'A leader forgets the acknowledgements of its earlier terms.',
    mistakes: ['keeps-match'],
    section: 'Figure 2',
    specifiedBy: ['AdvanceCommitIndex'],
    properties: COMMITTED,
    ...reelected(['S1 replicates to S2']),
  },
  {
    name: 'lost-entries',
    rule: 'A leader sends entries again if they, or their answers, are lost with a connection.',
    mistakes: ['heartbeat-never-resumes', 'broken-calls-keep-slots'],
    harms: ['standstill'],
    target: 'S3',
    section: '§5.5',
    properties: [],
    // A leader may allow a few calls at once, and lose one of them with each connection.
    script: `S1 keeps S2 as a follower; hold a new entry from S1 to S3!; S3 restarts
             ${'hold a new entry from S1 to S3; S3 restarts; '.repeat(3)} S2 crashes
             the cluster recovers without S2`,
  },
];
