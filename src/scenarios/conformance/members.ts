import { type CaseDefinition, COMMITTED, WITH_FAST_READS } from './case.js';
import { readAmongFew } from './reads.js';
import { MANY, OUTRUNS_LOG } from './snapshots.js';

const ELECTED = ['ElectionSafety', 'LeaderCompleteness'] as const;

/** Steps in which a node that lacks a committed entry campaigns among nodes whose votes are too few. They end in their harm. */
function cannotWin(node: string, voters: string): string {
  return `${node} campaigns among ${voters}; ${node} does not lead
          then; ${node} commits 1 with ${voters}; read at ${node} with ${voters}`;
}

/**
 * S1 begins to remove S4, and the next leader replaces that entry. If S1 still goes by it, S1 and S3 seem a majority. The
 * others can commit without those two: S2 and S4 are a majority once S1 is removed.
 */
function abandoned(before: string, entries: number, replaced: string): string[] {
  const start = `S1 removes S4; ${before}; S3 is elected by S2 and S4; S3 commits ${entries} with S2 and S4
                 S2 is elected by S3 and S4 and S1; S2 keeps S3 as a follower; S2 keeps S4 as a follower; ${replaced}!
                 S2 commits 1 with S1 and S3 and S4; S2 loses S3 as a follower; S2 loses S4 as a follower`;
  return [
    `${start}; S2 removes S1; S2 commits 1 with S4; ${cannotWin('S1', 'S3')}`,
    `${start}; ${cannotWin('S1', 'S3')}`,
  ];
}

/** All know of the leader's removal, but only S2 gets the update behind it. If S2 restarts, both arrive in one message. */
function behindRemoval(removal: string): string[] {
  return ['S2 restarts', ''].map(
    (restart) => `${removal}; hold the acknowledgement from S3 to S1; hold the acknowledgement from S4 to S1
                  write 1 at S1; ${restart}; S1 replicates to S2!; S1 has committed nothing; release
                  S1 has not acknowledged the update
                  then; S3 is elected by S4; S3 commits 1 with S4; read at S3 with S4`,
  );
}

/** Only one other node hears that S3 is a voter again. Then the leader is lost, and the next one needs the votes of both. */
function promotedWith(informed: string): string {
  return `S3 becomes a learner; S1 commits 1 with S2 and S3; closed links lose their messages
          S1 keeps ${informed} as a follower; S3 is promoted!; S1 commits 1 with ${informed}; S1 crashes
          the cluster recovers without S1`;
}

export const MEMBER_CASES: readonly CaseDefinition[] = [
  {
    name: 'commit-by-learner',
    rule: "A learner's acknowledgement commits nothing.",
    mistakes: ['counts-any-acknowledgement'],
    section: 'thesis §4.2.1',
    specifiedBy: ['AdvanceCommitIndex'],
    properties: ['CommitQuorum'],
    covers: ['learners-count'],
    script: `S4 becomes a learner; write 1 at S1; S1 replicates to S4; S1 has not acknowledged the update
             then; S2 is elected by S3; S2 commits 1 with S3; read at S2 with S3`,
  },
  {
    name: 'vote-of-learner',
    rule: "A learner's vote elects nobody.",
    mistakes: ['counts-any-vote'],
    section: 'thesis §4.2.1',
    properties: ELECTED,
    script: `S4 becomes a learner; S1 commits 1 with S2 and S3 and S4; S1 commits 1 with S2; ${cannotWin('S3', 'S4')}`,
  },
  {
    name: 'read-with-learner',
    rule: 'A learner does not confirm a read.',
    mistakes: ['learners-confirm'],
    section: 'thesis §6.4',
    properties: ['Linearizability'],
    settings: WITH_FAST_READS,
    script: readAmongFew('S4 becomes a learner; S1 commits 1 with S2 and S3 and S4', 'S4', 'S2'),
  },
  {
    name: 'commit-by-removed-node',
    rule: 'A removed node that keeps running commits nothing.',
    mistakes: ['counts-any-acknowledgement'],
    section: 'thesis §4.1',
    properties: COMMITTED,
    script: `S4 leaves the cluster; S1 commits 1 with S2 and S3; write 1 at S1; S1 offers its log to S4
             S1 has not acknowledged the update; then; S2 is elected by S3; S2 commits 1 with S3; read at S2 with S3`,
  },
  {
    name: 'vote-of-removed-node',
    rule: 'A removed node that keeps running elects nobody.',
    mistakes: ['counts-any-vote'],
    section: 'thesis §4.1',
    properties: ELECTED,
    script: `S4 leaves the cluster; S1 commits 1 with S2 and S3; S1 commits 1 with S2; ${cannotWin('S3', 'S4')}`,
  },
  {
    name: 'change-at-new-leader',
    rule: 'A leader changes the members only once it has committed an entry of its term.',
    mistakes: ['changes-before-term-commit'],
    section: 'thesis §4.1, corrected',
    properties: ['LeaderCompleteness'],
    covers: ['changes-before-term-commit'],
    script: `S1 removes S4; S2 is elected by S3 and S4; S2 removes S1!; write 1 at S2; S2 replicates to S4
             S2 has not acknowledged the update; then; S1 asks S3 for a vote; S1 commits 1 with S3; read at S1 with S3`,
  },
  {
    name: 'overlapping-changes',
    rule: 'A leader begins a change of members only once the last one is committed.',
    mistakes: ['changes-overlap'],
    section: 'thesis §4.1',
    properties: COMMITTED,
    covers: ['changes-overlap'],
    script: `S1 removes S5; S1 removes S4!; write 1 at S1; S1 replicates to S2; S1 has not acknowledged the update
             then; S3 is elected by S4 and S5; S3 commits 1 with S4 and S5; read at S3 with S4 and S5`,
  },
  {
    name: 'leaving-leader',
    rule: 'A leader that removes itself counts only the copies of the others.',
    mistakes: ['leaver-counts-itself', 'leaver-commits-alone'],
    section: 'thesis §4.2.2',
    properties: COMMITTED,
    covers: ['removed-leader-counts-itself'],
    script: behindRemoval('S1 removes S1'),
  },
  {
    name: 'leaving-leader-after-joint',
    rule: 'A leader that has left a joint consensus counts only the copies of the others.',
    mistakes: ['leaver-counts-itself', 'leaver-commits-alone'],
    section: 'thesis §4.3',
    properties: COMMITTED,
    script: behindRemoval('S1 removes S1; S1 replicates to S3 and S4; S1 ends the joint consensus'),
  },
  {
    name: 'change-across-election',
    rule: 'A new leader ends the change of members, or the joint consensus, that its predecessor began.',
    mistakes: ['stays-joint'],
    checkedBy: ['JointConsensusEnds'],
    harms: ['change-stuck'],
    section: 'after thesis §4.3',
    properties: [],
    script: `S1 removes S4; hold the acknowledgement from S2 to S1; S1 crashes; S2 campaigns among S3 and S4!
             S2 still leads; S1 restarts; the cluster recovers`,
  },
  {
    name: 'change-after-restart',
    // The thesis ensures that by using the latest members in the log, and etcd-io/raft by committing with the old ones.
    rule: 'A restarted node is not elected by outdated members, whose majority may lack a committed entry.',
    mistakes: ['forgets-uncommitted-change'],
    checkedBy: ['ConfigurationInUse'],
    section: 'thesis §4.1',
    properties: ELECTED,
    covers: ['uses-committed-configuration'],
    script: [
      'S1 removes S4; S1 commits 1 with S2',
      // A server that uses only committed members needs a third node.
      'S1 commits 1 with S2 and S4',
    ].map(
      (second) => `S1 removes S5; hold the acknowledgement from S3 to S1; S1 replicates to S2; release
                   S1 sends a heartbeat; ${second}; S3 restarts!; ${cannotWin('S3', 'S4 and S5')}`,
    ),
  },
  {
    name: 'overwritten-change',
    rule: 'A node forgets a change of members whose entry is replaced.',
    mistakes: ['truncation-keeps-change'],
    harms: ['ConfigurationInUse'],
    target: 'S1',
    section: 'thesis §4.1',
    properties: ELECTED,
    script: abandoned('', 1, 'S2 overwrites the log of S1'),
  },
  {
    name: 'change-in-snapshot',
    rule: 'A snapshot has the members of its last entry, and no later change.',
    mistakes: ['snapshot-has-uncommitted-members'],
    checkedBy: ['SnapshotConfiguration'],
    section: 'thesis §5.1',
    properties: ELECTED,
    script: abandoned('S1 takes a snapshot', 1, 'S2 overwrites the log of S1'),
  },
  {
    name: 'change-under-snapshot',
    rule: 'A node forgets a change of members whose entry a snapshot replaces.',
    mistakes: ['snapshot-keeps-change'],
    harms: ['ConfigurationInUse'],
    target: 'S1',
    section: 'after thesis §4.1',
    properties: ELECTED,
    settings: OUTRUNS_LOG,
    script: abandoned('', MANY, 'S2 sends a snapshot to S1'),
  },
  {
    name: 'members-in-snapshot',
    rule: 'A snapshot has the members.',
    mistakes: ['snapshot-omits-members'],
    checkedBy: ['SnapshotConfiguration'],
    section: 'thesis §5.1',
    properties: ELECTED,
    covers: ['snapshot-omits-configuration'],
    settings: OUTRUNS_LOG,
    script: `S5 leaves the cluster; S4 leaves the cluster; S1 commits ${MANY} with S2 and S3; S1 commits 1 with S2
             S3 restarts!; ${cannotWin('S3', 'S4 and S5')}`,
  },
  {
    name: 'vote-of-promoted-node',
    rule: 'A node votes although it has not yet heard that it is a voter.',
    mistakes: ['learner-refuses-votes'],
    section: 'thesis §4.1',
    properties: [],
    script: promotedWith('S2'),
  },
  {
    name: 'vote-for-promoted-node',
    rule: 'A node votes for a candidate although it has not yet heard that the candidate is a voter.',
    mistakes: ['ignores-unknown-candidate'],
    section: 'thesis §4.1',
    properties: [],
    script: promotedWith('S3'),
  },
  {
    name: 'read-at-leaving-leader',
    rule: 'A leader that removes itself answers or refuses the reads that wait for their quorum.',
    mistakes: ['leaver-fails-on-read'],
    target: 'S1',
    harms: ['crash'],
    section: 'after thesis §4.2.2',
    properties: [],
    settings: WITH_FAST_READS,
    // During joint consensus, S1 is still a voter.
    script: ['S1 replicates to S3 and S4; S1 ends the joint consensus', ''].map(
      (joint) => `S1 removes S1; ${joint}; read at S1 with S2; the cluster recovers`,
    ),
  },
  {
    name: 'return-by-snapshot',
    // It may install that snapshot. In etcd-io/raft it refuses, and the leader must take another.
    rule: 'A node that is added again catches up, although the latest snapshot is from the time when it was no member.',
    mistakes: ['snapshot-must-name-receiver'],
    section: 'after thesis §4.2.1',
    properties: [],
    script: `S4 leaves the cluster; S1 commits ${MANY} with S2 and S3; S1 takes a snapshot!; the cluster recovers
             S4 has got a snapshot`,
  },
  {
    name: 'return-by-log',
    rule: 'A node that is added again keeps running when it applies its earlier removal.',
    mistakes: ['replayed-removal-stops-node'],
    target: 'S4',
    harms: ['crash'],
    section: 'after thesis §4.2.1',
    properties: [],
    script: 'S4 leaves the cluster; S1 commits 1 with S2 and S3; the cluster recovers',
  },
];
