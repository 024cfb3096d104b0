import type { Nemesis } from '../../../core/contracts/nemesis.js';
import type { Random } from '../../../core/kernel/random.js';
import { drawOptions, NEAR_DEFAULT, type Spread } from '../option-space.js';
import type { DirectedSchedule } from './notation.js';

/** The spread of a fault's own durations. A delay of 100 ms ranges from 12 ms to 3.2 s, which is longer than an election. */
const FAULT_DURATIONS: Spread = { shorter: 3, longer: 5 };

/** One schedule for each of these nemeses, with any options that its schema allows. */
export function withAnyOptions(nemeses: readonly Nemesis[], random: Random): DirectedSchedule[] {
  const variety = { share: 0.4, durations: FAULT_DURATIONS, numbers: NEAR_DEFAULT };
  return nemeses.map(({ name, options }) => [
    { name, options: drawOptions(options, random.fork(name), variety), lastsMs: [100, 10_000], pausesMs: [50, 4000] },
  ]);
}
