import { Random } from '../../../core/kernel/random.js';
import { countEpisodes } from '../../../results/store/run-record.js';
import { workloadsOf } from '../../../results/store/workload-choice.js';
import { chosenSchedules } from '../../drawing/any-nemesis.js';
import { isLeftOut } from '../../drawing/scenario-table.js';
import { ownNemesesOf, usersScenariosOf, usersWorkloadsOf } from '../../drawing/users-plugins.js';
import { missedScriptsOf } from '../../runs/missed-scripts.js';
import type { Search } from '../search.js';
import { type OfferedRun, type OfferedSteps, offerOf, type SharedSource } from '../source.js';
import { episodesOf, runOf } from './written-scenarios.js';

export const OWN_NEMESES = 'your-nemeses';

const COUNTED = ['ownWorkloads', 'ownNemeses', 'ownScenarios'] as const;

/**
 * Gives each of the user's plugins one slot at the end of the prefix, and counts the runs that have it. With episodes,
 * several share a run, so the source is due until each has had its slot.
 */
export function ownPlugins({ drawer, record, avoidance, episodes }: Search): SharedSource {
  const { target } = drawer;
  const { search } = record;
  const scenarios = usersScenariosOf(drawer).filter(({ source }) => !isLeftOut(source, target));
  // With `--nemesis`, the chosen nemeses have that turn.
  const nemeses =
    target.givenOptions.nemeses || (episodes && isLeftOut(OWN_NEMESES, target)) ? [] : ownNemesesOf(target);
  const names = {
    ownWorkloads: usersWorkloadsOf(target).map(({ name }) => name),
    ownNemeses: ownNemesesOf(target),
    ownScenarios: usersScenariosOf(drawer).map(({ name }) => name),
  };
  for (const kind of COUNTED)
    if (search && names[kind].length > 0)
      search[kind] = { ...Object.fromEntries(names[kind].map((name) => [name, 0])), ...search[kind] };
  const stepsOf = (name: string, random: Random) =>
    chosenSchedules([{ name, options: {} }], target.catalogue, random)[0] ?? [];
  const avoiding = (offer: OfferedRun): OfferedRun => ({
    ...offer,
    async plan(turn) {
      const plan = await offer.plan(turn);
      return plan && { options: await avoidance.of(turn, plan.options) };
    },
  });
  return {
    name: 'your-plugins',
    share: Infinity,
    scenarios: async () => [],
    async prefix() {
      if (episodes || !drawer.hasClients) return [];
      const { nodes, workload: main } = target.plain(0);
      const workloads = usersWorkloadsOf(target).filter(({ name }) => name !== main);
      return [
        ...workloads.map((workload) =>
          offerOf({}, async (seed) => (await drawer.firstPossible(seed, { outline: { nodes, workload } })).run),
        ),
        ...nemeses.map((name) => offerOf({}, (seed) => drawer.drawWith(stepsOf(name, new Random(seed)), seed))),
        ...scenarios.map((scenario) => runOf(scenario, drawer)),
      ].map(avoiding);
    },
    offers: async (slot): Promise<OfferedSteps[]> => [
      ...nemeses
        .filter((name) => slot.triedTonight(`nemesis ${name}`) === 0)
        .map((name) => ({ source: OWN_NEMESES, parts: [`nemesis ${name}`], steps: stepsOf(name, slot.random) })),
      ...scenarios.filter(({ name }) => slot.triedTonight(name) === 0).flatMap((each) => episodesOf(each, slot)),
    ],
    learn(_turn, { origins = [] }, made) {
      const countIn = (kind: (typeof COUNTED)[number], used: readonly (string | undefined)[]) => {
        const runs = search?.[kind] ?? {};
        for (const name of Object.keys(runs)) runs[name] = (runs[name] ?? 0) + Number(used.includes(name));
      };
      for (const { options } of made) {
        countIn(
          'ownWorkloads',
          workloadsOf(options).map(({ workload }) => workload),
        );
        countIn(
          'ownNemeses',
          options.nemeses.map(({ name }) => name),
        );
      }
      // A run may end before its last episodes, and a script may not reach its situation.
      const missed = missedScriptsOf(made[0]).map(({ episode }) => episode);
      countIn(
        'ownScenarios',
        origins
          .slice(0, countEpisodes(made[0].options) || undefined)
          .flatMap(({ name }, at) => (missed.includes(at + 1) ? [] : name)),
      );
    },
  };
}
