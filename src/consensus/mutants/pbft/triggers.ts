/** Long enough for several rounds of faults. */
export const SHORT_RUN = { timeLimitMs: 12_000 } as const;
/** Like {@link SHORT_RUN}, with more concurrent operations. */
export const BUSY_RUN = { timeLimitMs: 12_000, rate: 400, concurrency: 20 } as const;
/** For faults that begin at once. */
export const BRIEF_RUN = { timeLimitMs: 2000, rate: 50, recoveryMs: 5000 } as const;

/** Timeouts that allow many view changes in a brief run. */
export const SHORT_TIMEOUTS = { viewChangeTimeoutMs: 100, retryMs: 50, statusMs: 30 } as const;

/** The primary dies while another replica is partitioned away, so the view change needs that lagging replica. */
export const NEEDS_LAGGING_REPLICA = {
  nemesis: 'partition:shape=isolate-one,duration=500ms,interval=100ms,kill:target=leader,duration=600ms,interval=300ms',
  options: { authentication: 'macs', viewChangeTimeoutMs: 150, retryMs: 50, statusMs: 30, checkpointInterval: 5 },
  load: BRIEF_RUN,
  noticedBy: 'steps',
} as const;

/** A batch prepares only at a traitor, and a later view orders a different batch at its sequence number. */
export const STALE_CERTIFICATE = {
  nemesis:
    'byzantine:behaviour=stale-certificate,nodes=n4,duration=20s,interval=10ms,partition:shape=isolate-one,duration=300ms,interval=150ms',
  options: { viewChangeTimeoutMs: 100, retryMs: 50, statusMs: 30 },
  load: { ...BRIEF_RUN, timeLimitMs: 4000, rate: 25 },
  noticedBy: 'steps',
} as const;
