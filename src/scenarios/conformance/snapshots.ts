import type { CaseDefinition } from './case.js';

/** The system gets its smallest limits for the log, which so many entries should exceed. */
const settings = { outrunsLog: true } as const;
const MANY = 36;

const S3_SERVES = 'then; S3 is elected by S2; S3 commits 1 with S2; read at S3 with S2';

export const SNAPSHOT_CASES: readonly CaseDefinition[] = [
  {
    name: 'vote-after-compaction',
    rule: 'A node compares logs by the end of its snapshot, also after a crash.',
    section: '§7',
    specifiedBy: ['HandleRequestVoteRequest'],
    properties: ['LeaderCompleteness'],
    settings,
    script: ['S2 restarts', ''].map(
      (restart) => `S1 commits ${MANY} with S2; S1 sends a heartbeat; ${restart}; S3 asks S2 for a vote
                    S2 is elected by S3; S2 sends a snapshot to S3; ${S3_SERVES}`,
    ),
  },
  {
    name: 'snapshot-meets-conflict',
    rule: 'A snapshot replaces the entries that conflict with it.',
    section: 'Figure 13',
    properties: ['LogMatching', 'StateMachineSafety'],
    settings,
    script: `write 12 at S1; S2 is elected by S3; S2 commits ${MANY} with S3; S3 is elected by S2 and S1
             S3 sends a snapshot to S1; then; S1 is elected by S2; S1 commits 1 with S2; read at S1 with S2`,
  },
  {
    name: 'late-snapshot',
    rule: 'A node rejects a request to install a snapshot that has an earlier term.',
    section: '§7',
    specifiedBy: ['TermMonotonic'],
    properties: ['StateMachineSafety'],
    settings,
    script: [
      `S1 commits ${MANY} with S2; S1 is elected by S2 and S3; hold the snapshot from S1 to S3`,
      // Entries that wait on their way to S3 would let it catch up. They end with its connection.
      `S3 crashes; S1 commits ${MANY} with S2; S1 keeps S2 as a follower; S3 restarts; hold the snapshot from S1 to S3; S1 pauses`,
    ].map((held) => `${held}; S2 is elected by S3; S2 commits 1 with S3; release; ${S3_SERVES}`),
  },
];
