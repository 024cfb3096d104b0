import { aimAtOrder } from '../follow-ups/second-fault.js';
import { ofManyRuns } from '../horizon.js';
import type { Hunt, HuntedCluster } from './hunted-cluster.js';

/** There is nothing to measure, and runs are too cheap to need fitting. */
export function references({ shards }: Hunt): HuntedCluster {
  return { horizon: ofManyRuns(shards), request: async ({ draw }) => ({ options: await draw() }) };
}

export function untraced(hunt: Hunt): HuntedCluster {
  return { ...references(hunt), aimAt: (lead, random, seed) => aimAtOrder(hunt.drawer, lead, random, seed) };
}
