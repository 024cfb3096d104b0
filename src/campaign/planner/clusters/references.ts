import { aimAtMessageOrder } from '../follow-ups/second-fault.js';
import { overlapForManyRuns } from '../run-overlap.js';
import type { HuntContext, HuntedCluster } from './hunted-cluster.js';

/** There is nothing to measure, and runs are too cheap to need fitting. */
export function referenceCluster({ shards }: HuntContext): HuntedCluster {
  return { horizon: overlapForManyRuns(shards), request: async ({ draw }) => ({ options: await draw() }) };
}

export function untracedCluster(hunt: HuntContext): HuntedCluster {
  return {
    ...referenceCluster(hunt),
    aimAt: (lead, random, seed) => aimAtMessageOrder(hunt.drawer, lead, random, seed),
  };
}
