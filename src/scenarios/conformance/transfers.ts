import { type CaseDefinition, serves, TRANSFER_GIVEN_UP, WITH_PRE_VOTES } from './case.js';

const section = 'thesis §3.10';

export const TRANSFER_CASES: readonly CaseDefinition[] = [
  {
    name: 'failed-transfer',
    rule: 'A leader gives up a transfer that does not end, and takes updates again.',
    mistakes: ['never-gives-up-transfer'],
    checkedBy: ['TransferTimeout'],
    section,
    properties: [],
    script: [
      'S1 keeps S3 as a follower; hold the transfer from S1 to S2!; S2 restarts; the cluster recovers',
      'S2 crashes; S1 keeps S3 as a follower; S1 tries to transfer to S2; the cluster recovers without S2',
    ],
  },
  {
    name: 'interrupted-transfer',
    rule: 'A leader that is deposed during a transfer takes updates when it leads again.',
    mistakes: ['transfer-outlasts-term'],
    section: 'after thesis §3.10',
    properties: [],
    // While the leader backs off from S2, its earlier tries may pile up. A paused leader may give its transfer up as it resumes,
    // so one follows that succeeds.
    script: `S1 commits 1 with S3; S1 keeps S3 as a follower; ${'an election timeout passes; '.repeat(3)}
             S1 tries to transfer to S2!; S1 tries to transfer to S2?; S1 tries to transfer to S2?; S1 loses S3 as a follower
             S1 pauses; S3 is elected by S2; S3 replicates to S2; S1 resumes; S3 replicates to S1
             S1 is elected by S3 and S2; the cluster recovers
             S1 transfers to S2?; S2 is elected by S1?; S2 replicates to S1?; S1 is elected by S2 and S3?; the cluster recovers`,
  },
  {
    name: 'transfer-to-shorter-log',
    rule: 'A voter compares the logs, even if a transfer has sent the candidate.',
    mistakes: ['trusts-transfer'],
    checkedBy: ['VoteImpliesUpToDate'],
    covers: ['votes-for-target-blindly'],
    section,
    properties: ['LeaderCompleteness'],
    settings: WITH_PRE_VOTES,
    script: TRANSFER_GIVEN_UP.map(
      (way) => `${way}; S1 commits 1 with S3; S1 loses S3 as a follower; release!; S2 campaigns at once
             S2 asks S3 for a vote; S3 has refused S2; then; read at S2 with S3`,
    ),
  },
  {
    name: 'heartbeat-at-deposed-leader',
    rule: "A leader that gets its successor's heartbeat appends nothing more.",
    mistakes: ['heartbeat-keeps-leader'],
    section: '§5.1',
    properties: ['LogMatching', 'StateMachineSafety'],
    settings: WITH_PRE_VOTES,
    // After a late transfer, even a leader that checks its quorum is still in office.
    script: [
      ...TRANSFER_GIVEN_UP.map((way) => `${way}; S1 loses S3 as a follower; release; S2 campaigns at once`),
      '',
    ].map(
      (way) => `${way}; S2 is elected by S3; S2 sends only heartbeats to S1!; write 3 at S1; S2 commits 1 with S3
                S2 replicates to S1; S2 sends a heartbeat; ${serves('S1', 'S3')}`,
    ),
  },
];
