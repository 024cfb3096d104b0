import { CRASH_EPISODE_SOURCE } from '../../../results/store/sources.js';
import { isScripted } from '../../drawing/chosen-nemeses.js';
import { singleFamilyTable } from '../../drawing/families.js';
import { chosenSchedules } from '../../drawing/schedules/any-nemesis.js';
import { OUTAGES } from '../../drawing/schedules/outages.js';
import type { TargetSystem } from '../../drawing/target.js';
import { followAssertion } from '../follow-ups/rare-assertions.js';
import { steadyFaultsFor, steadyRun } from '../steady-runs.js';
import { faultsInStates, manyFaults } from './combinations.js';
import { busyRunOfLargestCluster } from './largest-cluster.js';
import { singleNodeCrashRun } from './single-node.js';
import type { EpisodeSource, ProposedRun, SourceContext } from './source.js';
import { variations } from './variations.js';
import { tourOfWorkloads } from './workload-tour.js';
import { compoundScenarios, scenariosOfTopic } from './written-scenarios.js';

const OWN_NEMESES = 'your-nemeses';

const CHOSEN: EpisodeSource = {
  name: 'chosen-nemeses',
  share: 20,
  scenarios: ({ possible: { target }, random }) =>
    chosenSchedules(target.givenOptions.nemeses ?? [], target.catalogue, random).map((schedule, index) => ({
      parts: [`chosen ${index}`],
      schedule,
    })),
};

/** Where the episodes of a server come from, after the standard scenarios. The manual describes each source. */
// biome-ignore format: a table
export const EPISODE_SOURCES: readonly EpisodeSource[] = [
  { name: 'compound-faults',  share: 6,   scenarios: compoundScenarios, headStart: 18, isOrdered: true },
  { name: 'faults-in-states', share: 3,   scenarios: faultsInStates },
  { name: 'many-faults',      share: 3,   scenarios: manyFaults, headStart: 3, isOrdered: true },
  { name: 'lagging-nodes',    share: 3,   scenarios: scenariosOfTopic('laggards') },
  { name: 'leader-changes',   share: 3,   scenarios: scenariosOfTopic('leaders') },
  { name: CRASH_EPISODE_SOURCE,       share: 3,   scenarios: scenariosOfTopic('files'), headStart: 3 },
  { name: 'operator-actions', share: 3,   scenarios: scenariosOfTopic('operators') },
  { name: 'thread-pauses',    share: 5,   scenarios: scenariosOfTopic('threads'), headStart: 3, isOrdered: true },
  { name: 'member-changes',   share: 2,   scenarios: scenariosOfTopic('members') },
  { name: 'variations',       share: 2,   scenarios: variations, headStart: 1.5, isOrdered: true },
  { name: 'bad-disks',        share: 1,   scenarios: scenariosOfTopic('disks') },
  { name: 'bad-networks',     share: 1,   scenarios: scenariosOfTopic('networks') },
  { name: 'busy-load',        share: 2,   scenarios: scenariosOfTopic('load') },
  { name: 'other-workloads',  share: 4,   runs: tourOfWorkloads, headStart: 8, isOrdered: true },
  { name: 'single-node',      share: 0.4, runs: singleNodeCrashRun, headStart: 1 },
  { name: 'largest-cluster',  share: 0.4, runs: busyRunOfLargestCluster, headStart: 1.8 },
  { name: 'lasting-faults',   share: 0.3, runs: lastingFaults },
  // Only some hunts have these.
  { name: 'rare-assertions',  share: 8,   runs: rareAssertions },
  { name: 'bare-quorums',     share: 12,  scenarios: scenariosOfTopic('replicas') },
  { name: 'twins',            share: 25,  scenarios: scenariosOfTopic('twins') },
  { name: OWN_NEMESES,        share: 3,   scenarios: scenariosOfTopic('plugins'), headStart: 4 },
  CHOSEN,
];

/** If a nemesis has the name of a source, `--without` means that nemesis. */
export function isLeftOut(source: string, { givenOptions: { without = [] }, catalogue }: TargetSystem): boolean {
  return without.includes(source) && !catalogue.nemeses.has(source);
}

/** The sources that `--nemesis` and `--without` leave. */
export function sourcesFor(target: TargetSystem): readonly EpisodeSource[] {
  const { nemeses } = target.givenOptions;
  if (isScripted(nemeses)) return [CHOSEN];
  // With `--nemesis`, the user's own nemeses need no head start on the other chosen ones.
  const all = EPISODE_SOURCES.map((each) => (nemeses && each.name === OWN_NEMESES ? { ...each, headStart: 0 } : each));
  return all.filter(({ name }) => !isLeftOut(name, target));
}

async function lastingFaults({ possible, drawer, seed }: SourceContext): Promise<ProposedRun[]> {
  const runs: ProposedRun[] = [];
  for (const [turn, { label }] of steadyFaultsFor(possible, possible.target.plain(seed)).entries())
    runs.push({ name: label, run: await steadyRun(possible, turn, seed) });
  if (runs.length > 0)
    runs.push({ name: 'other long faults', run: await drawer.draw(seed, singleFamilyTable(OUTAGES)) });
  return runs;
}

async function rareAssertions({ drawer, leads, random, seed }: SourceContext): Promise<ProposedRun[]> {
  return [{ run: await followAssertion(drawer, leads, random, seed) }];
}
