import { CRASH_SOURCE } from '../../../../results/store/sources.js';
import { isScripted } from '../../../drawing/chosen-nemeses.js';
import { CLASSICS } from '../../../drawing/classics.js';
import { FAMILIES, type Family, onlyFamily, schedulesOf } from '../../../drawing/families.js';
import { chosenSchedules } from '../../../drawing/schedules/any-nemesis.js';
import { CRASH_POINTS } from '../../../drawing/schedules/crash-points.js';
import { RELAY_OF_FIVE, RELAYS } from '../../../drawing/schedules/laggards.js';
import { once } from '../../../drawing/schedules/notation.js';
import { GRACEFUL_STOPS, OVERTAKEN_THREADS } from '../../../drawing/schedules/operations.js';
import { OUTAGES } from '../../../drawing/schedules/outages.js';
import { CONTESTED_REPLICAS, HELD_LAGGARD, RACES } from '../../../drawing/schedules/races.js';
import { changesOfLeader, successions } from '../../../drawing/schedules/successions.js';
import { TWINS } from '../../../drawing/schedules/twins.js';
import type { Target } from '../../../drawing/target.js';
import { followAssertion } from '../follow-ups/rare-assertions.js';
import { steadyFaultsFor, steadyRun } from '../steady-runs.js';
import { faultsInStates, manyFaults } from './combinations.js';
import { singleNode } from './single-node.js';
import type { Scenario, Source, SourceContext, WholeRun } from './source.js';
import { variations } from './variations.js';
import { tourOfWorkloads } from './workload-tour.js';

type Group = Pick<Family, 'name' | 'needs' | 'schedules'>;

const LAGGING_NODES: readonly Group[] = [
  ...named('setbacks', 'joins'),
  {
    name: 'a laggard that leads',
    needs: ['successor'],
    schedules: ({ possible }) => (Math.max(...possible.target.sizes()) >= 5 ? [RELAY_OF_FIVE, ...RELAYS] : [...RELAYS]),
  },
  { name: 'a paused laggard', needs: ['successor'], schedules: [HELD_LAGGARD] },
];

const LEADER_CHANGES: readonly Group[] = [
  { name: 'successions', needs: ['successor'], schedules: (_, random) => successions(random) },
  {
    name: 'a failover under a partial load',
    needs: ['successor'],
    schedules: (['reads', 'none', 'updates'] as const).flatMap(changesOfLeader),
  },
  ...named('contested terms'),
];

const OPERATOR_ACTIONS: readonly Group[] = [
  { name: 'graceful stops', needs: [], schedules: GRACEFUL_STOPS },
  { name: 'requests during thread pauses', needs: [], schedules: OVERTAKEN_THREADS },
  ...named('maintenance'),
];

const MEMBER_CHANGES = named('meetings', 'slow changes', 'recalled members', 'changed laggards', 'changes while down');
const FILE_OPERATIONS: readonly Group[] = [{ name: 'crashes at file operations', needs: [], schedules: CRASH_POINTS }];
const THREAD_PAUSES: readonly Group[] = [{ name: 'races', needs: [], schedules: RACES }];
const REPLICAS: readonly Group[] = [
  { name: 'contested replicas', needs: ['no-leader'], schedules: CONTESTED_REPLICAS },
];
const TRAITORS: readonly Group[] = [{ name: 'twins', needs: ['twins'], schedules: TWINS }];
const NETWORKS = named('late messages', 'bad networks', 'splits');

const CHOSEN: Source = {
  name: 'chosen-nemeses',
  share: 20,
  scenarios: ({ possible: { target }, random }) =>
    chosenSchedules(target.quarry.nemeses ?? [], target.catalogue, random).map((schedule, index) => ({
      parts: [`chosen ${index}`],
      schedule,
    })),
};

/** Where the episodes of a server come from, after the standard scenarios. The manual describes each source. */
// biome-ignore format: a table
export const SOURCES: readonly Source[] = [
  { name: 'faults-in-states', share: 3,   scenarios: faultsInStates },
  { name: 'many-faults',      share: 3,   scenarios: manyFaults },
  { name: 'lagging-nodes',    share: 3,   scenarios: inTurn(LAGGING_NODES) },
  { name: 'leader-changes',   share: 3,   scenarios: inTurn(LEADER_CHANGES) },
  { name: CRASH_SOURCE,       share: 3,   scenarios: inTurn(FILE_OPERATIONS) },
  { name: 'operator-actions', share: 3,   scenarios: inTurn(OPERATOR_ACTIONS) },
  { name: 'thread-pauses',    share: 5,   scenarios: inTurn(THREAD_PAUSES) },
  { name: 'member-changes',   share: 2,   scenarios: inTurn(MEMBER_CHANGES) },
  { name: 'variations',       share: 2,   scenarios: variations },
  { name: 'bad-disks',        share: 1,   scenarios: inTurn(named('failed writes', 'crashes')) },
  { name: 'bad-networks',     share: 1,   scenarios: inTurn(NETWORKS) },
  { name: 'other-workloads',  share: 4,   runs: tourOfWorkloads },
  { name: 'single-node',      share: 0.4, runs: singleNode },
  { name: 'lasting-faults',   share: 0.3, runs: lastingFaults },
  // Only some hunts have these.
  { name: 'rare-assertions',  share: 8,   runs: rareAssertions },
  { name: 'bare-quorums',     share: 12,  scenarios: inTurn(REPLICAS) },
  { name: 'twins',            share: 25,  scenarios: inTurn(TRAITORS) },
  { name: 'your-nemeses',     share: 3,   scenarios: inTurn(named('plugins')) },
  CHOSEN,
];

/** The sources that `--nemesis` and `--without` leave. If a nemesis has the name of a source, `--without` means that nemesis. */
export function sourcesFor({ quarry: { nemeses, without = [] }, catalogue }: Target): readonly Source[] {
  if (isScripted(nemeses)) return [CHOSEN];
  return SOURCES.filter(({ name }) => !without.includes(name) || catalogue.nemeses.has(name));
}

async function lastingFaults({ possible, drawer, seed }: SourceContext): Promise<WholeRun[]> {
  const runs: WholeRun[] = [];
  for (const [turn, { label }] of steadyFaultsFor(possible, possible.target.plain(seed)).entries())
    runs.push({ name: label, run: await steadyRun(possible, turn, seed) });
  if (runs.length > 0) runs.push({ name: 'other long faults', run: await drawer.draw(seed, onlyFamily(OUTAGES)) });
  return runs;
}

async function rareAssertions({ drawer, leads, random, seed }: SourceContext): Promise<WholeRun[]> {
  return [{ run: await followAssertion(drawer, leads, random, seed) }];
}

/** The groups take turns, and so do the schedules of each. */
function inTurn(groups: readonly Group[]): (context: SourceContext) => Scenario[] {
  return (context) =>
    groups
      .filter(({ needs }) => needs.every(context.has))
      .flatMap(({ name, ...group }) =>
        schedulesOf(group, context, context.random).map((schedule, index) => ({
          name,
          parts: [`${name} ${index}`],
          schedule: once(schedule),
        })),
      );
}

function named(...names: string[]): Group[] {
  return names.map((name) => {
    const group = [...FAMILIES, ...CLASSICS].find((each) => each.name === name);
    if (!group) throw new Error(`no family or classic is named "${name}"`);
    return group;
  });
}
