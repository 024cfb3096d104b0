import {
  defineScenario,
  disk,
  type FaultKind,
  inOrder,
  kill,
  membership,
  packet,
  partition,
  power,
  repeated,
  type Scenario,
  type Steps,
  withNemesisOptions,
} from 'assay/plugin';
import { STANDARD_LEADER_CHANGES } from './leader-changes.js';
import { MINORITY_LEADS } from './mixing.js';
import { OWN_CODE_PAUSES, PAUSED_IN_TAKEOVER } from './races.js';
import { twiceInARun, WHOLE_RUN_ROUND } from './rounds.js';
import { PAUSE_CUT_RESUME } from './scripted-scenarios.js';
import { EQUIVOCATING_LEADER, SPLIT_LEADER } from './twins.js';

/** A fault that finds one of the commonest bugs. */
export interface StandardScenario extends Scenario {
  readonly confirmedBy: readonly FaultKind[];
  readonly variants: readonly Steps[];
  /** Whether a run that begins with it has only the workload that it `prefers`. Default: false. */
  readonly isAlone?: boolean;
}

const SOURCE = 'standard-scenarios';

const AFTER_ACK = { lastsMs: [10, 100], pausesMs: [700, 1500], rounds: 4 } as const;
const UNTIL_SERVED = { after: 'calm', until: 'served' } as const;
const AT_ONCE = { lastsMs: [1, 30], pausesMs: [1, 150] } as const;
const AT_WRITES = { ...AT_ONCE, outrunsLog: true } as const;
const BEHIND = { lastsMs: [600, 1200], pausesMs: [100, 300], outrunsLog: true } as const;

export const LATE_MESSAGES = [[packet({ kind: 'delay', links: 'one-node', delay: [90, 250] }, WHOLE_RUN_ROUND)]];

export const CUT_OFF_LEADER = scenario(
  'a cut-off leader',
  ['cut'],
  ['successor'],
  [[partition({ shape: 'isolate-leader' }, { lastsMs: [1000, 3000], pausesMs: [100, 1000], rounds: 4 })]],
);

/** Finds a missing sync. */
export const POWER_LOSS_OF_ALL = scenario(
  'a power failure of all nodes',
  ['power'],
  ['any-crashes'],
  [
    [power({ target: 'all', cue: 'ack', damage: 'unsynced' }, AFTER_ACK)],
    [power({ target: 'all', cue: 'ack' }, AFTER_ACK)],
  ],
);

/** Finds a missing flush, and a wrong recovery. */
export const KILL_OF_ALL = scenario(
  'a kill of all nodes',
  ['kill'],
  ['any-crashes'],
  [[kill({ target: 'all', cue: 'ack' }, AFTER_ACK)]],
);

/** Finds a stale read. */
export const PAUSED_LEADER = scenario(
  'a paused leader',
  ['pause'],
  ['successor'],
  [twiceInARun(PAUSE_CUT_RESUME), twiceInARun(PAUSE_CUT_RESUME.slice(0, 1))],
);

/** Finds quorums that share no honest node. Servers get it in `twin-runs.ts`. */
export const TWINNED_LEADER = scenario(
  'a leader with a twin',
  ['byzantine'],
  ['twins'],
  [[{ ...SPLIT_LEADER, rounds: 4 }], [{ ...EQUIVOCATING_LEADER, rounds: 4 }]],
);

/** It lasts for several elections, also in an episode. */
const HALVES = partition({ shape: 'tie' }, { lastsMs: [2000, 2500], pausesMs: [1, 2], fillsMs: 2500 });

/** The cluster splits while it has no leader, so that both halves vote in the same term. */
const AFTER_RESTART = inOrder([
  kill({ target: 'leader' }, { lastsMs: [1, 10], pausesMs: [200, 400] }),
  withNemesisOptions(HALVES, { after: 'fault' }),
]);

/** The same for nodes that must not crash. All become candidates, and have about the same term. */
const AFTER_ISOLATION = inOrder([
  partition({ shape: 'isolate-all' }, { lastsMs: [600, 900], pausesMs: [200, 400] }),
  HALVES,
]);

/** Finds a quorum of half the nodes. It gets a cluster of an even size, and so a run of its own. */
export const EVEN_SPLIT = scenario(
  'an even split',
  ['cut'],
  [],
  [repeated(3, AFTER_RESTART), repeated(5, AFTER_ISOLATION)].map((steps) =>
    // The system keeps its defaults, and may refuse a time limit below its timeouts.
    [...repeated(1, inOrder([HALVES])), ...steps].map((step) => ({ ...step, fixes: { timeLimitMs: 10_000 } })),
  ),
);

/** The name of the scenario that pauses threads all over the program's own code. */
export const SWEEPING_SCENARIO = 'held threads';

export function isStandard(scenario: Scenario): scenario is StandardScenario {
  return scenario.source === SOURCE;
}

/** What every hunt plays first, in this order. */
export const STANDARD_SCENARIOS: readonly StandardScenario[] = [
  CUT_OFF_LEADER,
  POWER_LOSS_OF_ALL,
  KILL_OF_ALL,
  PAUSED_LEADER,
  EVEN_SPLIT,
  // Snapshots that are taken, sent or installed wrongly.
  scenario(
    'a node far behind',
    ['kill', 'cut'],
    ['successor'],
    [
      twiceInARun([kill({ target: 'one', ...UNTIL_SERVED }, BEHIND)]),
      twiceInARun([partition({ shape: 'isolate-one', ...UNTIL_SERVED }, BEHIND)]),
    ],
  ),
  // Files that belong together, and are written apart.
  scenario(
    'crashes between writes',
    ['kill', 'power'],
    [],
    [
      [kill({ target: 'one', cue: 'between' }, AT_WRITES), power({ target: 'one', cue: 'disk' }, AT_WRITES)],
      [kill({ target: 'one', cue: 'between' }, AT_WRITES)],
      [power({ target: 'one', cue: 'message' }, AT_WRITES)],
    ],
  ),
  // Races: among frequent snapshots, and then with the system's defaults, under which requests are fastest.
  scenario(SWEEPING_SCENARIO, ['pause'], ['program'], OWN_CODE_PAUSES.map(withDefaults)),
  // Races with a change of role, or with the installation of a snapshot.
  scenario('thread pauses in failovers', ['pause'], ['successor', 'episodes'], [PAUSED_IN_TAKEOVER]),
  // A retry that takes effect twice. The other nodes are fast, so their clients see both effects.
  {
    ...scenario('late messages', ['delay'], [], LATE_MESSAGES),
    prefers: 'append',
  },
  // Entries that are overwritten, and return or count as committed.
  scenario('a leader with a minority', ['cut'], ['successor'], [[MINORITY_LEADS]]),
  // Wrong votes, logs that are matched wrongly, and commits that come too early.
  scenario('several leaders in a row', ['cut'], ['successor', 'episodes', 'unsteered'], [STANDARD_LEADER_CHANGES]),
  // A forgotten vote.
  scenario(
    'crashes in elections',
    ['cut'],
    ['successor'],
    [
      [
        power({ target: 'one', cue: 'message' }, AT_ONCE),
        partition({ shape: 'funnel' }, { lastsMs: [3000, 5000], pausesMs: [50, 300], rounds: 2 }),
      ],
    ],
  ),
  scenario(
    'changes of members',
    ['remove-member'],
    ['leader'],
    [[membership({}, { lastsMs: [50, 1500], pausesMs: [20, 400] })]],
  ),
  scenario(
    'failed writes',
    ['disk-error', 'disk-full'],
    [],
    [
      [disk({ kind: 'sync-error', nth: [1, 3] }, { lastsMs: [200, 600], pausesMs: [1, 300] })],
      [disk({ kind: 'full' }, { lastsMs: [200, 1500], pausesMs: [20, 500] })],
    ],
  ),
];

/** The standard scenarios of a hunt whose guests are to have traitors. */
export const ALL_STANDARD_SCENARIOS: readonly StandardScenario[] = [TWINNED_LEADER, ...STANDARD_SCENARIOS];

/** If the steps shape a run, its system keeps the defaults. */
function withDefaults(steps: Steps): Steps {
  return steps.map((step) => ({ ...step, fixes: {} }));
}

/** Of its variants, the first that is possible counts. */
function scenario(
  name: string,
  confirmedBy: readonly FaultKind[],
  needs: Scenario['needs'],
  variants: readonly Steps[],
): StandardScenario {
  return {
    ...defineScenario({ name, source: SOURCE, weight: 0, needs, variants }),
    confirmedBy,
    variants,
  };
}
