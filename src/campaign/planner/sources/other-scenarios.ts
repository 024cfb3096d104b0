import type { Scenario } from '../../../core/contracts/scenario.js';
import { Random } from '../../../core/kernel/random.js';
import type { RunDrawer } from '../../drawing/draw-run.js';
import { drawWhole } from '../../drawing/one-scenario.js';
import { isDrawn, isFixed, isLeftOut, OTHER_SCENARIOS } from '../../drawing/scenario-table.js';
import type { Search } from '../search.js';
import type { Source } from '../source.js';

/** One run in this many. It has no factor in common with the number of lanes, so that each lane gets its share. */
export const OTHER_SCENARIOS_EVERY = 13;

/** Gives a turn to each scenario that the cluster can have, but that its random runs do not draw. */
export function otherScenarios({ drawer, options, remembered, avoidance, episodes }: Search): Source | undefined {
  if (episodes || !drawer.hasClients || isLeftOut(OTHER_SCENARIOS, drawer.target)) return undefined;
  let listed: Promise<Scenario[]> | undefined;
  return {
    async next({ number, seed }) {
      if (number % OTHER_SCENARIOS_EVERY !== 0) return undefined;
      // Short hunts with different seeds play different ones, and nights the least tried.
      listed ??= playableScenarios(drawer).then(({ others }) =>
        new Random(options.seed)
          .fork('other scenarios')
          .shuffle(others)
          .sort((left, right) => remembered.tried(left.name) - remembered.tried(right.name)),
      );
      const all = await listed;
      const due = all[(number / OTHER_SCENARIOS_EVERY - 1) % all.length];
      const run = due && (await drawWhole(due, drawer, seed));
      if (!run || avoidance.mayRepeat(number, run) || (await avoidance.of(number, seed, run)) !== run) return undefined;
      return { options: run, origins: [{ source: due.source, name: due.name }] };
    },
  };
}

/** The scenarios that the cluster can have beside the fixed ones: those that its random runs draw, and the others. */
export async function playableScenarios(drawer: RunDrawer): Promise<Record<'drawn' | 'others', Scenario[]>> {
  const cluster = await drawer.clusterOf(drawer.target.plain(0));
  const [drawn, others]: [Scenario[], Scenario[]] = [[], []];
  for (const each of drawer.table)
    if (!isFixed(each) && (await drawer.canPlay(each))) (isDrawn(each, cluster) ? drawn : others).push(each);
  return { drawn, others };
}
