import { groupBy } from '../../../core/kernel/maps.js';
import type { Random } from '../../../core/kernel/random.js';
import { episodeOf, type RunOptions } from '../../../results/store/run-record.js';
import type { HuntState, TrueAssertions } from '../../../results/store/strategy-states.js';
import { withEpisodes } from '../../drawing/draw-episodes.js';
import type { RunDrawer } from '../../drawing/draw-run.js';

type Leads = HuntState['leads'];

/** An assertion is rare until this many leads have made it true. */
const ENOUGH_LEADS = 8;

/** How often such a run may play the episode. */
const REPEATS = 4;

/** How many assertions one lead keeps. A program may put values into its messages. */
const MOST_OF_LEAD = 200;

/** Those of a run's true assertions for which it becomes a lead. */
export function stillRareAssertions(cameTrue: readonly TrueAssertions[], leads: Leads): TrueAssertions[] {
  const known = byAssertion(leads);
  return cameTrue.filter(({ assertion }) => (known.get(assertion)?.length ?? 0) < ENOUGH_LEADS).slice(0, MOST_OF_LEAD);
}

/** Draws more of what has made one of the rarest assertions true. Undefined if none is rare. */
export async function followAssertion(
  drawer: RunDrawer,
  leads: Leads,
  random: Random,
  seed: number,
): Promise<RunOptions | undefined> {
  // What comes true before any episode needs no help, unless other runs lack it.
  const rare = [...byAssertion(leads).values()].filter(
    (some) => some.length < ENOUGH_LEADS && (some.length < leads.length || some.some(({ episode }) => episode)),
  );
  if (rare.length === 0) return undefined;
  const [one, other] = [random.pick(rare), random.pick(rare)];
  const { options, episode } = random.pick(one.length <= other.length ? one : other);
  if (episode !== undefined) return await repeating(drawer, { ...options, seed }, episode);
  return drawer.target.givenOptions.episodes ? { ...options, seed } : await drawer.vary(options, seed);
}

function byAssertion(leads: Leads) {
  const all = leads.flatMap(({ options, cameTrue = [] }) => cameTrue.map((each) => ({ ...each, options })));
  return groupBy(all, ({ assertion }) => assertion);
}

/** A run that plays this episode again and again, each time after another of those that came before it. */
async function repeating(drawer: RunDrawer, run: RunOptions, episode: number): Promise<RunOptions> {
  const numbered = (number: number) => ({ nemeses: run.nemeses.filter((each) => episodeOf(each) === number) });
  const episodes = Array.from({ length: REPEATS }, (_, round) => [
    numbered(Math.max(1, episode - 1 - (round % episode))),
    numbered(episode),
  ]);
  return (await withEpisodes({ ...run, nemeses: [] }, episodes.flat(), await drawer.possible())).run;
}
