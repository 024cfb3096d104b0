import { type CaseDefinition, S2_TAKES_OVER, TRANSFER_GIVEN_UP, WITH_FAST_READS, WITH_LEASES } from './case.js';

// A server without leases passes these cases, because it confirms each read.

const OF_LEASES = {
  properties: ['Linearizability'],
  harms: ['LeaseDisjoint'],
  section: 'thesis §6.4.1',
  settings: WITH_LEASES,
} as const;

/** A read at a node that may still hold a lease, just after S2 has committed an update. */
function readAfter(voter: string, holder: string): string {
  return `S2 is elected by ${voter}; S2 commits 1 with ${voter}; read at ${holder}; ${holder} was behind`;
}

/** S3 renews the lease of S1, while S2 wants an election. */
const IMPATIENT = 'S1 keeps S3 as a follower; S2 gives up on its leader';

export const LEASE_CASES: readonly CaseDefinition[] = [
  {
    ...OF_LEASES,
    name: 'vote-during-lease',
    rule: 'A node votes for nobody while a lease depends on it.',
    mistakes: ['votes-during-lease'],
    section: 'thesis §4.2.3',
    checkedBy: ['LeaderStickiness'],
    covers: ['no-stickiness', 'sticks-to-leader-of-its-term-only'],
    script: `${IMPATIENT}; S1 loses S3 as a follower; S2 asks S3 for a vote at once; ${readAfter('S3', 'S1')}`,
  },
  {
    ...OF_LEASES,
    name: 'lease-after-restart',
    rule: 'A restarted node votes for nobody while a lease may depend on it.',
    mistakes: ['votes-after-restart'],
    section: 'after thesis §6.4.1',
    covers: ['restart-forgets-leader'],
    script: [
      // A paused node campaigns as it resumes, unless it counts ticks.
      `${IMPATIENT}; S2 pauses; an election timeout passes; S1 loses S3 as a follower; S3 restarts; S2 resumes`,
      `${IMPATIENT}; S1 loses S3 as a follower; S3 restarts`,
    ].map((way) => `${way}; S2 asks S3 for a vote at once; ${readAfter('S3', 'S1')}`),
  },
  {
    ...OF_LEASES,
    name: 'lease-with-slow-clock',
    rule: 'If a server tolerates a drifting clock, its reads do not depend on the clock.',
    mistakes: ['lease-trusts-clock'],
    covers: ['lease-without-drift-bound'],
    settings: WITH_FAST_READS,
    // The sooner S2 is elected, the more of a lease is left.
    script: [`${IMPATIENT}; the clock of S1 slows down; S1 loses S3 as a follower`, 'the clock of S1 slows down'].map(
      (way) => `S1 commits 1 with S2 and S3; ${way}; ${S2_TAKES_OVER}; read at S1; S1 still leads`,
    ),
  },
  {
    ...OF_LEASES,
    name: 'lease-during-transfer',
    rule: 'A leader gives up its lease before it hands over.',
    mistakes: ['lease-survives-transfer'],
    covers: ['keeps-lease-in-transfer'],
    script: `S1 keeps S3 as a follower; S1 loses S3 as a follower; S1 transfers to S2; ${readAfter('S3', 'S1')}`,
  },
  {
    ...OF_LEASES,
    name: 'lease-after-failed-transfer',
    rule: 'A leader takes no lease while its request to campaign may still arrive.',
    mistakes: ['lease-resumes-after-transfer'],
    section: 'after thesis §6.4.1',
    covers: ['lease-back-after-transfer'],
    script: TRANSFER_GIVEN_UP.map(
      (way) => `${way}; S1 loses S3 as a follower; release!; S2 campaigns at once
                S2 is elected by S3; S2 commits 1 with S3; read at S1; S1 still leads`,
    ),
  },
  {
    ...OF_LEASES,
    name: 'late-transfer',
    rule: "A transfer of an earlier term does not end the next leader's lease.",
    mistakes: ['obeys-old-transfers'],
    section: 'after thesis §6.4.1',
    script: `hold the transfer from S1 to S2; S3 is elected by S2 and S1; S3 commits 1 with S2 and S1; release
             ${readAfter('S1', 'S3')}`,
  },
];
