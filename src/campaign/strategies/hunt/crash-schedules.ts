import {
  type DirectedNemesis,
  type DirectedSchedule,
  kill,
  membership,
  packet,
  partition,
  power,
  transfer,
} from './directed-nemesis.js';
import { ELECTIONS, THROUGHOUT } from './directed-schedules.js';

/** The node is back while its peers are still in the same election. */
const AT_ONCE = { lastsMs: [1, 30], pausesMs: [1, 150] } as const;

const BETWEEN_WRITES = power({ target: 'one', cue: 'disk' }, AT_ONCE);
const AFTER_A_MESSAGE = power({ target: 'one', cue: 'message' }, AT_ONCE);

/** Nodes miss some messages, which then arrive late because of a restart. The cluster still serves clients. */
const SOME_LOSS = packet({ kind: 'loss', links: 'all', probability: [0.15, 0.35] }, THROUGHOUT);

/** Between the rounds of faults a leader serves, so that clients can see what was lost. */
const SEASONS = { lastsMs: [3000, 5000], pausesMs: [1500, 2500], rounds: 2 } as const;

/** Only one node receives messages. Rivals campaign term after term, and that node gives each vote. */
const FUNNEL = partition({ shape: 'funnel' }, SEASONS);

/**
 * Schedules for guests, whose disk steps can trigger faults. Each has a crash that may leave files half written, and
 * other faults that make the node rely on those files soon after.
 */
export const CRASH_SCHEDULES: readonly DirectedSchedule[] = [
  ...Array.from({ length: 2 }, () => [
    [BETWEEN_WRITES, FUNNEL, SOME_LOSS],
    // With two crash nemeses, a node can crash while another is still restarting.
    [BETWEEN_WRITES, BETWEEN_WRITES, FUNNEL, SOME_LOSS],
  ]).flat(),
  [AFTER_A_MESSAGE, FUNNEL, SOME_LOSS],
  [BETWEEN_WRITES, { ...ELECTIONS, rounds: 6 }, SOME_LOSS],
  [BETWEEN_WRITES, partition({ shape: 'random-links' }, { lastsMs: [500, 1500], pausesMs: [1, 30], rounds: 10 })],
  // No node is left to repair the others.
  [power({ target: 'all', cue: 'disk' }, { ...AT_ONCE, pausesMs: [1000, 2500], rounds: 5 }), SOME_LOSS],
  // A restarted process assumes that data is durable which its predecessor wrote but never synced.
  [
    kill({ target: 'one', cue: 'disk' }, AT_ONCE),
    power({ target: 'majority', cue: 'ack' }, { ...AT_ONCE, pausesMs: [700, 2000] }),
    SOME_LOSS,
  ],
  // Nodes crash while they write or install snapshots.
  [
    BETWEEN_WRITES,
    partition({ shape: 'isolate-one' }, { lastsMs: [700, 3000], pausesMs: [200, 1000], outrunsLog: true }),
  ],
  [BETWEEN_WRITES, membership({}, { lastsMs: [50, 1000], pausesMs: [20, 300] }), SOME_LOSS],
  [BETWEEN_WRITES, transfer({}, { lastsMs: [50, 300], pausesMs: [50, 300] }), ELECTIONS],
];

/**
 * Adapts a nemesis that slows all disks to guests. An fsync blocks a guest, and one vote may take eight of them. With
 * the delays that the reference protocols get, no election would finish.
 */
export function forBlockingSyncs(nemesis: DirectedNemesis): DirectedNemesis {
  const isSlowEverywhere =
    nemesis.name === 'disk' && nemesis.options.kind === 'slow' && nemesis.options.target === 'all';
  return isSlowEverywhere ? { ...nemesis, options: { ...nemesis.options, delay: [4, 16] } } : nemesis;
}
