import {
  disk,
  kill,
  membership,
  packet,
  partition,
  type ScenarioStep,
  type Steps,
  stall,
  transfer,
  withWeight,
} from 'assay/plugin';
import { SLOW_NETWORK } from './mixing.js';
import { twiceInARun } from './rounds.js';

// Scripted scenarios in which one node falls so far behind that it needs a snapshot. In a scenario, `leader` and `one`
// both name the node that led at first.

const UNTIL_SERVED = { after: 'calm', until: 'served' } as const;

const BEHIND = { lastsMs: [400, 1500], pausesMs: [100, 600], outrunsLog: true, mayStick: true } as const;

export const ISOLATED_LAGGARD = partition({ shape: 'isolate-one', ...UNTIL_SERVED }, BEHIND);

/** After a cut, TCP may still deliver the missing entries. After a kill, it cannot. */
export const KILLED_LAGGARD = kill({ target: 'one', ...UNTIL_SERVED }, BEHIND);

/** So long that the node campaigns, and returns with a higher term. */
const LONG_CUT_OFF: ScenarioStep = { ...ISOLATED_LAGGARD, lastsMs: [2500, 4000] };

/** A leader may take from a heartbeat to a long backoff until it sends its snapshot. */
const WHILE_IT_CATCHES_UP = { lastsMs: [10, 600], pausesMs: [3, 500] } as const;

const AT_RETURN = { after: 'heal' } as const;

const INTERRUPTIONS: readonly ScenarioStep[] = [
  kill({ target: 'one', ...AT_RETURN }, WHILE_IT_CATCHES_UP),
  partition({ shape: 'isolate-one', ...AT_RETURN }, WHILE_IT_CATCHES_UP),
  transfer({ to: 'available', ...AT_RETURN }, WHILE_IT_CATCHES_UP),
  stall({ target: 'one', ...AT_RETURN }, WHILE_IT_CATCHES_UP),
  packet({ kind: 'reset', moment: 'transfer', ...AT_RETURN }, { lastsMs: [500, 1500], pausesMs: [1, 2] }),
];

const REMOVAL = membership({ change: 'leader', ...AT_RETURN }, { ...WHILE_IT_CATCHES_UP, lastsMs: [1500, 2500] });

const SLOW_APPLY = disk(
  { kind: 'slow-apply', target: 'one', delay: [100, 600], after: 'calm', until: 'end' },
  { lastsMs: [500, 1500], pausesMs: [20, 100] },
);

/** The node gets another fault while it catches up. */
export const FAULTS_DURING_CATCH_UP: readonly Steps[] = [
  ...withWeight(3, twiceInARun([{ ...LONG_CUT_OFF, favours: { preVote: 'false' } }])),
  ...INTERRUPTIONS.map((fault) => [...twiceInARun([ISOLATED_LAGGARD, fault]), SLOW_NETWORK]),
  ...withWeight(3, twiceInARun([ISOLATED_LAGGARD, REMOVAL])),
  ...withWeight(
    3,
    twiceInARun([SLOW_APPLY, { ...ISOLATED_LAGGARD, options: { ...ISOLATED_LAGGARD.options, after: 'fault' } }]),
  ),
  ...['write-error', 'sync-error', 'sync-error', 'sync-error'].map((kind) =>
    twiceInARun([
      KILLED_LAGGARD,
      disk({ kind, target: 'one', nth: [1.5, 4], ...AT_RETURN }, { lastsMs: [100, 600], pausesMs: [1, 2] }),
    ]),
  ),
];

/** The node's membership changes while it is cut off, and the change outlasts the cut. */
export const RECONFIGURED_LAGGARDS: readonly Steps[] = ['learner', 'learner', 'joint', 'joint', 'remove'].map(
  (change) => [
    LONG_CUT_OFF,
    membership(
      { change, after: 'fault', until: 'previous' },
      { lastsMs: [500, 5000], pausesMs: [1000, 2000], ...(change === 'joint' && { nodes: 4 }) },
    ),
  ],
);
