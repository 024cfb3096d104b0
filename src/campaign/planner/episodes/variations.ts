import type { Range, ScenarioStep } from '../../../core/contracts/scenario-steps.js';
import { episodeOf, type RunOptions } from '../../../results/store/run-record.js';
import { optionMsOf } from '../../drawing/option-space.js';
import { singleFaults } from './combinations.js';
import type { ProposedEpisode, SourceContext } from './episode-source.js';

/** How many of the episodes with new coverage are varied at a time. */
const BEST = 6;

/** A variation of a variation must not grow for ever. */
const MOST_NEMESES = 6;

/** Enough for any scenario. Larger clusters are too costly to ask for. */
const MOST_NODES = 5;

/** Episodes that reached something new, with other times and one more fault. */
export async function variations({ leads, possible, random, tried }: SourceContext): Promise<ProposedEpisode[]> {
  const faults = await singleFaults(possible);
  const all = leads.flatMap(({ run, options, novel = [] }) =>
    novel.map(({ episode, points }) => {
      const part = `episode ${episode} of run ${run}`;
      // What a hunt reaches late is rare.
      return { part, options, episode, score: (Math.sqrt(run) * Math.log2(1 + points)) / (1 + tried(part)) };
    }),
  );
  return all
    .sort((left, right) => right.score - left.score)
    .slice(0, BEST)
    .map(({ part, options: { nemeses, nodes }, episode }) => {
      const own = nemeses
        .filter((each) => episodeOf(each) === episode && 'duration' in each.options)
        .map((each) => ({ ...loosened(each), nodes: Math.min(nodes, MOST_NODES) }));
      return {
        parts: [part],
        schedule: [...own, ...random.shuffle(faults).slice(0, own.length < MOST_NEMESES ? 1 : 0)],
      };
    });
}

function loosened({
  name,
  options: { episode: _, duration, interval, ...rest },
}: RunOptions['nemeses'][number]): ScenarioStep {
  const options = Object.fromEntries(Object.entries(rest).map(([option, value]) => [option, String(value)]));
  // Short logs keep any snapshot that the episode had.
  const wishes = { outrunsLog: true, ...(name === 'byzantine' && { hasTraitors: true as const }) } as const;
  return { name, options, ...wishes, lastsMs: around(duration), pausesMs: around(interval), isUnscaled: true };
}

function around(time: unknown): Range {
  const ms = optionMsOf(time) || 1;
  return [ms / 2, 2 * ms];
}
