import { Random } from '../../../core/kernel/random.js';
import { sumByName } from '../../../core/kernel/sum-by-name.js';
import { CHANGE_EPISODE_SOURCE, type ChangeReach } from '../../../results/store/change.js';
import type { RunOptions } from '../../../results/store/run-record.js';
import { isScripted } from '../../drawing/chosen-nemeses.js';
import { AimedRun } from '../change/aimed-run.js';
import { learnReach } from '../change/reach.js';
import { aimedWholeRun } from '../change/whole-run.js';
import type { Search } from '../search.js';
import type { Source } from '../source.js';

/** One run in this many is left to the other sources, because a change may break code that it does not touch. */
const UNAIMED_EVERY = { withEpisodes: 10, without: 5 } as const;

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

/** The same where runs have no episodes. Each run is one turn of one function. */
export function aimedRuns(search: Search): Source | undefined {
  const { options, state, drawer, remembered, avoidance, episodes, shards } = search;
  if (!options.change || episodes) return undefined;
  return {
    async next({ number, seed }) {
      const reach = reachToAimAt(search);
      if (!reach || Math.ceil(number / shards) % UNAIMED_EVERY.without === 0) return undefined;
      const cluster = await drawer.clusterOf(drawer.target.plain(seed));
      const tried = (name: string): number => state.aimed?.[name] ?? 0;
      const random = new Random(seed).fork('change');
      const context = { ...cluster, drawer, random, reach, reached: state.reachedChange ?? [], remembered, tried };
      const aimed = await aimedWholeRun(context, seed);
      if (!aimed) return undefined;
      const { run, name, parts = [] } = aimed;
      state.aimed = sumByName([state.aimed, ...parts.map((part) => ({ [part]: 1 }))]);
      return { options: await avoidance.of(number, seed, run), origins: [{ source: CHANGE_EPISODE_SOURCE, name }] };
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
