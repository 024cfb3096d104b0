// The sources that play again what has reached something new, tonight or on an earlier night.

import { hash32 } from '../../../core/kernel/hash.js';
import { Random } from '../../../core/kernel/random.js';
import { isUntried } from '../../../results/store/hunt-memory.js';
import { singleFaults } from '../../drawing/single-faults.js';
import { followAssertion, stillRareAssertions } from '../follow-ups/rare-assertions.js';
import { episodeIn, mostPromisingFirst, stepsOf } from '../memory/remembered.js';
import { MAX_COVERAGE_POINTS, teaches } from '../run-overlap.js';
import type { Search } from '../search.js';
import { offerOf, planOf, type Source, type Turn } from '../source.js';

/** How many of the episodes with new coverage are varied at a time. */
const BEST = 6;

/** A variation of a variation must not grow for ever. */
const MOST_NEMESES = 6;

/** An episode of an earlier night is ranked as if tonight's run with this number had played it. */
const REMEMBERED_AS_RUN = 10;

/** Episodes that reached something new, with other times and one more fault. Random runs vary tonight's runs themselves. */
export function variations(search: Search): Source | undefined {
  const { remembered, episodes, drawer } = search;
  if (!drawer.hasClients) return undefined;
  if (!episodes) {
    const best = mostPromisingFirst(remembered.episodes(), (id) => remembered.tried(id));
    const offers = best.map((episode) => ({ parts: [episode.id], steps: stepsOf(episode) }));
    return { isOrdered: true, playsOnce: true, offers: async () => offers };
  }
  return {
    isOrdered: true,
    async offers({ turn, possible, random, tried }) {
      const all = [
        ...leadsBefore(turn, search).flatMap(({ run, options, novel = [] }) =>
          novel.map(({ episode, points }) => ({ ...episodeIn(options, episode), run, rarity: points })),
        ),
        ...remembered.episodes().flatMap((each) => (each.lead ? [] : { ...each, run: REMEMBERED_AS_RUN })),
      ];
      const faults = all.length > 0 ? await singleFaults(possible) : [];
      return mostPromisingFirst(all, tried)
        .slice(0, BEST)
        .map((episode) => {
          const own = stepsOf(episode);
          const more = random.shuffle(faults).slice(0, own.length < MOST_NEMESES ? 1 : 0);
          return { parts: [episode.id], steps: [...own, ...more] };
        });
    },
  };
}

/** The episodes whose warnings an earlier night had no time to follow. If one warns again, it is followed tonight. */
export function openLeads({ remembered }: Search): Source {
  const all = remembered.episodes();
  return {
    offers: async ({ tried }) =>
      all
        .filter(({ id, lead }) => lead && [lead, id].every((name) => isUntried(tried(name))))
        .map((episode) => ({ parts: [episode.id], steps: stepsOf(episode) })),
  };
}

export const RARE_ASSERTIONS = 'rare-assertions';

/** Before the first runs can teach the turns, follow-ups of assertions may add this share to them. */
const EARLY_SHARE = 0.25;

/** Repeats the episodes that made a rare assertion true. */
export function rareAssertions({ drawer, state, overlap, record }: Search): Source {
  const draw = (leads: Search['state']['leads'], seed: number) =>
    followAssertion(drawer, leads, new Random(seed).fork('assertions'), seed);
  const queue: Turn[] = [];
  let followed = 0;
  return {
    offers: async ({ turn }) => [offerOf({}, (seed) => draw(leadsBefore(turn, { state, overlap }), seed))],
    learn(turn, { isFixed }) {
      if (record.hunt && !isFixed && turn.number <= overlap.ahead) queue.push(turn);
    },
    async followUp() {
      for (let turn = queue.shift(); turn; turn = queue.shift()) {
        const { number, seed } = turn;
        const leads = state.leads.filter(({ run }) => run <= number);
        const run = followed + 0.5 <= EARLY_SHARE * number && (await draw(leads, hash32(RARE_ASSERTIONS, seed)));
        if (!run) continue;
        followed++;
        return {
          ...planOf({ source: RARE_ASSERTIONS }, run),
          title: `run ${number}, rare assertion`,
          number,
          isFixed: true,
        };
      }
      return undefined;
    },
  };
}

/** Notes the runs with episodes that have reached something new. It proposes no run. */
export function leadRecorder({ state, episodes }: Search): Source | undefined {
  if (!episodes) return undefined;
  return {
    learn({ number }, { isFixed }, [run]) {
      if (state.reached.length < MAX_COVERAGE_POINTS)
        state.reached = [...new Set([...state.reached, ...(run.situations ?? [])])];
      if (isFixed) return;
      const cameTrue = run.verdict === 'invalid' ? [] : stillRareAssertions(run.cameTrue ?? [], state.leads);
      // In the first run, everything is new.
      const isVaried = number > episodes.measuring && run.options.audits && run.verdict !== 'unknown';
      const novel = isVaried ? [...episodes.novel] : [];
      if (cameTrue.length + novel.length > 0) state.leads.push({ run: number, options: run.options, cameTrue, novel });
    },
  };
}

function leadsBefore(
  { number }: Turn,
  { state, overlap }: Pick<Search, 'state' | 'overlap'>,
): Search['state']['leads'] {
  return state.leads.filter(({ run }) => teaches(overlap, run, number));
}
