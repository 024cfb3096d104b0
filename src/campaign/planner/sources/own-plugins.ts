import { Random } from '../../../core/kernel/random.js';
import { countEpisodes } from '../../../results/store/run-record.js';
import { chosenSchedules } from '../../drawing/any-nemesis.js';
import type { RunDrawer } from '../../drawing/draw-run.js';
import { drawWhole } from '../../drawing/one-scenario.js';
import { ownNemesesOf, usersScenariosOf, usersWorkloadsOf } from '../../drawing/users-plugins.js';
import type { Search } from '../search.js';
import type { Plan, Source } from '../source.js';

const COUNTED = ['ownWorkloads', 'ownNemeses', 'ownScenarios'] as const;

/** Gives each of the user's plugins one run right after the standard scenarios, and counts the runs that have it. */
export function ownPlugins({ drawer, record, overlap, standard, avoidance, episodes }: Search): Source {
  const { target } = drawer;
  const { search } = record;
  const names = {
    ownWorkloads: usersWorkloadsOf(target).map(({ name }) => name),
    ownNemeses: ownNemesesOf(target),
    ownScenarios: usersScenariosOf(drawer).map(({ name }) => name),
  };
  for (const kind of COUNTED)
    if (search && names[kind].length > 0)
      search[kind] = { ...Object.fromEntries(names[kind].map((name) => [name, 0])), ...search[kind] };
  let runsAfterScenarios = 0;
  return {
    async next({ number, seed }) {
      // The sources of episodes and of test commands give these turns themselves.
      if (episodes || !drawer.hasClients) return undefined;
      const index = overlap.ahead === Infinity ? runsAfterScenarios++ : number - 1 - (await standard.opening()).length;
      const plan = await ownPluginRun(drawer, index, seed);
      return plan && { ...plan, options: await avoidance.of(number, seed, plan.options) };
    },
    learn(_turn, { origins = [] }, made) {
      const countIn = (kind: (typeof COUNTED)[number], used: readonly (string | undefined)[]) => {
        const runs = search?.[kind] ?? {};
        for (const name of Object.keys(runs)) runs[name] = (runs[name] ?? 0) + Number(used.includes(name));
      };
      for (const { options } of made) {
        countIn('ownWorkloads', [options.workload]);
        countIn(
          'ownNemeses',
          options.nemeses.map(({ name }) => name),
        );
      }
      // A run may end before its last episodes.
      countIn(
        'ownScenarios',
        origins.slice(0, countEpisodes(made[0].options) || undefined).map(({ name }) => name),
      );
    },
  };
}

/** The run with this index among those for the user's plugins. Undefined if there are fewer, or its scenario is impossible. */
async function ownPluginRun(drawer: RunDrawer, index: number, seed: number): Promise<Plan | undefined> {
  const { target } = drawer;
  const { nodes, workload: main } = target.plain(seed);
  const ofWorkloads = usersWorkloadsOf(target)
    .filter(({ name }) => name !== main)
    .map((workload) => async () => ({
      options: (await drawer.firstPossible(seed, { outline: { nodes, workload } })).run,
    }));
  const ofNemeses = (target.givenOptions.nemeses ? [] : ownNemesesOf(target)).map((name) => async () => {
    const [steps = []] = chosenSchedules([{ name, options: {} }], target.catalogue, new Random(seed));
    return { options: await drawer.drawWith(steps, seed) };
  });
  const ofScenarios = usersScenariosOf(drawer).map((scenario) => async () => {
    const options = await drawWhole(scenario, drawer, seed);
    return options && { options, origins: [{ source: scenario.source, name: scenario.name }] };
  });
  return await [...ofWorkloads, ...ofNemeses, ...ofScenarios][index]?.();
}
