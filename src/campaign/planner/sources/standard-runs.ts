import type { StandardScenario } from '../../../scenarios/standard.js';
import type { Search } from '../search.js';
import type { Plan, Source, Turn } from '../source.js';

/** One run for each standard scenario, where runs have no episodes. */
export function standardRuns(search: Search): Source | undefined {
  const { state, overlap, standard, episodes } = search;
  if (episodes) return undefined;
  const { interrupted: stopped = [], unplayed = [] } = state.classics ?? {};
  /** The scenarios that lost their runs before the hunt was resumed. */
  const interrupted = new Set(stopped.filter((name) => unplayed.includes(name)));
  let opening: Promise<StandardScenario[]> | undefined;
  return {
    async next(turn) {
      opening ??= standard.opening();
      const possible = await opening;
      // Runs in real time measure in between, so their numbers say nothing.
      const next = possible.findIndex(({ name }) => state.classics?.unplayed.includes(name));
      const due =
        overlap.ahead === Infinity
          ? next >= 0 && possible.splice(next, 1)[0]
          : (possible[turn.number - 1] ?? possible.find(({ name }) => interrupted.has(name)));
      if (!due) return undefined;
      interrupted.delete(due.name);
      return await standardRun(search, due, turn);
    },
  };
}

/** Undefined if the hunt avoids a fault of the scenario. */
export async function standardRun(
  { drawer, standard, avoidance }: Search,
  scenario: StandardScenario,
  { number, seed }: Turn,
): Promise<Plan | undefined> {
  const { run, scenarios = [] } = await drawer.drawScenario(scenario, seed);
  const isAvoided = (await avoidance.of(number, seed, run)) !== run;
  if (isAvoided || !scenarios.includes(scenario.name)) standard.giveUp([scenario.name]);
  if (isAvoided) return undefined;
  standard.expect(number, scenarios);
  return { options: run };
}
