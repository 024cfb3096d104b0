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

/** Nodes miss messages, which a restart then brings late. The cluster still serves. */
const SOME_LOSS = packet({ kind: 'loss', links: 'all', probability: [0.15, 0.35] }, THROUGHOUT);

/** Between storms a leader serves, so that clients see what was lost. */
const SEASONS = { lastsMs: [3000, 5000], pausesMs: [1500, 2500], rounds: 2 } as const;

/** Rivals campaign in one term after the other, and one node gives each of their promises. */
const FUNNEL = partition({ shape: 'funnel' }, SEASONS);

/**
 * Schedules for guests, whose disk steps are cues. Each has a crash that may leave the files half changed, and what makes the
 * node rely on them soon after.
 */
export const CRASH_SCHEDULES: readonly DirectedSchedule[] = [
  ...Array.from({ length: 2 }, () => [
    [BETWEEN_WRITES, FUNNEL, SOME_LOSS],
    // With two at work, no node is spared while another restarts.
    [BETWEEN_WRITES, BETWEEN_WRITES, FUNNEL, SOME_LOSS],
  ]).flat(),
  [AFTER_A_MESSAGE, FUNNEL, SOME_LOSS],
  [BETWEEN_WRITES, { ...ELECTIONS, rounds: 6 }, SOME_LOSS],
  [BETWEEN_WRITES, partition({ shape: 'random-links' }, { lastsMs: [500, 1500], pausesMs: [1, 30], rounds: 10 })],
  // No node is left to repair the others.
  [power({ target: 'all', cue: 'disk' }, { ...AT_ONCE, pausesMs: [1000, 2500], rounds: 5 }), SOME_LOSS],
  // A restarted process takes for durable what its predecessor has only written.
  [
    kill({ target: 'one', cue: 'disk' }, AT_ONCE),
    power({ target: 'majority', cue: 'ack' }, { ...AT_ONCE, pausesMs: [700, 2000] }),
    SOME_LOSS,
  ],
  // Crashes fall into the writing and installing of snapshots.
  [
    BETWEEN_WRITES,
    partition({ shape: 'isolate-one' }, { lastsMs: [700, 3000], pausesMs: [200, 1000], outrunsLog: true }),
  ],
  [BETWEEN_WRITES, membership({}, { lastsMs: [50, 1000], pausesMs: [20, 300] }), SOME_LOSS],
  [BETWEEN_WRITES, transfer({}, { lastsMs: [50, 300], pausesMs: [50, 300] }), ELECTIONS],
];

/** A sync stops a guest, and a vote may take eight. With disks as slow as the reference gets them, no election would end. */
export function forBlockingSyncs(nemesis: DirectedNemesis): DirectedNemesis {
  const isSlowEverywhere =
    nemesis.name === 'disk' && nemesis.options.kind === 'slow' && nemesis.options.target === 'all';
  return isSlowEverywhere ? { ...nemesis, options: { ...nemesis.options, delay: [4, 16] } } : nemesis;
}
