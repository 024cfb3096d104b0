/** Why a finding does not count as a violation. `results/verdict/reasons.ts` has the rule and the effect of each. */
export const MARK_REASONS = [
  // Crashes, assertions and test commands
  'bad-disk',
  'no-member',
  'lost-connection',
  'shutdown',
  'traitor',

  // Replicas

  // Traces and histories

  // Liveness

  // Whole runs and campaigns
  'cut-off',
  'known',
] as const;

export type MarkReason = (typeof MARK_REASONS)[number];
