import type { CaseDefinition } from './case.js';

// A sync is held while a node must decide. The harm is a power failure, which loses what that sync would have stored.

export const DISK_CASES: readonly CaseDefinition[] = [
  {
    name: 'entry-during-sync',
    rule: 'A follower acknowledges no entry that it is still syncing, however often it is asked.',
    mistakes: ['repetition-skips-sync'],
    checkedBy: ['AckImpliesDurable'],
    section: 'Figure 2',
    specifiedBy: ['PersistentBeforeAnswer'],
    properties: ['LeaderCompleteness'],
    script: `hold the syncs of S2; write 1 at S1; S1 sends its log to S2; S1 has not acknowledged the update
             then; S2 loses power; S2 restarts; S3 asks S2 for a vote; read at S3 with S2`,
  },
  {
    name: 'truncation-during-sync',
    rule: 'The entries that replace synced ones need a sync of their own.',
    mistakes: ['truncation-keeps-durable-index'],
    checkedBy: ['AckImpliesDurable'],
    section: 'Figure 2',
    specifiedBy: ['PersistentBeforeAnswer'],
    properties: ['LeaderCompleteness'],
    script: `write 5 at S1; S2 is elected by S3 and S1; S2 commits 1 with S3; hold the syncs of S1; write 1 at S2
             S2 sends its log to S1; S2 has not acknowledged the update
             then; S1 loses power; S1 restarts; S3 asks S1 for a vote; read at S3 with S1`,
  },
  {
    name: 'vote-during-sync',
    rule: 'A node sends no vote that it is still syncing.',
    mistakes: ['syncs-vote-in-background'],
    checkedBy: ['VoteImpliesDurable'],
    section: 'Figure 2',
    specifiedBy: ['PersistentBeforeAnswer'],
    properties: ['VoteOnce', 'ElectionSafety'],
    script: ['S1 pauses', ''].map(
      (pause) => `${pause}; hold the syncs of S3; S2 asks S3 for a vote without waiting; S3 has refused S2
                  then; S3 loses power; S3 restarts; S1 resumes?; S1 reaches S3 once; S3 has rejected S1
                  S1 commits 1 with S3`,
    ),
  },
];
