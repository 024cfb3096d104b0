import type { CaseDefinition } from './case.js';

export const MEMBER_CASES: readonly CaseDefinition[] = [
  {
    name: 'commit-by-learner',
    rule: "A learner's acknowledgement commits nothing.",
    section: 'thesis §4.2.1',
    specifiedBy: ['AdvanceCommitIndex'],
    properties: ['CommitQuorum'],
    covers: ['learners-count'],
    script: `S4 becomes a learner; write 1 at S1; S1 replicates to S4; S1 sends a heartbeat
             then; S2 is elected by S3; S2 commits 1 with S3; read at S2 with S3`,
  },
  {
    name: 'change-at-new-leader',
    rule: 'A leader changes the members only once it has committed an entry of its term.',
    section: 'thesis §4.1, corrected',
    properties: ['LeaderCompleteness'],
    covers: ['changes-before-term-commit'],
    script: `S1 removes S4; S2 is elected by S3 and S4; S2 removes S1; write 1 at S2; S2 replicates to S4; S2 sends a heartbeat
             then; S1 asks S3 for a vote; S1 commits 1 with S3; read at S1 with S3`,
  },
  {
    name: 'overlapping-changes',
    rule: 'A leader begins a change of members only once the last one is committed.',
    section: 'thesis §4.1',
    properties: ['CommitQuorum', 'LeaderCompleteness'],
    covers: ['changes-overlap'],
    script: `S1 removes S5; S1 removes S4; write 1 at S1; S1 replicates to S2; S1 sends a heartbeat
             then; S3 is elected by S4 and S5; S3 commits 1 with S4 and S5; read at S3 with S4 and S5`,
  },
];
