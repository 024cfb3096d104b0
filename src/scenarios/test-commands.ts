import {
  byzantine,
  clock,
  disk,
  kill,
  maintenance,
  membership,
  packet,
  partition,
  pause,
  power,
  type Steps,
  stall,
  transfer,
} from 'assay/plugin';
import { WHOLE_RUN_ROUND } from './rounds.js';

// A driver may run for only a few seconds, and nothing tells when the cluster serves again. So these faults follow each
// other closely, and leave about the time of an election in between.

const AT_ANSWERS = { lastsMs: [5, 50], pausesMs: [300, 700] } as const;
const PAST_ELECTION = { lastsMs: [800, 1500], pausesMs: [150, 500] } as const;
const AT_WRITES = { lastsMs: [1, 30], pausesMs: [150, 400] } as const;
const BRIEF = { lastsMs: [5, 300], pausesMs: [300, 900] } as const;

const PAUSE_OF_ONE = pause({ target: 'leader', resume: 'requests-first' }, PAST_ELECTION);
const SLOW_LINKS = packet({ kind: 'delay', links: 'one-node', delay: [100, 450] }, PAST_ELECTION);

/** The first runs of a hunt have these, in this order. Later runs combine them. */
export const TEST_COMMAND_FAULTS: readonly Steps[] = [
  // Only for a system that is to have traitors.
  [byzantine({ start: 'copy' }, PAST_ELECTION)],
  // An answer before the sync.
  [power({ target: 'all', cue: 'ack', damage: 'unsynced' }, AT_ANSWERS)],
  // Changes of files that belong together, and are made apart.
  [kill({ target: 'one', cue: 'disk' }, AT_WRITES)],
  // A deposed leader that still answers, also with messages from before.
  [PAUSE_OF_ONE, SLOW_LINKS],
  [partition({ shape: 'isolate-leader' }, PAST_ELECTION)],
  // A missing flush, and a wrong recovery.
  [kill({ target: 'all', cue: 'ack' }, AT_ANSWERS)],
  // Races.
  [stall({ at: 'any' }, { lastsMs: [50, 250], pausesMs: [10, 10], isUnscaled: true })],
  [power({ target: 'majority', cue: 'ack', damage: 'unsynced' }, AT_ANSWERS), partition({}, PAST_ELECTION)],
  [kill({ target: 'one', cue: 'between' }, BRIEF), power({ target: 'one', cue: 'disk' }, BRIEF)],
  [PAUSE_OF_ONE],
  // A node that falls behind, and needs a snapshot.
  [kill({ target: 'one' }, PAST_ELECTION), stall({ at: 'rare' }, { lastsMs: [20, 1000], pausesMs: [1, 2] })],
  // A slow sync widens the time in which a crash loses something. The nemesis refuses a shorter delay.
  [
    disk({ kind: 'slow', target: 'all', delay: [20, 60] }, { ...WHOLE_RUN_ROUND, isUnscaled: true }),
    power({ target: 'all', cue: 'ack' }, AT_ANSWERS),
  ],
  [kill({ target: 'majority' }, BRIEF), partition({}, PAST_ELECTION)],
  [packet({ delay: [30, 300] }, PAST_ELECTION)],
  [power({ target: 'one' }, BRIEF)],
  [clock({}, PAST_ELECTION)],
  [disk({ kind: 'sync-error', nth: [1, 3] }, BRIEF)],
  [disk({ kind: 'full' }, BRIEF)],
  [transfer({}, BRIEF)],
  [membership({}, PAST_ELECTION)],
  // What operators do.
  [kill({ signal: 'term', rolling: 'true' }, BRIEF)],
  [kill({ signal: 'term', target: 'leader' }, PAST_ELECTION)],
  [maintenance({ target: 'all' }, BRIEF), partition({ shape: 'isolate-one' }, PAST_ELECTION)],
];
