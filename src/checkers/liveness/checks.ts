import { HEALED_MAJORITY } from './healed-majority.js';
import { MEMBERSHIP } from './membership-changes.js';
import { AT_REST, SERVICE_CHECKS } from './rest/results.js';

export const LIVELOCK = 'livelock';

/** The checks that can prove during the load that the cluster is stuck. */
export const STANDSTILL_CHECKS: readonly string[] = [HEALED_MAJORITY, MEMBERSHIP];

/** The checks whose violation is a lack of progress. */
export const LIVENESS_CHECKS: readonly string[] = [...SERVICE_CHECKS, AT_REST, ...STANDSTILL_CHECKS, LIVELOCK];
