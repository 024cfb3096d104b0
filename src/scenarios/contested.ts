import { packet, partition, pause, type Range, type Steps, transfer, withWeight } from 'assay/plugin';
import { FORCED_ELECTIONS } from './mixing.js';
import { twiceInARun, WHOLE_RUN_ROUND } from './rounds.js';

/** One long round of faults, with a fault-free time before and after it. */
const LONG = { lastsMs: [6000, 8000], pausesMs: [1200, 1800], rounds: 1 } as const;

function pursuit(follow: Range) {
  return partition({ shape: 'isolate-leader', follow }, LONG);
}

const DUPLICATES = packet({ kind: 'duplicate', links: 'all', probability: [0.3, 1] }, WHOLE_RUN_ROUND);

const SLOW = packet({ kind: 'delay', links: 'all', delay: [20, 120] }, WHOLE_RUN_ROUND);

/**
 * Many leaders are deposed before they have an entry of their own. Their clients are still waiting when they return.
 */
const FEW_ENTRIES: Steps = [{ ...pursuit([60, 300]), sparse: [10, 25], nodes: 3 }, DUPLICATES];

/**
 * Most leaders are deposed before they have an entry of their own (Raft, figure 8). Such a run often has too few
 * operations to be valid, so this schedule is used only to follow up a warning.
 */
const HARDLY_ENTRIES: Steps = [{ ...pursuit([30, 120]), sparse: [5, 9], nodes: 3 }];

/** Leaders are cut off while entries and answers are in flight. */
const UNDER_WAY: Steps = [pursuit([300, 1200]), SLOW];

/** Many messages arrive several elections late, after their receiver has rejoined from a partition. */
const STALE_MESSAGES: Steps = [
  { ...pursuit([400, 1200]), nodes: 3 },
  packet({ kind: 'reorder', links: 'all', delay: [1200, 2300], probability: [0.35, 0.6] }, WHOLE_RUN_ROUND),
];

/**
 * Most messages arrive on time and again much later. By then the receiver has been cut off for so long that it is
 * campaigning.
 */
const ECHOES: Steps = [
  partition({ shape: 'isolate-leader' }, { lastsMs: [1700, 2200], pausesMs: [30, 200], rounds: 4, nodes: 3 }),
  packet({ kind: 'duplicate', links: 'all', probability: [0.8, 0.9] }, WHOLE_RUN_ROUND),
  packet({ kind: 'reorder', links: 'all', delay: [1400, 2000], probability: [0.8, 0.95] }, WHOLE_RUN_ROUND),
];

/** Schedules that follow up a warning: each leader is cut off before it can repair what it did wrong. */
export const WARNING_FOLLOW_UPS: readonly Steps[] = [HARDLY_ENTRIES, HARDLY_ENTRIES, UNDER_WAY, STALE_MESSAGES, ECHOES];

/**
 * Schedules that fit as many contested terms as possible into a run. A hunt of a user's program sees a few
 * hundred elections, not a million as with the references, so it cannot rely on luck.
 */
export const RIVAL_CANDIDATES: readonly Steps[] = [
  FEW_ENTRIES,
  UNDER_WAY,
  STALE_MESSAGES,
  ECHOES,
  // Most messages are about one election late, so a node gets answers to its requests of an earlier term.
  [packet({ kind: 'reorder', links: 'all', delay: [700, 1100], probability: [0.65, 0.8] }, { ...LONG, nodes: 3 })],
  // A minority campaigns, and receives every message twice.
  [partition({ shape: 'halves' }, { lastsMs: [1100, 1800], pausesMs: [300, 700], rounds: 4, nodes: 5 }), DUPLICATES],
  // Vote requests are delayed so long that rivals campaign in the same term. Logs have not grown by the time the
  // requests arrive.
  [
    { ...pursuit([300, 900]), sparse: [12, 30], nodes: 5 },
    packet({ kind: 'reorder', links: 'all', delay: [180, 450], probability: [0.35, 0.6] }, WHOLE_RUN_ROUND),
  ],
];

/** Leaders are replaced while much is in flight, and a client or the next leader soon depends on what they have left. */
const TAKEOVERS: readonly Steps[] = [
  // Each new leader is cut off at once, so that whole terms are overwritten.
  ...withWeight(3, [
    ...twiceInARun([
      transfer({ to: 'available', after: 'calm' }, { lastsMs: [1, 2], pausesMs: [1, 20], outrunsLog: true }),
      partition({ shape: 'isolate-one', after: 'fault', until: 'served' }, { lastsMs: [1, 50], pausesMs: [1, 2] }),
    ]),
    packet({ kind: 'delay', links: 'all', delay: [20, 50] }, WHOLE_RUN_ROUND),
  ]),
  // A paused leader finds late copies of old answers behind its clients' requests.
  ...withWeight(2, [
    pause(
      { target: 'leader', resume: 'requests-first' },
      { lastsMs: [2000, 2600], pausesMs: [600, 1000], rounds: 3, nodes: 3, sparse: [25, 45] },
    ),
    packet({ kind: 'duplicate', links: 'all', probability: [0.8, 0.9] }, WHOLE_RUN_ROUND),
    packet({ kind: 'reorder', links: 'all', delay: [100, 400], probability: [0.5, 0.9] }, WHOLE_RUN_ROUND),
  ]),
  UNDER_WAY,
  [{ ...FORCED_ELECTIONS, rounds: 6 }, SLOW],
];

export const CONTESTED_TERMS: readonly Steps[] = [...RIVAL_CANDIDATES, ...TAKEOVERS];
