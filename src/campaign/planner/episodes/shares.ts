import { USERS_SCENARIOS } from '../../../core/contracts/scenario.js';
import { CRASH_EPISODE_SOURCE } from '../../../results/store/sources.js';
import { isScripted } from '../../drawing/chosen-nemeses.js';
import { CHOSEN_SOURCE, isLeftOut, OTHER_SCENARIOS, tableOf } from '../../drawing/scenario-table.js';
import type { TargetSystem } from '../../drawing/target.js';
import { ownNemesesOf } from '../../drawing/users-plugins.js';
import { followAssertion } from '../follow-ups/rare-assertions.js';
import { LASTING_FAULTS, steadyFaultsFor, steadyRun } from '../steady-runs.js';
import { faultsInStates, manyFaults } from './combinations.js';
import type { EpisodeSource, ProposedRun, SourceContext } from './episode-source.js';
import { busyRunOfLargestCluster } from './largest-cluster.js';
import { singleNodeCrashRun } from './single-node.js';
import { openLeads, variations } from './variations.js';
import { tourOfWorkloads } from './workload-tour.js';

export const OPEN_LEADS = 'open-leads';

const OWN_NEMESES = 'your-nemeses';

const CHOSEN: EpisodeSource = { name: CHOSEN_SOURCE, share: 20 };

/** Where the episodes of a server come from, after the standard scenarios. The manual describes each source. */
// biome-ignore format: a table
export const EPISODE_SOURCES: readonly EpisodeSource[] = [
  { name: 'compound-faults',    share: 6,   headStart: 14, isOrdered: true },
  { name: 'faults-in-states',   share: 3,   generate: faultsInStates },
  { name: 'many-faults',        share: 3,   generate: manyFaults, headStart: 3, isOrdered: true },
  { name: 'lagging-nodes',      share: 3 },
  { name: 'leader-changes',     share: 3 },
  { name: CRASH_EPISODE_SOURCE, share: 3,   headStart: 3 },
  { name: 'operator-actions',   share: 3 },
  { name: 'thread-pauses',      share: 5,   headStart: 3, isOrdered: true },
  { name: 'member-changes',     share: 2 },
  { name: 'variations',         share: 2,   generate: variations, headStart: 1.5, isOrdered: true },
  { name: 'bad-disks',          share: 1 },
  { name: 'bad-networks',       share: 1 },
  { name: 'busy-load',          share: 2 },
  { name: 'other-workloads',    share: 4,   runs: tourOfWorkloads, headStart: 8, isOrdered: true },
  { name: 'single-node',        share: 0.4, runs: singleNodeCrashRun, headStart: 1 },
  { name: 'largest-cluster',    share: 0.4, runs: busyRunOfLargestCluster, headStart: 1.8 },
  { name: LASTING_FAULTS,       share: 0.3, runs: lastingFaults },
  { name: OTHER_SCENARIOS,      share: 0.5 },
  // Only some hunts have these.
  { name: 'rare-assertions',    share: 8,   runs: rareAssertions },
  { name: OPEN_LEADS,           share: 1,   generate: openLeads, atOnce: 1 },
  { name: 'bare-quorums',       share: 12 },
  { name: 'twins',              share: 25 },
  { name: OWN_NEMESES,          share: 3,   headStart: 4 },
  { name: USERS_SCENARIOS,      share: 5 },
  CHOSEN,
];

/** The sources that `--nemesis` and `--without` leave. */
export function sourcesFor(target: TargetSystem): readonly EpisodeSource[] {
  const { nemeses } = target.givenOptions;
  if (isScripted(nemeses)) return [CHOSEN];
  // Each of the user's plugins gets an episode at once. With `--nemesis`, the chosen nemeses have that turn.
  const ofUser: Record<string, Partial<EpisodeSource>> = {
    [OWN_NEMESES]: nemeses ? { headStart: 0 } : { atOnce: ownNemesesOf(target).length },
    [USERS_SCENARIOS]: { atOnce: target.catalogue.scenarios?.size ?? 0 },
  };
  return EPISODE_SOURCES.filter(({ name }) => !isLeftOut(name, target)).map((each) => ({
    ...each,
    ...ofUser[each.name],
  }));
}

async function lastingFaults({ possible, drawer, seed }: SourceContext): Promise<ProposedRun[]> {
  const runs: ProposedRun[] = [];
  for (const [turn, { label }] of steadyFaultsFor(possible, possible.target.plain(seed)).entries())
    runs.push({ name: label, run: await steadyRun(possible, turn, seed) });
  if (runs.length === 0) return [];
  for (const { name, variants } of drawer.table.filter(({ source }) => source === LASTING_FAULTS))
    runs.push({ name, run: await drawer.draw(seed, tableOf(variants)) });
  return runs;
}

async function rareAssertions({ drawer, leads, random, seed }: SourceContext): Promise<ProposedRun[]> {
  return [{ run: await followAssertion(drawer, leads, random, seed) }];
}
