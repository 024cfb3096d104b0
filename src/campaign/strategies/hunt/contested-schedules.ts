import type { Random } from '../../../core/kernel/random.js';
import type { RunOptions } from '../../../results/store/run-record.js';
import { type DirectedSchedule, packet, partition, type Range, stall, transfer } from './directed-nemesis.js';
import { DUPLICATES, THROUGHOUT } from './directed-schedules.js';
import { between } from './option-space.js';

/** One long round, and some calm before and after it. */
const LONG = { lastsMs: [6000, 8000], pausesMs: [1200, 1800], rounds: 1 } as const;

function pursuit(follow: Range) {
  return partition({ shape: 'isolate-leader', follow }, LONG);
}

const SLOW = packet({ kind: 'delay', links: 'all', delay: [20, 120] }, THROUGHOUT);

/** Many leaders are gone before they have an entry of their own. Their clients still wait when they return. */
const FEW_ENTRIES: DirectedSchedule = [{ ...pursuit([60, 300]), sparse: [10, 25], nodes: 3 }, DUPLICATES];

/** Most are (Raft, figure 8). Such a run often has too few operations to be valid, so it only follows up a warning. */
const HARDLY_ENTRIES: DirectedSchedule = [{ ...pursuit([30, 120]), sparse: [5, 9], nodes: 3 }];

/** Leaders are cut off with entries and answers under way. */
const UNDER_WAY: DirectedSchedule = [pursuit([300, 1200]), SLOW];

/** Many messages arrive several elections late, when their receiver is back from a cut. */
const STALE_MESSAGES: DirectedSchedule = [
  { ...pursuit([400, 1200]), nodes: 3 },
  packet({ kind: 'reorder', links: 'all', delay: [1200, 2300], probability: [0.35, 0.6] }, THROUGHOUT),
];

/** Most arrive in time, and once more when their receiver has been cut off for so long that it campaigns. */
const ECHOES: DirectedSchedule = [
  partition({ shape: 'isolate-leader' }, { lastsMs: [1700, 2200], pausesMs: [30, 200], rounds: 4, nodes: 3 }),
  packet({ kind: 'duplicate', links: 'all', probability: [0.8, 0.9] }, THROUGHOUT),
  packet({ kind: 'reorder', links: 'all', delay: [1400, 2000], probability: [0.8, 0.95] }, THROUGHOUT),
];

/** For the runs after a warning: each leader is cut off before it can mend what it did wrong. */
export const PURSUITS: readonly DirectedSchedule[] = [
  HARDLY_ENTRIES,
  HARDLY_ENTRIES,
  UNDER_WAY,
  STALE_MESSAGES,
  ECHOES,
];

/**
 * As many contested terms as fit into a run. For nodes in real time: they get a few hundred elections where the simulator has a
 * million, so faults cannot wait for luck.
 */
export const CONTESTED_SCHEDULES: readonly DirectedSchedule[] = [
  FEW_ENTRIES,
  UNDER_WAY,
  STALE_MESSAGES,
  ECHOES,
  // A minority campaigns, and hears everything twice.
  [partition({ shape: 'halves' }, { lastsMs: [1100, 1800], pausesMs: [300, 700], rounds: 4, nodes: 5 }), DUPLICATES],
  // Requests for votes are so late that rivals campaign in the same term, and logs have not grown when they arrive.
  [
    { ...pursuit([300, 900]), sparse: [12, 30], nodes: 5 },
    packet({ kind: 'reorder', links: 'all', delay: [180, 450], probability: [0.35, 0.6] }, THROUGHOUT),
  ],
];

const STALLS = stall({ target: 'one' }, { lastsMs: [50, 1500], pausesMs: [10, 150] });

/** One thread of a node waits while its others take part in a later term, and then goes on with what it knew. */
export const RACING_SCHEDULES: readonly DirectedSchedule[] = [
  [{ ...pursuit([200, 900]), nodes: 3 }, STALLS],
  [transfer({}, { lastsMs: [1, 20], pausesMs: [150, 600] }), STALLS],
];

/** How long the clients of a sparse schedule wait: through several elections of up to a second. */
const PATIENCE_MS = { usual: 3000, least: 1500 } as const;

/** A deposed leader may answer long after the request. There are enough clients even if all requests wait so long. */
export function sparseLoad(
  random: Random,
  [from, to]: Range,
  tempo: number,
): Pick<RunOptions, 'rate' | 'concurrency' | 'operationTimeoutMs'> {
  const rate = Math.max(1, Math.round(between(random, { from, to }) / tempo));
  const waitsMs = PATIENCE_MS.usual * tempo;
  const operationTimeoutMs = Math.round(Math.max(PATIENCE_MS.least, waitsMs));
  return { rate, operationTimeoutMs, concurrency: Math.ceil((rate * waitsMs) / 1000) };
}
