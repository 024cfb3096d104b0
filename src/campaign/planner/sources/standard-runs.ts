import type { Search } from '../search.js';
import type { Source } from '../source.js';

/** One run for each standard scenario, where runs have no episodes. */
export function standardRuns({ state, drawer, overlap, standard, avoidance, episodes }: Search): Source | undefined {
  if (episodes) return undefined;
  const { interrupted: stopped = [], unplayed = [] } = state.classics ?? {};
  /** The scenarios that lost their runs before the hunt was resumed. */
  const interrupted = new Set(stopped.filter((name) => unplayed.includes(name)));
  return {
    async next({ number, seed }) {
      const possible = await standard.possible();
      // Runs in real time measure in between, so their numbers say nothing.
      const next = possible.findIndex(({ name }) => state.classics?.unplayed.includes(name));
      const due =
        overlap.ahead === Infinity
          ? next >= 0 && possible.splice(next, 1)[0]
          : (possible[number - 1] ?? possible.find(({ name }) => interrupted.has(name)));
      if (!due) return undefined;
      interrupted.delete(due.name);
      const { run, scenarios = [] } = await drawer.drawScenario(due, seed);
      const isAvoided = (await avoidance.of(number, seed, run)) !== run;
      if (isAvoided || !scenarios.includes(due.name)) standard.giveUp([due.name]);
      if (isAvoided) return undefined;
      standard.expect(number, scenarios);
      return { options: run };
    },
  };
}
