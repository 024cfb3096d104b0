import { USERS_SCENARIOS } from '../../../core/contracts/scenario.js';
import { CRASH_EPISODE_SOURCE } from '../../../results/store/sources.js';
import { STORMS } from '../../../scenarios/storms.js';
import { isScripted } from '../../drawing/chosen-nemeses.js';
import { CHOSEN_SOURCE, isLeftOut, LOT_SOURCE, OTHER_SCENARIOS } from '../../drawing/scenario-table.js';
import { LASTING_FAULTS } from '../../drawing/steady-runs.js';
import type { Search } from '../search.js';
import type { SharedSource, Source } from '../source.js';
import { stepsByLot } from './conformance.js';
import { OWN_NEMESES } from './own-plugins.js';
import { largestCluster, lastingFaults, singleNode } from './own-runs.js';
import { storms } from './storms.js';
import { openLeads, RARE_ASSERTIONS, rareAssertions, variations } from './variations.js';
import { otherScenarios, sessionScenarios, writtenScenarios } from './written-scenarios.js';

export interface Shares extends Pick<SharedSource, 'name' | 'cost' | 'isOrdered'> {
  /** Its share of the work, where runs have episodes. Default: none. */
  readonly episodes?: number;
  /** Its share of the runs, where they have none. These are whole numbers. Default: none. */
  readonly runs?: number;
  /** False if its episodes must be played as they are written, or have such faults already. Default: true. */
  readonly riders?: false;
  /** Default: it plays the scenarios that name it. */
  readonly of?: (search: Search, name: string) => Source | undefined;
}

/** The sources that `--without` can name. The manual describes each. */
// biome-ignore format: a table
export const SHARES: readonly Shares[] = [
  // Many released bugs need faults that overlap, and nobody can write all pairs.
  { name: STORMS,               episodes: 24, runs: 4, cost: 2, riders: false, of: storms },
  // Others need three or more faults at particular nodes.
  { name: 'compound-faults',    episodes: 24, isOrdered: true },
  { name: LOT_SOURCE,           episodes: 8,  runs: 2, cost: 5, of: stepsByLot },
  // Watches and leases use other code than registers do, and the usual load has too few of their operations.
  { name: 'other-workloads',    episodes: 12, isOrdered: true, of: sessionScenarios },
  // In an episode of its own, the data-loss check comes before a later write hides the damage of a race.
  { name: 'thread-pauses',      episodes: 2,  isOrdered: true },
  { name: 'lagging-nodes',      episodes: 2 },
  { name: 'leader-changes',     episodes: 2 },
  { name: CRASH_EPISODE_SOURCE, episodes: 2 },
  { name: 'operator-actions',   episodes: 2 },
  { name: 'member-changes',     episodes: 1 },
  { name: 'many-faults',        episodes: 1 },
  { name: 'bad-disks',          episodes: 1 },
  { name: 'bad-networks',       episodes: 1 },
  // Other episodes seldom have two updates in flight.
  { name: 'busy-load',          episodes: 1 },
  { name: 'largest-cluster',    episodes: 5,  of: largestCluster },
  { name: 'single-node',        episodes: 2,  cost: 0.5, of: singleNode },
  { name: 'variations',         episodes: 2,  runs: 2, of: variations },
  { name: OTHER_SCENARIOS,      episodes: 1,  runs: 2, of: otherScenarios },
  { name: LASTING_FAULTS,       episodes: 1,  runs: 2, cost: 5, of: lastingFaults },
  // Only some hunts have these.
  { name: RARE_ASSERTIONS,      episodes: 12, of: rareAssertions },
  { name: 'open-leads',         episodes: 12, of: openLeads },
  { name: 'bare-quorums',       episodes: 24, riders: false },
  { name: 'twins',              episodes: 48, riders: false },
  { name: OWN_NEMESES,          episodes: 6 },
  { name: USERS_SCENARIOS,      episodes: 8,  riders: false },
  { name: CHOSEN_SOURCE,        episodes: 48, riders: false },
];

/** Whether the source's episodes may get thread pauses and a crash beside their own faults. The standard ones do not. */
export function takesRiders(source: string): boolean {
  return SHARES.some(({ name, riders = true }) => name === source && riders);
}

/** The sources that have a share on this cluster, and that `--nemesis` and `--without` leave. */
export function sharedSources(search: Search): SharedSource[] {
  const { target } = search.drawer;
  const isAllowed = (name: string) =>
    search.episodes && isScripted(target.givenOptions.nemeses) ? name === CHOSEN_SOURCE : !isLeftOut(name, target);
  return SHARES.flatMap(({ episodes, runs, of = writtenScenarios, cost, riders: _, ...row }) => {
    const share = search.episodes ? episodes : runs;
    const source = share && isAllowed(row.name) && of(search, row.name);
    return source ? { ...source, ...row, share, cost: search.episodes && cost } : [];
  });
}
