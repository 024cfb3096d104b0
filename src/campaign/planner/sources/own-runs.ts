// The sources whose runs need a cluster or a load of their own.

import { busyRunOfLargestCluster } from '../../drawing/largest-cluster.js';
import { tableOf } from '../../drawing/scenario-table.js';
import { singleNodeCrashRun } from '../../drawing/single-node.js';
import { steadyFaultsFor, steadyRun } from '../../drawing/steady-runs.js';
import type { Search } from '../search.js';
import { offerOf, type Source } from '../source.js';

/** One fault that lasts until an outage would count. */
export function lastingFaults({ drawer, episodes }: Search, source: string): Source {
  // Random runs draw these themselves.
  const written = episodes ? drawer.table.filter((each) => each.source === source) : [];
  return {
    isOrdered: true,
    async offers({ possible }) {
      const steady = steadyFaultsFor(possible, possible.target.plain(0));
      if (steady.length === 0) return [];
      return [
        ...steady.map(({ label }, turn) => offerOf({ name: label }, (seed) => steadyRun(possible, turn, seed))),
        ...written.map(({ name, variants }) => offerOf({ name }, (seed) => drawer.draw(seed, tableOf(variants)))),
      ];
    },
  };
}

export function singleNode(): Source {
  const name = 'crashes of a single node';
  return { offers: async ({ possible }) => [offerOf({ name }, (seed) => singleNodeCrashRun(possible, seed))] };
}

export function largestCluster(): Source {
  const name = 'many updates in the largest cluster';
  return { offers: async ({ possible }) => [offerOf({ name }, (seed) => busyRunOfLargestCluster(possible, seed))] };
}
