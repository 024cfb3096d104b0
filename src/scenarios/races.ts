import {
  AT_OWN_CODE,
  inOrder,
  kill,
  packet,
  partition,
  type ScenarioStep,
  type Steps,
  stall,
  transfer,
  withWeight,
} from 'assay/plugin';
import { ISOLATE_ONE } from './mixing.js';

/** A short hold at one place after the other. It lets a few operations pass through the whole cluster. */
const SWEEP = stall({ at: 'any', rounds: '30' }, { lastsMs: [50, 150], pausesMs: [10, 10], isUnscaled: true });

/** The node may have stored half of the held thread's work, and crashes before it can store the rest. */
const AT_RELEASE = kill({ target: 'one', cue: 'hold', rounds: '30' }, { lastsMs: [1, 10], pausesMs: [1, 2] });

/** The holds outlast the interval in which programs commonly flush in the background. */
const SWEEP_AND_CRASH: Steps = [{ ...SWEEP, lastsMs: [120, 250] }, AT_RELEASE];

/** A costly server gets few episodes, so one must reach all of its own code. That is tested less than its libraries. */
const OWN_SWEEP: ScenarioStep = { ...SWEEP, options: { at: AT_OWN_CODE, rounds: '150' }, lastsMs: [120, 160] };

/** The first holds of a hunt, with and without crashes. */
export const OWN_CODE_PAUSES: readonly Steps[] = [[OWN_SWEEP, AT_RELEASE], [OWN_SWEEP]];

const SELDOM = { at: 'rare' } as const;

/** A long hold may outlast an election, and the run's other faults fall into it. */
const LONG_HOLD = stall(SELDOM, { lastsMs: [20, 1700], pausesMs: [1, 2] });

/** A node is held while it sends or installs a snapshot, and falls behind again. */
export const PAUSED_IN_SNAPSHOT: Steps = [LONG_HOLD, ISOLATE_ONE];

/** Nodes are held as they take over, step down and catch up. No node restarts, so this is cheap for any server. */
export const PAUSED_IN_TAKEOVER: Steps = [
  stall({ ...SELDOM, rounds: '10' }, { lastsMs: [150, 300], pausesMs: [1, 2] }),
  partition(
    { shape: 'isolate-leader', rounds: '3' },
    { lastsMs: [1200, 2000], pausesMs: [400, 800], outrunsLog: true },
  ),
];

/** A hold at a node that does not come to lead is short. A deposed leader has as long to hear of its successor. */
const UNTIL_DEPOSED = { lastsMs: [150, 400], pausesMs: [1, 2] } as const;

const HELD_THROUGH_TERM = stall({ ...SELDOM, until: 'deposed', rounds: '10' }, UNTIL_DEPOSED);

/** Each leader is cut off as soon as it has served, and returns once the next one has. */
const CUT_OFF = partition(
  { shape: 'leader-minority', after: 'leader', until: 'next' },
  { lastsMs: [1, 4], pausesMs: [200, 400] },
);

/** A thread that began its work under one leader goes on under the next. */
const PAUSED_UNTIL_DEPOSED: readonly Steps[] = [
  [HELD_THROUGH_TERM, ...inOrder([CUT_OFF, CUT_OFF, CUT_OFF, CUT_OFF])],
  // The former leader learns of its successor at once.
  [HELD_THROUGH_TERM, transfer({ to: 'available', rounds: '5' }, { lastsMs: [100, 200], pausesMs: [400, 800] })],
  [
    stall({ at: 'any', target: 'leader', until: 'deposed', rounds: '3' }, UNTIL_DEPOSED),
    partition({ shape: 'isolate-leader', cue: 'stall', rounds: '3' }, { lastsMs: [800, 1500], pausesMs: [1, 2] }),
  ],
];

/** The server cancels a request, and frees what belongs to it, while a thread still works on it. */
const PAUSED_UNTIL_TIMEOUT: Steps = [{ ...SWEEP, options: { at: 'any', until: 'timeout', rounds: '8' } }];

const SWEEPS: readonly Steps[] = [
  SWEEP_AND_CRASH,
  [SWEEP],
  // The program takes snapshots often.
  [{ ...SWEEP, outrunsLog: true }, AT_RELEASE],
  SWEEP_AND_CRASH,
];

/** Holds with few other faults, so that the audit comes right after the last one. */
export const THREAD_RACES: readonly Steps[] = [
  ...SWEEPS,
  // A hunt takes these in order, and a short one ends before the last.
  ...PAUSED_UNTIL_DEPOSED.slice(0, 1),
  PAUSED_UNTIL_TIMEOUT,
  ...SWEEPS,
  // Timers and work in the background overtake the held thread.
  [stall({ at: 'any', rounds: '8' }, { lastsMs: [300, 1200], pausesMs: [10, 10] })],
  PAUSED_IN_SNAPSHOT,
  PAUSED_IN_TAKEOVER,
  ...PAUSED_UNTIL_DEPOSED.slice(1),
  PAUSED_UNTIL_TIMEOUT,
];

/** An older update reaches a replica after a newer one. These faults suit an audit with bare quorums. */
export const CONTESTED_REPLICAS: readonly Steps[] = [
  // An update takes two round trips.
  ...withWeight(3, [{ ...SWEEP, lastsMs: [150, 300] }]),
  [packet({ kind: 'delay', links: 'all', delay: [5, 50] }, { lastsMs: [300, 1000], pausesMs: [1, 20] })],
];

/** Faults that begin as a Linux program enters a function or takes a lock. */
export const FAULTS_AT_FUNCTIONS: readonly Steps[] = [
  ...withWeight(4, [SWEEP]),
  ...withWeight(3, [LONG_HOLD]),
  PAUSED_IN_SNAPSHOT,
  [kill(SELDOM, { lastsMs: [1, 300], pausesMs: [1, 2] })],
  [partition({ ...SELDOM, shape: 'isolate-one' }, { lastsMs: [300, 2000], pausesMs: [1, 2] })],
];
