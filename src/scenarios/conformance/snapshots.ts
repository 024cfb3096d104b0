import { type CaseDefinition, isRefused, serves } from './case.js';

/** The system gets its smallest limits for the log, which so many entries should exceed. */
export const OUTRUNS_LOG = { outrunsLog: true } as const;
export const MANY = 36;

/** How it shows that a snapshot has cost a node entries or state. */
const LOST_STATE = ['LeaderCompleteness', 'LogMatching', 'StateMachineSafety', 'standstill'];

const OF_SNAPSHOTS = { section: '§7', properties: ['StateMachineSafety'], settings: OUTRUNS_LOG } as const;

/** S3 needs a snapshot. Entries that wait on their way would let it catch up, so they end with its connection. */
const LAGS = `S3 crashes; S1 commits ${MANY} with S2; S1 keeps S2 as a follower; S3 restarts`;

/** A leader may keep its old entries for a while, as etcd does after it has sent a snapshot. A restart drops them. */
const LAGS_AFTER_RESTART = `S3 crashes; S1 commits ${MANY} with S2; S1 restarts; S1 is elected by S2; S1 commits 1 with S2
                            S1 keeps S2 as a follower; S3 restarts`;

/** Both ways in which S3 comes to need a snapshot, each followed by these steps. */
function lagging(steps: string): string[] {
  return [LAGS, LAGS_AFTER_RESTART].map((way) => `${way}; ${steps}`);
}

/** A later snapshot overtakes one that is held. Many leaders wait for the first, so these cases cost no property its tick. */
const OVERTAKEN = `${LAGS}; hold the snapshot from S1 to S3; S1 commits ${MANY} with S2; S1 sends a snapshot to S3`;

/** S1 has entries that S2 replaces, and S2 has dropped the place where their logs part. */
function conflicts(entries: string): string {
  return `${entries}; S2 is elected by S3; S2 commits ${MANY} with S3; S3 is elected by S2 and S1; S3 keeps S2 as a follower`;
}

const LONG_CONFLICT = conflicts('write 15 at S1; write 15 at S1; write 15 at S1');

export const SNAPSHOT_CASES: readonly CaseDefinition[] = [
  {
    ...OF_SNAPSHOTS,
    name: 'vote-after-compaction',
    rule: 'A node compares logs by the end of its snapshot, also after a crash.',
    mistakes: ['forgets-term-of-snapshot'],
    specifiedBy: ['HandleRequestVoteRequest'],
    properties: ['LeaderCompleteness'],
    script: ['S2 takes a snapshot!; S2 restarts', 'S2 restarts', ''].map(
      (restart) => `S1 commits ${MANY} with S2; S1 keeps S2 as a follower; S1 sends a heartbeat
                    S1 loses S2 as a follower; ${restart}; ${isRefused('S3', 'S2')}`,
    ),
  },
  {
    name: 'snapshot-of-uncommitted-entries',
    rule: 'A snapshot covers only committed entries.',
    mistakes: ['compacts-uncommitted'],
    section: '§7',
    properties: ['StateMachineSafety'],
    harms: ['standstill'],
    target: 'S1',
    covers: ['compacts-uncommitted'],
    script: `write 3 at S1; S1 takes a snapshot!; S1 restarts; S2 is elected by S3 and S1; S2 commits 3 with S3
             S2 replicates to S1; S2 sends a heartbeat; ${serves('S1', 'S2')}`,
  },
  {
    ...OF_SNAPSHOTS,
    name: 'snapshot-meets-conflict',
    rule: 'A snapshot replaces the entries that conflict with it.',
    mistakes: ['snapshot-skips-state'],
    section: 'Figure 13',
    properties: ['LogMatching', 'StateMachineSafety'],
    script: `${conflicts('write 12 at S1')}; S3 sends a snapshot to S1!; S3 loses S2 as a follower; ${serves('S1', 'S2')}`,
  },
  {
    ...OF_SNAPSHOTS,
    name: 'snapshot-within-conflict',
    rule: 'A snapshot that ends within a conflicting log replaces all of that log.',
    mistakes: ['snapshot-keeps-conflicting-log', 'snapshot-trusts-index'],
    section: 'Figure 13',
    properties: ['LogMatching', 'StateMachineSafety'],
    covers: ['snapshot-keeps-conflicting-suffix'],
    script: `${LONG_CONFLICT}; S3 offers a snapshot to S1!; S2 crashes; the cluster recovers without S2
             S2 restarts; ${serves('S1', 'S2')}`,
  },
  {
    ...OF_SNAPSHOTS,
    name: 'late-snapshot',
    rule: 'A node rejects a request to install a snapshot that has an earlier term.',
    mistakes: ['obeys-old-snapshots'],
    specifiedBy: ['TermMonotonic'],
    script: [
      ...lagging('hold the snapshot from S1 to S3; S1 loses S2 as a follower; S1 pauses'),
      `S1 commits ${MANY} with S2; S1 is elected by S2 and S3; hold the snapshot from S1 to S3; S1 pauses`,
    ].map(
      (held) => `${held}; S2 is elected by S3; S2 commits 1 with S3; release!; S1 resumes; ${isRefused('S1', 'S3')}`,
    ),
  },
  {
    ...OF_SNAPSHOTS,
    name: 'old-snapshot',
    rule: 'A snapshot that is older than the state changes nothing.',
    mistakes: ['old-snapshot-replaces-state'],
    section: 'after §7',
    target: 'S3',
    properties: [],
    harms: LOST_STATE,
    covers: ['installs-older-snapshot'],
    script: `${OVERTAKEN}; S1 sends a heartbeat; release!; S1 loses S2 as a follower; ${serves('S3', 'S2')}`,
  },
  {
    ...OF_SNAPSHOTS,
    name: 'snapshot-within-log',
    rule: 'A snapshot that ends within a matching log leaves the later entries.',
    mistakes: ['snapshot-discards-log'],
    target: 'S3',
    section: 'Figure 13',
    properties: [],
    harms: LOST_STATE,
    covers: ['snapshot-discards-suffix'],
    script: `${OVERTAKEN}; S1 loses S2 as a follower; S1 commits 1 with S3; release!; ${isRefused('S2', 'S3')}`,
  },
  {
    ...OF_SNAPSHOTS,
    name: 'repeated-snapshot',
    rule: 'A follower catches up although its answer to a snapshot is lost.',
    mistakes: ['ignores-repeated-snapshot'],
    section: 'after §7',
    properties: [],
    script: lagging('S1 offers a snapshot to S3!; S2 crashes; the cluster recovers without S2'),
  },
  {
    ...OF_SNAPSHOTS,
    name: 'interrupted-snapshot',
    rule: 'A leader sends a snapshot again if it is lost on its way.',
    mistakes: ['sends-snapshot-once'],
    section: 'after §7',
    properties: [],
    script: lagging('hold the snapshot from S1 to S3!; S3 restarts; S2 crashes; the cluster recovers without S2'),
  },
  {
    ...OF_SNAPSHOTS,
    name: 'snapshot-after-power-failure',
    rule: 'A snapshot that a node has installed survives a power failure.',
    mistakes: ['snapshot-stays-in-memory'],
    target: 'S3',
    // A log that begins after a lost snapshot may keep the node from starting.
    harms: ['crash'],
    properties: ['LeaderCompleteness'],
    script: lagging(`S1 sends a snapshot to S3!; S1 loses S2 as a follower; S1 commits 1 with S3; S3 loses power
             S3 restarts; ${isRefused('S2', 'S3')}`),
  },
  {
    ...OF_SNAPSHOTS,
    name: 'snapshot-during-sync',
    rule: 'A follower acknowledges no snapshot that it is still syncing.',
    mistakes: ['acknowledges-snapshot-before-sync'],
    target: 'S3',
    properties: [],
    harms: LOST_STATE,
    script: lagging(`hold the syncs of S3; S1 keeps S3 as a follower; S1 offers a snapshot to S3
             S3 has acknowledged nothing; then; S3 loses power; S3 restarts; S2 crashes; the cluster recovers without S2`),
  },
  {
    name: 'snapshot-of-earlier-term',
    rule: 'A snapshot keeps the term of its last entry, whichever leader sends it.',
    mistakes: ['snapshot-takes-leader-term'],
    target: 'S3',
    section: 'Figure 13',
    properties: [],
    harms: LOST_STATE,
    script: `S3 crashes; S1 commits ${MANY} with S2; S1 takes a snapshot; S1 restarts; S1 is elected by S2
             S1 keeps S2 as a follower; S3 restarts; S1 offers a snapshot to S3!; S2 crashes; the cluster recovers without S2`,
  },
  {
    name: 'snapshot-before-apply',
    rule: 'A snapshot covers only the entries that are applied.',
    mistakes: ['snapshot-claims-commit'],
    target: 'S1',
    checkedBy: ['SnapshotContent'],
    section: '§7',
    // No message shows that the state machine lagged, so a pass earns no tick.
    properties: [],
    harms: LOST_STATE,
    script: `S1 applies late; write 1 at S1; S1 replicates to S2; S1 takes a snapshot!; the clients give up; S1 restarts
             ${serves('S1', 'S2')}`,
  },
];
