// The faults that begin at a changed function.
import { kill, partition, power, type Steps, stall } from '../../../core/contracts/scenario-steps.js';
import type { Random } from '../../../core/kernel/random.js';
import { atAnyOf } from '../../../core/ports/functions.js';
import type { ChangedFunction } from '../../../results/store/change.js';

/** Faults at the places that `at` names. */
export type Aim = (at: string) => Steps;

const AT_ONCE = { lastsMs: [1, 30], pausesMs: [1, 20] } as const;
const BRIEF = { lastsMs: [60, 250], pausesMs: [10, 10], isUnscaled: true } as const;

/** The node may have stored half of the held thread's work, and crashes before it can store the rest. */
const AT_RELEASE = kill({ target: 'one', cue: 'hold', rounds: '12' }, { lastsMs: [1, 10], pausesMs: [1, 2] });

export const AIMS = {
  none: () => [],
  sweep: (at) => [stall({ at, rounds: '16' }, BRIEF), AT_RELEASE],
  briefPauses: (at) => [stall({ at, rounds: '6' }, BRIEF)],
  /** Timers, elections and work in the background overtake the thread. */
  longPauses: (at) => [stall({ at, rounds: '3' }, { lastsMs: [300, 1500], pausesMs: [1, 200] })],
  /** The thread goes on under the next leader. */
  pauseUntilDeposed: (at) => [
    stall({ at, target: 'leader', until: 'deposed', rounds: '2' }, { lastsMs: [150, 400], pausesMs: [1, 2] }),
    partition({ shape: 'isolate-leader', cue: 'stall', rounds: '2' }, { lastsMs: [800, 1500], pausesMs: [1, 2] }),
  ],
  powerOfOne: (at) => [power({ at, target: 'one', rounds: '2' }, AT_ONCE)],
  powerOfAll: (at) => [power({ at, target: 'all', rounds: '1' }, { ...AT_ONCE, pausesMs: [20, 400] })],
  kill: (at) => [kill({ at, target: 'one', rounds: '2' }, AT_ONCE)],
  cut: (at) => [partition({ at, shape: 'isolate-one', rounds: '2' }, { lastsMs: [600, 2000], pausesMs: [1, 200] })],
} as const satisfies Record<string, Aim>;

/** Keeps the command that replays a run short. */
const MOST_PLACES = 12;

/** @param hasCallees whether faults also begin at what it calls. If the function runs seldom, others would call those first. */
export function placesOf({ places, callees }: ChangedFunction, hasCallees: boolean, random: Random): string {
  return atAnyOf(random.shuffle([...new Set([...places, ...(hasCallees ? callees : [])])]).slice(0, MOST_PLACES));
}
