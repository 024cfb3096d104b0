import { Random } from '../../../core/kernel/random.js';
import { CHANGE_EPISODE_SOURCE, type ChangeReach } from '../../../results/store/change.js';
import type { RunOptions } from '../../../results/store/run-record.js';
import { isScripted } from '../../drawing/chosen-nemeses.js';
import { AimedRun } from '../change/aimed-run.js';
import { isRoutine, learnReach } from '../change/reach.js';
import { withAim } from '../change/whole-run.js';
import { stepsOf } from '../episodes/remembered.js';
import type { Search } from '../search.js';
import type { Plan, Source, Turn } from '../source.js';

/** One run in this many is left to the other sources, because a change may break code that it does not touch. */
const UNAIMED_EVERY = { withEpisodes: 10, without: 4 } as const;

/** The runs of a server with `--changed-since`. They follow the first run, which finds the changed functions. */
export function aimedEpisodes(search: Search): Source | undefined {
  const { options, state, drawer, remembered, avoidance, episodes, shards } = search;
  if (!options.change || !episodes) return undefined;
  return {
    async next({ number, seed }) {
      const reach = reachToAimAt(search);
      const isOpening = number <= episodes.opening.measuring || typeof episodes.opening.steps[number - 1] === 'number';
      if (!reach || isOpening || Math.ceil(number / shards) % UNAIMED_EVERY.withEpisodes === 0) return undefined;
      const avoiding = (run: RunOptions) => avoidance.of(number, seed, run);
      const given = { drawer, seed, reach, reached: state.reachedChange ?? [], remembered, avoiding };
      const plan = await new AimedRun(given, await episodes.before(number)).plan();
      return (
        plan && { ...plan, options: episodes.withTriedFiles(await avoidance.ofWholeRun(number, seed, plan.options)) }
      );
    },
    learn: (_turn, _plan, [run]) => learnReach(state, run),
  };
}

/** The same where runs have no episodes. A run varies one that has reached a changed function, and adds faults there. */
export function aimedRuns(search: Search): Source | undefined {
  const { options, state, drawer, remembered, avoidance, episodes, shards } = search;
  if (!options.change || episodes) return undefined;
  const recalled = new Set<string>();
  const planOf = async (run: RunOptions, { number, seed }: Turn): Promise<Plan> => ({
    options: await avoidance.of(number, seed, run),
    origins: [{ source: CHANGE_EPISODE_SOURCE }],
  });
  return {
    async next({ number, seed }) {
      const reach = reachToAimAt(search);
      const unseen = reach?.functions.filter((each) => each.episodes === 0).map(({ name }) => name) ?? [];
      const due = remembered.episodesReaching(unseen).find(({ id }) => !recalled.has(id));
      if (due) {
        recalled.add(due.id);
        return await planOf(await drawer.drawWith(stepsOf(due), seed), { number, seed });
      }
      const ran = reach?.functions.filter((each) => each.episodes > 0) ?? [];
      if (!reach || ran.length === 0 || Math.ceil(number / shards) % UNAIMED_EVERY.without === 0) return undefined;
      const random = new Random(seed).fork('change');
      const changed = random.pick(ran);
      const [earlier] = random
        .shuffle(state.reachedChange ?? [])
        .filter(({ functions }) => functions.includes(changed.name));
      const run = await (earlier ? drawer.vary(earlier.options, seed) : drawer.draw(seed));
      const aimed = await withAim(run, changed, isRoutine(changed, reach), await drawer.possible(), random);
      return await planOf(aimed, { number, seed });
    },
    learn: (_turn, _plan, [run]) => learnReach(state, run),
  };
}

/** Undefined while no changed function of the present program is known. */
function reachToAimAt({ state, options }: Search): ChangeReach | undefined {
  if (state.changedAfter === state.lastRun) {
    delete state.changed;
    delete state.reachedChange;
  }
  return state.changed?.functions.length && !isScripted(options.nemeses) ? state.changed : undefined;
}
