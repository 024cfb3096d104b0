import { type FaultFamily, nemesesOf, schedulesOf } from '../../drawing/families.js';
import { BUSY_EPISODES } from '../../drawing/schedules/busy.js';
import { COMPOUND_SCENARIOS } from '../../drawing/schedules/compound.js';
import { CONTESTED_TERMS } from '../../drawing/schedules/contested.js';
import { CRASH_POINTS } from '../../drawing/schedules/crash-points.js';
import { CRASHES } from '../../drawing/schedules/crashes.js';
import { FAILED_WRITES } from '../../drawing/schedules/failed-writes.js';
import { FAULTS_DURING_CATCH_UP, RECONFIGURED_LAGGARDS } from '../../drawing/schedules/laggards.js';
import { changesOfLeader, drawLeaderSuccessions } from '../../drawing/schedules/leader-changes.js';
import {
  FAULTS_DURING_JOIN,
  MEMBER_CHANGES_UNDER_FAULTS,
  RESTARTS_AFTER_MEMBER_CHANGE,
  SLOW_MEMBER_CHANGES,
} from '../../drawing/schedules/member-changes.js';
import { BAD_NETWORKS, PARTITIONS } from '../../drawing/schedules/mixing.js';
import { withoutRepeatedSteps } from '../../drawing/schedules/notation.js';
import {
  CHANGES_WHILE_DOWN,
  GRACEFUL_STOPS,
  MAINTENANCE,
  OVERTAKEN_THREADS,
  ROLLING_RESTARTS,
} from '../../drawing/schedules/operations.js';
import { AFTER_ACKNOWLEDGEMENTS, AFTER_VOTES } from '../../drawing/schedules/promises.js';
import { CONTESTED_REPLICAS, PAUSED_IN_SNAPSHOT, THREAD_RACES } from '../../drawing/schedules/races.js';
import { TWINS } from '../../drawing/schedules/twins.js';
import { LATE_MESSAGES } from '../../drawing/standard-scenarios.js';
import type { Scenario, SourceContext } from './source.js';

/** Reports show its name. */
type Group = Pick<FaultFamily, 'name' | 'needs' | 'schedules'> & Pick<Scenario, 'isFirst'>;

const PARTIAL_LOADS = (['reads', 'none', 'updates'] as const).flatMap(changesOfLeader);

// biome-ignore format: a table
const GROUPS = {
  laggards: [
    { name: 'faults while a node catches up',   needs: ['successor'],              schedules: FAULTS_DURING_CATCH_UP },
    { name: 'faults while a node joins',        needs: ['leader'],                 schedules: FAULTS_DURING_JOIN },
    { name: 'thread pauses while a node lags',  needs: ['successor', 'functions'], schedules: [PAUSED_IN_SNAPSHOT] },
  ],
  leaders: [
    { name: 'varied leader changes in a row',   needs: ['successor'], schedules: (_, random) => drawLeaderSuccessions(random) },
    { name: 'a failover under a partial load',  needs: ['successor'], schedules: PARTIAL_LOADS },
    { name: 'contested elections',              needs: ['successor'], schedules: CONTESTED_TERMS },
    { name: 'crashes right after votes',        needs: ['successor', 'peer-messages'], schedules: AFTER_VOTES, isFirst: true },
  ],
  operators: [
    { name: 'a rolling restart',                needs: [],            schedules: ROLLING_RESTARTS, isFirst: true },
    { name: 'graceful stops',                   needs: [],            schedules: GRACEFUL_STOPS },
    { name: 'maintenance during faults',        needs: [],            schedules: MAINTENANCE },
    { name: 'requests during thread pauses',    needs: ['functions'], schedules: OVERTAKEN_THREADS },
  ],
  members: [
    { name: 'changes during partitions',        needs: ['leader'],    schedules: MEMBER_CHANGES_UNDER_FAULTS },
    { name: 'changes that apply slowly',        needs: ['leader'],    schedules: SLOW_MEMBER_CHANGES },
    { name: 'restarts after a change',          needs: ['successor'], schedules: RESTARTS_AFTER_MEMBER_CHANGE },
    { name: 'changes while a node is cut off',  needs: ['successor'], schedules: RECONFIGURED_LAGGARDS },
    { name: 'changes while a node is down',     needs: ['successor'], schedules: CHANGES_WHILE_DOWN },
  ],
  disks: [
    { name: 'failed writes at a busy node',     needs: ['successor'], schedules: FAILED_WRITES },
    { name: 'crashes at random writes',         needs: [],            schedules: CRASHES },
  ],
  networks: [
    { name: 'a node with slow links',           needs: [],            schedules: LATE_MESSAGES },
    { name: 'lost and reordered messages',      needs: [],            schedules: BAD_NETWORKS },
    { name: 'partitions of many shapes',        needs: [],            schedules: PARTITIONS },
    { name: 'faults right after acknowledgements', needs: ['successor', 'peer-messages'], schedules: AFTER_ACKNOWLEDGEMENTS },
  ],
  load:     [{ name: 'many updates in flight',     needs: ['leader'],    schedules: BUSY_EPISODES }],
  files:    [{ name: 'crashes at file operations', needs: [],            schedules: CRASH_POINTS }],
  threads:  [{ name: 'pauses at many functions',   needs: ['functions'], schedules: THREAD_RACES }],
  replicas: [{ name: 'late updates of a replica',  needs: ['no-leader'], schedules: CONTESTED_REPLICAS }],
  twins:    [{ name: 'twins in varied partitions', needs: ['twins'],     schedules: TWINS }],
  plugins:  [{ name: 'your nemeses',               needs: [],            schedules: nemesesOf('other') }],
} satisfies Record<string, readonly Group[]>;

/** The scenarios of a topic. Its groups take turns, and so do the schedules of each. */
export function scenariosOfTopic(topic: keyof typeof GROUPS): (context: SourceContext) => Scenario[] {
  const groups: readonly Group[] = GROUPS[topic];
  return (context) =>
    groups
      .filter(({ needs }) => needs.every(context.has))
      .flatMap(({ name, isFirst = false, ...group }) =>
        schedulesOf(group, context, context.random).map((schedule, index) => ({
          name,
          isFirst,
          parts: [`${name} ${index}`],
          schedule: withoutRepeatedSteps(schedule),
        })),
      );
}

export function compoundScenarios({ has }: SourceContext): Scenario[] {
  return has('successor') ? Object.entries(COMPOUND_SCENARIOS).map(([name, schedule]) => ({ name, schedule })) : [];
}
