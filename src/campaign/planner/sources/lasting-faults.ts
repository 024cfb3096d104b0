import { isLeftOut } from '../../drawing/scenario-table.js';
import type { Search } from '../search.js';
import type { Source } from '../source.js';
import { LASTING_FAULTS, steadyRun } from '../steady-runs.js';

/** One run in this many has a lasting fault. The first comes just after the standard scenarios. */
const EVERY = 15;

/** The runs with a lasting fault, where runs have no episodes. */
export function lastingFaults({ drawer, avoidance, episodes }: Search): Source | undefined {
  if (episodes || isLeftOut(LASTING_FAULTS, drawer.target)) return undefined;
  return {
    async next({ number, seed }) {
      const run = number % EVERY === 0 && (await steadyRun(await drawer.possible(), number / EVERY - 1, seed));
      return run ? { options: await avoidance.of(number, seed, run) } : undefined;
    },
  };
}
