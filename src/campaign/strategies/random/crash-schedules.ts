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
import { ELECTIONS } from './directed-schedules.js';

/** The node is back while its peers are still in the same election. */
const AT_ONCE = { lastsMs: [1, 30], pausesMs: [1, 150] } as const;

const THROUGHOUT = { lastsMs: [10_000, 30_000], pausesMs: [1, 20] } as const;

const BETWEEN_WRITES = power({ target: 'one', cue: 'disk' }, AT_ONCE);
const AFTER_A_MESSAGE = power({ target: 'one', cue: 'message' }, AT_ONCE);

/** One election fails after the other, so that nodes are in different terms, and several campaign in each. */
const STORMS: readonly DirectedNemesis[] = [
  packet({ kind: 'loss', links: 'all', probability: [0.5, 0.85] }, THROUGHOUT),
  partition({ shape: 'random-links' }, { lastsMs: [300, 1500], pausesMs: [1, 30], rounds: 12 }),
  partition({ shape: 'isolate-all' }, { lastsMs: [600, 2000], pausesMs: [100, 600], rounds: 6 }),
];

/**
 * Schedules for guests, whose disk steps are cues. Each has a crash that may leave the files half changed, and what makes the
 * node rely on them soon after.
 */
export const CRASH_SCHEDULES: readonly DirectedSchedule[] = [
  [BETWEEN_WRITES, { ...ELECTIONS, rounds: 6 }],
  ...STORMS.map((storm) => [BETWEEN_WRITES, storm]),
  // With two at work, no node is spared while another restarts.
  ...STORMS.map((storm) => [BETWEEN_WRITES, BETWEEN_WRITES, storm]),
  ...STORMS.slice(0, 2).map((storm) => [AFTER_A_MESSAGE, storm]),
  // No node is left to repair the others.
  [power({ target: 'all', cue: 'disk' }, { ...AT_ONCE, pausesMs: [300, 2000], rounds: 6 })],
  // A restarted process takes for durable what its predecessor has only written.
  [
    kill({ target: 'one', cue: 'disk' }, AT_ONCE),
    power({ target: 'majority', cue: 'ack' }, { ...AT_ONCE, pausesMs: [300, 1500] }),
  ],
  // Crashes fall into the writing and installing of snapshots.
  [
    BETWEEN_WRITES,
    partition({ shape: 'isolate-one' }, { lastsMs: [700, 3000], pausesMs: [200, 1000], outrunsLog: true }),
  ],
  [BETWEEN_WRITES, membership({}, { lastsMs: [50, 1000], pausesMs: [20, 300] })],
  [BETWEEN_WRITES, transfer({}, { lastsMs: [50, 300], pausesMs: [50, 300] }), ELECTIONS],
];

/** A sync stops a guest, and a vote may take four. With disks as slow as the reference gets them, no election would end. */
export function forBlockingSyncs(nemesis: DirectedNemesis): DirectedNemesis {
  const isSlowEverywhere =
    nemesis.name === 'disk' && nemesis.options.kind === 'slow' && nemesis.options.target === 'all';
  return isSlowEverywhere ? { ...nemesis, options: { ...nemesis.options, delay: [20, 60] } } : nemesis;
}
