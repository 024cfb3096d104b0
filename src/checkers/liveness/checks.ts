import { HEALED_MAJORITY_CHECK } from './healed-majority.js';
import { MEMBERSHIP_CHECK } from './membership-changes.js';
import { AT_REST_CHECK, SLOW_SERVICE_CHECKS } from './rest/results.js';

export const LIVELOCK_CHECK = 'livelock';

/** The checks that can prove during the load that the cluster is stuck. */
export const STANDSTILL_CHECKS: readonly string[] = [HEALED_MAJORITY_CHECK, MEMBERSHIP_CHECK];

/** The checks whose violation is a lack of progress. */
export const LIVENESS_CHECKS: readonly string[] = [
  ...SLOW_SERVICE_CHECKS,
  AT_REST_CHECK,
  ...STANDSTILL_CHECKS,
  LIVELOCK_CHECK,
];
