import { isUntried } from '../../../results/store/hunt-memory.js';
import { singleFaults } from './combinations.js';
import type { ProposedEpisode, SourceContext } from './episode-source.js';
import { episodeIn, mostPromisingFirst, stepsOf } from './remembered.js';

/** How many of the episodes with new coverage are varied at a time. */
const BEST = 6;

/** A variation of a variation must not grow for ever. */
const MOST_NEMESES = 6;

/** An episode of an earlier night is ranked as if tonight's run with this number had played it. */
const REMEMBERED_AS_RUN = 10;

/** Episodes that reached something new, tonight or earlier, with other times and one more fault. */
export async function variations(context: SourceContext): Promise<ProposedEpisode[]> {
  const { leads, remembered, possible, random, tried } = context;
  const faults = await singleFaults(possible);
  const all = [
    ...leads.flatMap(({ run, options, novel = [] }) =>
      novel.map(({ episode, points }) => ({ ...episodeIn(options, episode), run, rarity: points })),
    ),
    ...remembered.episodes().flatMap((each) => (each.lead ? [] : { ...each, run: REMEMBERED_AS_RUN })),
  ];
  return mostPromisingFirst(all, tried)
    .slice(0, BEST)
    .map((episode) => {
      const own = stepsOf(episode);
      return {
        parts: [episode.id],
        schedule: [...own, ...random.shuffle(faults).slice(0, own.length < MOST_NEMESES ? 1 : 0)],
      };
    });
}

/** The episodes whose warnings an earlier night had no time to follow. If one warns again, it is followed tonight. */
export async function openLeads({ remembered, tried }: SourceContext): Promise<ProposedEpisode[]> {
  return remembered
    .episodes()
    .filter(({ id, lead }) => lead && [lead, id].every((name) => isUntried(tried(name))))
    .map((episode) => ({ parts: [episode.id], schedule: stepsOf(episode) }));
}
