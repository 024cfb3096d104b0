/** Optional parts of the model that are not in the paper. */
export const PBFT_FEATURES = {
  decisions: {
    statement:
      'replicas tell each other what they have executed, and execute what f+1 others report (Berger et al. 2021)',
  },
  stepwise: {
    statement:
      'a replica prepares, commits, takes a checkpoint or fetches a state in a separate step after it receives a message, as real replicas do',
  },
  macs: {
    statement: 'MACs replace signatures, so a VIEW-CHANGE lists the prepared requests without proof (thesis §3.2.4)',
  },
} as const;

type PbftFeature = keyof typeof PBFT_FEATURES;

/** Bugs that can be switched on in the specification, to test that its invariants catch them. */
export const DEFECTS = {
  'prepares-of-any-digest': { statement: 'a replica counts PREPAREs for other digests (against §4.2)' },
  'accepts-second-pre-prepare': {
    statement: 'a backup accepts a second digest for the same view and sequence number (against §4.2)',
  },
  'accepts-unsigned-requests': { statement: 'a backup accepts requests that no client signed (against §4.2)' },
  'no-watermarks': { statement: 'a backup accepts any sequence number (against §4.2)' },
  'commits-unprepared': { statement: 'a replica sends a COMMIT for a request that has not prepared (against §4.2)' },
  'quorum-of-2f+1': { statement: 'a quorum is 2f+1 replicas even if there are more than 3f+1 (against §4.2)' },
  'majority-is-a-quorum': { statement: 'a quorum is more than half of the replicas (against §4.2)' },
  'executes-prepared': { statement: 'a replica executes a request that has prepared but not committed (against §4.2)' },
  'executes-out-of-order': {
    statement: 'a replica executes a committed request before the earlier ones (against §4.2)',
  },
  'executes-requests-twice': {
    statement: 'a replica executes a request twice if the request was assigned two sequence numbers (against §4.1)',
  },
  'client-trusts-f-replies': { statement: 'a client accepts a result that only f replicas sent (against §4.1)' },
  'believes-f-decisions': {
    statement: 'a replica executes what only f others report as executed (against Berger et al. 2021)',
    of: 'decisions',
  },
  'stable-by-itself': { statement: 'a replica treats its own checkpoint as stable, without a quorum (against §4.3)' },
  'discards-at-checkpoint': {
    statement: 'a replica discards prepared requests below a checkpoint that is not stable yet (against §4.3)',
  },
  'drops-prepared': { statement: 'a VIEW-CHANGE omits all prepared requests (against §4.4)' },
  'unproved-certificates': {
    statement: 'replicas do not verify the signatures in the certificates of a VIEW-CHANGE (against §4.4)',
  },
  'lowest-certificate': {
    statement: 'a new view proposes the request that prepared in the lowest view, not in the highest (against §4.4)',
  },
  'no-null-requests': {
    statement: 'a new view has gaps between its pre-prepares instead of null requests (against §4.4)',
  },
  'new-view-of-few': { statement: 'a new view begins with VIEW-CHANGEs from only f+1 replicas (against §4.4)' },
  'unverified-new-view': {
    statement: 'a backup does not check that the pre-prepares of a new view follow from VIEW-CHANGEs (against §4.4)',
  },
  'votes-after-view-change': {
    statement: 'a replica continues to vote in a view after its VIEW-CHANGE for the next view (against §4.4)',
  },
  'forgets-votes': { statement: 'a replica forgets its votes in a restart (against thesis §4.1); needs --restarts' },
  'view-goes-back': { statement: 'a replica enters views that are earlier than its own (against §4.4)' },
} as const satisfies Record<string, { readonly statement: string; readonly of?: PbftFeature }>;

export type Defect = keyof typeof DEFECTS;
