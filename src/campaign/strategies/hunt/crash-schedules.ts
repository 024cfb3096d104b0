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

/** Restarts a node so quickly that its peers are still in the same election. */
const AT_ONCE = { lastsMs: [1, 30], pausesMs: [1, 150] } as const;

const BETWEEN_WRITES = power({ target: 'one', cue: 'disk' }, AT_ONCE);
const AFTER_A_MESSAGE = power({ target: 'one', cue: 'message' }, AT_ONCE);

/**
 * Moderate packet loss. A node misses some messages, which reach it only later, after a restart. The cluster still
 * serves clients.
 */
const SOME_LOSS = packet({ kind: 'loss', links: 'all', probability: [0.15, 0.35] }, THROUGHOUT);

/** Long rounds with gaps in which a leader can serve, so that clients can see what was lost. */
const SEASONS = { lastsMs: [3000, 5000], pausesMs: [1500, 2500], rounds: 2 } as const;

/** Only one node receives messages. Rivals campaign term after term, and every vote comes from that node. */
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
  // All nodes crash together, so that no intact node can repair the others.
  [power({ target: 'all', cue: 'disk' }, { ...AT_ONCE, pausesMs: [1000, 2500], rounds: 5 }), SOME_LOSS],
  // After a kill, the restarted process assumes that data is durable which was written but never synced. A power
  // failure then loses it.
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

/** The other kinds of damage would more often keep the second write. */
const PARTED_WRITES = power({ target: 'one', cue: 'between', damage: 'backlog' }, { ...AT_ONCE, pausesMs: [1, 20] });

/**
 * Crashes that keep only the first of two synced writes, such as a vote without its term. They are for Linux programs,
 * whose restarts cost too much to hit that moment by chance. Only the nodes' messages show the damage.
 */
export const PARTING_SCHEDULES: readonly DirectedSchedule[] = [
  // No leader is elected first, so the logs stay equal and every rival can get a vote.
  [PARTED_WRITES, PARTED_WRITES, partition({ shape: 'funnel' }, { ...THROUGHOUT, rounds: 1, nodes: 3 }), SOME_LOSS],
];

/**
 * Shortens the delay of a nemesis that slows all disks, for use with guests. An fsync blocks a guest, and one vote may
 * take eight fsyncs. With the delays that the reference protocols get, no election would finish.
 */
export function forBlockingSyncs(nemesis: DirectedNemesis): DirectedNemesis {
  const isSlowEverywhere =
    nemesis.name === 'disk' && nemesis.options.kind === 'slow' && nemesis.options.target === 'all';
  return isSlowEverywhere ? { ...nemesis, options: { ...nemesis.options, delay: [4, 16] } } : nemesis;
}
