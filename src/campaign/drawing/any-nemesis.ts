import type { Nemesis } from '../../core/contracts/nemesis.js';
import type { Steps } from '../../core/contracts/scenario-steps.js';
import type { Random } from '../../core/kernel/random.js';
import type { ChosenNemesis } from '../../results/store/strategy-states.js';
import { type Catalogue, findPlugin } from '../../run/catalogue/catalogue.js';
import { isScripted } from './chosen-nemeses.js';
import { drawOptions, NARROW_SPREAD, type OptionSpread } from './option-space.js';

/** The spread of a fault's own durations. A delay of 100 ms ranges from 12 ms to 3.2 s, which is longer than an election. */
const FAULT_DURATIONS: OptionSpread = { shorter: 3, longer: 5 };

const PACE = { lastsMs: [100, 10_000], pausesMs: [50, 4000] } as const;

/** A few faults that outlast an election, with time to serve in between. Such a run needs no last resort. */
const STEADY_PACE = { lastsMs: [1200, 4000], pausesMs: [1000, 3000], rounds: 3 } as const;

/** One schedule for each of these nemeses, with any options that its schema allows. */
export function withAnyOptions(nemeses: readonly Nemesis[], random: Random): Steps[] {
  const variety = { share: 0.4, durations: FAULT_DURATIONS, numbers: NARROW_SPREAD };
  return nemeses.map(({ name, options }) => [
    { name, options: drawOptions(options, random.fork(name), variety), ...PACE },
  ]);
}

/** The schedules of `hunt --nemesis`: each entry alone and all together, with default and with random further options. */
export function chosenSchedules(chosen: readonly ChosenNemesis[], { nemeses }: Catalogue, random: Random): Steps[] {
  const plugins = chosen.map(({ name }) => findPlugin('nemesis', name, nemeses));
  return [[], withAnyOptions(plugins, random).flat()].flatMap((further) => {
    const all = chosen.map(({ name, options }, index) => {
      const given = Object.fromEntries(Object.entries(options).map(([option, value]) => [option, String(value)]));
      return {
        name,
        options: { ...further[index]?.options, ...given },
        ...(further.length > 0 ? { ...PACE, rounds: 3 } : STEADY_PACE),
      };
    });
    return isScripted(chosen) ? [all] : [all, ...all.map((each) => [each])];
  });
}
