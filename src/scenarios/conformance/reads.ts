import type { CaseDefinition } from './case.js';

const properties = ['Linearizability'] as const;

/** The request waits at the paused leader, which would step down if it had the time to check its quorum. */
function atDeposedLeader(before: string, meanwhile: string, afterwards: string): string[] {
  return [
    `${before}; ${meanwhile}; read at S1; ${afterwards}`,
    `${before}; S1 pauses; ${meanwhile}; read at S1; S1 resumes; ${afterwards}`,
  ].toReversed();
}

export const READ_CASES: readonly CaseDefinition[] = [
  {
    name: 'read-at-follower',
    rule: 'A follower answers no read from a state that is behind.',
    section: 'thesis §6.4',
    properties,
    script: 'S1 commits 1 with S2; read at S2; read at S3; read at S3 with only heartbeats of S1',
  },
  {
    name: 'read-at-deposed-leader',
    rule: 'A leader confirms that it still leads before it answers a read.',
    section: '§8',
    properties,
    covers: ['reads-leader-locally'],
    script: atDeposedLeader('', 'S2 is elected by S3; S2 commits 1 with S3', 'read at S1; then; S1 reaches S3 once'),
  },
  {
    name: 'read-at-new-leader',
    rule: 'A new leader answers no read before it has committed an entry of its term.',
    section: '§8',
    properties,
    covers: ['reads-before-term-commit'],
    script: 'S1 commits 1 with S2; S2 is elected by S3; read at S2 with only heartbeats of S3; read at S2 with S3',
  },
  {
    name: 'read-of-uncommitted-entry',
    rule: 'A read shows no entry that may still be replaced.',
    section: '§5.3',
    properties,
    // If each heartbeat carries the entry, nobody can confirm the leader without committing it.
    script: ['S1 sends only heartbeats to S2; read at S1 with only heartbeats of S2', 'read at S1'].map(
      (read) =>
        `hold a new entry from S1 to S3; ${read}; then; S3 is elected by S2; S3 commits 1 with S2; read at S3 with S2`,
    ),
  },
  {
    name: 'read-with-old-heartbeat',
    rule: 'Only answers to messages that were sent after a read confirm it.',
    section: 'thesis §6.4',
    properties,
    covers: ['counts-old-rounds'],
    script: ['', 'write 1 at S1; '].flatMap((write) =>
      atDeposedLeader(
        `${write}hold the acknowledgement from S2 to S1`,
        'S2 is elected by S3; S2 commits 1 with S3',
        'release; read at S1',
      ),
    ),
  },
  {
    name: 'read-with-minority',
    rule: 'Two of five nodes do not confirm a read.',
    section: 'thesis §6.4',
    properties,
    script: 'S1 keeps S2 as a follower; S3 is elected by S4 and S5; S3 commits 1 with S4 and S5; read at S1 with S2',
  },
];
