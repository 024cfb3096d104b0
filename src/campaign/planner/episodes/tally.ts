import { episodeNumbers } from '../../../results/store/run-record.js';
import { type EpisodeSources, type EpisodeSourcesDelta, sumOfSources } from '../../../results/store/sources.js';
import type { RunSummary } from '../../runs/run-summary.js';
import type { Origin, TallyNames } from '../source.js';
import { tallyNamesOf } from './episode-source.js';

/** An episode, and how many coverage points it has reached first. */
export interface NovelEpisode {
  readonly episode: number;
  readonly points: number;
}

/** Beyond this many, a program's log lines must be random, and guide nothing. */
const MOST_REACHED = 50_000;

/**
 * Adds a finished run to the tally, as one episode if it has none. Also returns the episodes that reached new coverage.
 *
 * @param isOld whether an earlier night has reached a point
 */
export function tallyRun(
  before: EpisodeSources | undefined,
  { options, yields, counts, stoppedBy, verdict, showsFunctions }: RunSummary,
  originOf: (episode: number) => Origin,
  isOld: (point: number) => boolean = () => false,
): { sources: EpisodeSources; novel: NovelEpisode[] } {
  const reached = new Set(before?.reached);
  const found = Object.values(before?.bySource ?? {}).flatMap(({ finds }) => finds);
  const newAmong = (points: readonly number[] = []): number[] =>
    reached.size < MOST_REACHED ? points.filter((point) => !reached.has(point)) : [];
  const numbers = episodeNumbers(options);
  const episodes = (numbers.length > 0 ? numbers : [1]).map((episode, index) => {
    const { work = 0, wallMs = 0, failures = [], reached: all, missedTrigger } = yields?.episodes[index] ?? {};
    const { source, name, parts = [] } = originOf(episode);
    const points = newAmong(all);
    const finds = failures.filter((failure) => !found.includes(failure));
    const part: EpisodeSourcesDelta = {
      // A run that did not start must cost something too, or its source would stay due.
      bySource: {
        [source]: { episodes: 1, work: work || meanEpisodeWork(before), wallMs, newCoverage: points.length, finds },
      },
      // The scenarios of a stopped run stay due. Those of other unknown runs do not, because they may always end so.
      tried: triedOnce({ name: stoppedBy ? undefined : name, parts }),
      inconclusive: (verdict === 'unknown' || missedTrigger) && !stoppedBy ? triedOnce({ name }) : {},
      reached: points,
    };
    // A variation of a failing episode would find the same failure again.
    const unseen = points.filter((point) => !isOld(point)).length;
    return { part, novel: unseen > 0 && failures.length === 0 ? [{ episode, points: unseen }] : [] };
  });
  const whole: EpisodeSourcesDelta = {
    faults: Object.fromEntries(Object.entries(counts.faults).map(([kind, { confirmed }]) => [kind, confirmed])),
    reached: newAmong(yields?.start.reached),
    showsFunctions,
    startCost: yields?.start.work && yields.episodes[0]?.work ? yields.start.work / yields.episodes[0].work : undefined,
  };
  return {
    sources: sumOfSources([before, ...episodes.map(({ part }) => part), whole]),
    novel: episodes.flatMap(({ novel }) => novel),
  };
}

/** Adds episodes that have not ended, at the cost that those of their sources usually have. */
export function tallyPlanned(before: EpisodeSources, origins: readonly Origin[]): EpisodeSources {
  const planned = origins.map(({ source, ...names }) => ({
    bySource: { [source]: { episodes: 1, work: meanEpisodeWork(before, source) } },
    tried: triedOnce(names),
  }));
  return sumOfSources([{ ...before, reached: [] }, ...planned]);
}

/** The mean work of an episode. That of one source begins at the mean of all, because a single episode says little. */
export function meanEpisodeWork(sources: EpisodeSources | undefined, source = ''): number {
  const all = Object.values(sources?.bySource ?? {});
  const ofAll = all.reduce((sum, each) => sum + each.work, 0) / all.reduce((sum, each) => sum + each.episodes, 0) || 1;
  const { work = 0, episodes = 0 } = sources?.bySource[source] ?? {};
  return (work + ofAll) / (episodes + 1);
}

function triedOnce(counted: TallyNames): EpisodeSources['tried'] {
  return Object.fromEntries(tallyNamesOf(counted).map((name) => [name, 1]));
}
