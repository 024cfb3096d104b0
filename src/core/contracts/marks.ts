/** Why a finding does not count as a violation. `results/verdict/reasons.ts` has the rule and the effect of each. */
export const MARK_REASONS = [
  // Crashes, assertions and test commands
  'bad-disk',
  'no-member',
  'lost-connection',
  'shutdown',
  'traitor',
  'node-taken-away',
  'companion-exit',
  'restarted',
  'harmless-line',
  'stalled-disk',
  'unclassified',
  'ended-from-outside',
  'never-ready',
  'broken-assertion',

  // Replicas
  'lossy-design',
  'unsynced',
  'unacknowledged',
  'unrepeated-digest',
  'odd-status',

  // Traces and histories
  'unrecorded',
  'unknown-dequeue',
  'incomplete-record',
  'timer-fault',
  'no-safety-property',

  // Liveness
  'unhealed',
  'lasting-fault',
  'no-promise',
  'other-node-served',

  // Whole runs and campaigns
  'cut-off',
  'overloaded',
  'real-timers',
  'of-client',
  'client-failed',
  'client-threw',
  'unparsed-reads',
  'known',
  'after-known',
  'heavy-load',
] as const;

export type MarkReason = (typeof MARK_REASONS)[number];
