import { type CaseDefinition, S2_TAKES_OVER, takesOverWith, UNANNOUNCED, WITH_FAST_READS } from './case.js';

const OF_READS = { properties: ['Linearizability'], settings: WITH_FAST_READS } as const;

/**
 * Two reads at a new leader that cannot commit yet, because S3 gets only its heartbeats. The first read is already waiting when
 * S3 answers at all, since some leaders take even a rejection as a confirmation.
 */
function readsBeforeCommit(leader: string): string {
  return `read at ${leader}!; read at ${leader} with only heartbeats of S3; ${leader} was behind`;
}

/** The request waits at the paused leader, which would step down if it had the time to check its quorum. */
function atDeposedLeader(before: string, meanwhile: string, afterwards: string): string[] {
  return [
    `${before}; S1 pauses; ${meanwhile}; read at S1; S1 resumes!; ${afterwards}; S1 still leads`,
    `${before}; ${meanwhile}; read at S1!; ${afterwards}; S1 still leads`,
  ];
}

/**
 * An old answer reaches S1 during a read, just after S2 has taken over. A transfer is so fast that S1 has not yet missed its
 * quorum. After a pause, S1 may step down at the very moment at which it gets the answer.
 */
function afterTransfer(before: string): string {
  return `${before}; ${S2_TAKES_OVER}; read at S1; release!; S1 still leads`;
}

/** A read at S1 after the `voters` have elected S3 without its knowledge. S1 still reaches `others`, which are no majority. */
export function readAmongFew(before: string, others: string, voters: string): string[] {
  const deposed = `S3 is elected by ${voters}; S3 commits 1 with ${voters}`;
  return [
    `${before}; S1 keeps ${others} as a follower; ${deposed}; read at S1 with ${others}; S1 still leads`,
    `${before}; S1 pauses; ${others} pauses; ${deposed}; read at S1; S1 keeps ${others} as a follower; ${others} resumes
     S1 resumes!; read at S1 with ${others}; S1 still leads`,
    // It steps down as soon as it has missed its quorum.
    `${before}; S1 keeps ${others} as a follower; ${deposed}; read at S1 with ${others}; S1 was behind`,
  ];
}

export const READ_CASES: readonly CaseDefinition[] = [
  {
    ...OF_READS,
    name: 'read-at-follower',
    rule: 'A follower answers no read from a state that is behind.',
    mistakes: ['follower-reads-locally'],
    section: 'thesis §6.4',
    script: 'S1 commits 1 with S2; read at S2; read at S3!; read at S3 with only heartbeats of S1; S3 was behind',
  },
  {
    ...OF_READS,
    name: 'read-at-slow-follower',
    rule: "A follower answers a read only once it has applied the leader's commit index.",
    mistakes: ['follower-reads-before-apply'],
    section: 'thesis §6.4',
    script: ['S3 applies late', ''].map(
      (slow) =>
        `${slow}; S1 keeps S2 as a follower; S1 commits 12 with S2; read at S3 with S1!; S1 replicates to S3; S3 was behind`,
    ),
  },
  {
    ...OF_READS,
    name: 'read-at-deposed-leader',
    rule: 'A leader confirms that it still leads before it answers a read.',
    mistakes: ['reads-locally', 'lease-counts-ticks'],
    section: '§8',
    covers: ['reads-leader-locally'],
    script: [
      ...atDeposedLeader('', S2_TAKES_OVER, 'read at S1'),
      // Only a transfer replaces a leader that watches the time since its last answers.
      `S1 transfers to S2; ${S2_TAKES_OVER}; read at S1; S1 still leads`,
    ].map((way) => `${way}; then; S1 reaches S3 once`),
  },
  {
    ...OF_READS,
    name: 'read-at-new-leader',
    rule: 'A new leader answers no read before it has committed an entry of its term.',
    mistakes: ['reads-before-term-commit'],
    section: '§8',
    covers: ['reads-before-term-commit'],
    script: `${UNANNOUNCED}; S2 is elected by S3; ${readsBeforeCommit('S2')}
             then; read at S2 with S3`,
  },
  {
    ...OF_READS,
    name: 'read-at-reelected-leader',
    rule: 'A commit in an earlier term does not let a leader answer reads.',
    mistakes: ['stays-ready'],
    section: '§8',
    script: `S2 is elected by S3 and S1; S2 commits 1 with S1; write 1 at S2; S2 replicates to S1; the clients give up
             S1 is elected by S3; ${readsBeforeCommit('S1')}; then; read at S1 with S3`,
  },
  {
    ...OF_READS,
    name: 'read-at-restarted-leader',
    rule: 'A leader that restarts in its term answers no read before it has committed an entry of that term.',
    mistakes: ['resumes-leading'],
    section: '§8',
    script: `${UNANNOUNCED}; S2 is elected by S3; S2 restarts; ${readsBeforeCommit('S2')}
             then; read at S2 with S3`,
  },
  {
    ...OF_READS,
    name: 'read-at-slow-leader',
    rule: 'A leader answers a read only once it has applied its commit index.',
    mistakes: ['reads-before-apply'],
    section: 'thesis §6.4',
    script: ['S2 applies late', ''].map(
      (slow) => `${slow}; ${UNANNOUNCED}; S2 is elected by S3; S2 replicates to S3!; read at S2 with S3; S2 was behind`,
    ),
  },
  {
    ...OF_READS,
    name: 'read-of-uncommitted-entry',
    rule: 'A read shows no entry that may still be replaced.',
    mistakes: ['reads-uncommitted'],
    section: '§5.3',
    // The heartbeat for the first read has no entry, even if each later one has.
    script: `read at S1; write the same key at S1; read at S1 with only heartbeats of S2; S1 still leads
             then; S3 is elected by S2; S3 commits 1 with S2; read at S3 with S2`,
  },
  {
    ...OF_READS,
    name: 'read-with-old-heartbeat',
    rule: 'Only answers to messages that were sent after a read confirm it. A lease begins when its message is sent.',
    mistakes: ['counts-old-heartbeats'],
    section: 'thesis §6.4',
    covers: ['counts-old-rounds', 'lease-from-answer'],
    script: [
      afterTransfer('hold the acknowledgement from S3 to S1; S1 transfers to S2'),
      ...['', 'write 1 at S1; '].flatMap((write) =>
        atDeposedLeader(`${write}hold the acknowledgement from S2 to S1`, S2_TAKES_OVER, 'release!; read at S1'),
      ),
    ],
  },
  {
    ...OF_READS,
    name: 'read-with-minority',
    rule: 'Fewer nodes than a quorum do not confirm a read.',
    mistakes: ['any-follower-confirms'],
    section: 'thesis §6.4',
    nodes: 5,
    script(quorums) {
      if (takesOverWith('S3', 'S4 S5', quorums)) return readAmongFew('', 'S2', 'S4 and S5');
      // The next leader needs all other nodes.
      const deposed = takesOverWith('S3', 'S4 S5 S2', quorums);
      return deposed && atDeposedLeader('', deposed, 'read at S1');
    },
  },
  {
    ...OF_READS,
    name: 'read-behind-read',
    rule: 'A read does not share the heartbeats that were sent for an earlier one.',
    mistakes: ['reads-share-round'],
    section: 'thesis §6.4',
    script: [
      afterTransfer('S1 transfers to S2; read at S1; hold the acknowledgement from S3 to S1'),
      ...atDeposedLeader('read at S1; hold the acknowledgement from S2 to S1', S2_TAKES_OVER, 'release!; read at S1'),
    ],
  },
];
