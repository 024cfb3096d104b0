import { isLeftOut } from '../../drawing/scenario-table.js';
import { mostPromisingFirst, stepsOf } from '../episodes/remembered.js';
import type { Search } from '../search.js';
import type { Source } from '../source.js';

const VARIATIONS = 'variations';

/** One run in this many. It has no factor in common with the number of lanes, so that each lane gets its share. */
const EVERY = 11;

/** Where runs have no episodes: plays the faults with which earlier nights reached something rare, with other times. */
export function rememberedRuns({ drawer, remembered, avoidance, episodes }: Search): Source | undefined {
  if (episodes || !drawer.hasClients || isLeftOut(VARIATIONS, drawer.target)) return undefined;
  const all = mostPromisingFirst(remembered.episodes(), (id) => remembered.tried(id));
  return {
    async next({ number, seed }) {
      const due = number % EVERY === 0 ? all[number / EVERY - 1] : undefined;
      if (!due) return undefined;
      const options = await avoidance.of(number, seed, await drawer.drawWith(stepsOf(due), seed));
      return { options, origins: [{ source: VARIATIONS, parts: [due.id] }] };
    },
  };
}
