import { episodeNumbers } from '../../../results/store/run-record.js';
import { type EpisodeSources, type EpisodeSourcesDelta, sumOfSources } from '../../../results/store/sources.js';
import { isInterrupted, type RunSummary } from '../../runs/run-summary.js';
import { type Origin, type SharedSource, tallyNamesOf } from '../source.js';

/** The name under which the runs with so many nodes are counted. */
export function nameOfSize(nodes: number): string {
  return `${nodes} nodes`;
}

/** What has been tried, and what each source has cost. Episodes that are only planned count at their source's usual cost. */
export class Tally {
  private readonly measured: EpisodeSources['bySource'];
  private readonly usualWork: number;
  private readonly plannedEpisodes = new Map<string, number>();
  private readonly plannedNames = new Map<string, number>();

  /**
   * @param own the episodes of this search that have ended
   * @param elsewhere those of earlier nights and of other shards
   */
  constructor(
    private readonly own = sumOfSources([]),
    private readonly elsewhere = sumOfSources([]),
  ) {
    const sum = sumOfSources([{ bySource: own.bySource }, { bySource: elsewhere.bySource }]);
    this.measured = sum.bySource;
    this.usualWork = meanEpisodeWork(sum);
  }

  readonly triedTonight = (name: string): number => (this.own.tried[name] ?? 0) + (this.plannedNames.get(name) ?? 0);

  readonly tried = (name: string): number => this.triedTonight(name) + (this.elsewhere.tried[name] ?? 0);

  add(origin: Origin): void {
    const increase = (counts: Map<string, number>, name: string) => counts.set(name, (counts.get(name) ?? 0) + 1);
    increase(this.plannedEpisodes, origin.source);
    for (const name of tallyNamesOf(origin)) increase(this.plannedNames, name);
  }

  /** With half of its next episode, so that large shares come first at the start. */
  workOf({ name, cost = 1 }: SharedSource): number {
    const { work = 0, episodes = 0 } = this.measured[name] ?? {};
    // A single episode says little, so the mean begins at the declared cost.
    const mean = (work + cost * this.usualWork) / (episodes + 1);
    return work + mean * ((this.plannedEpisodes.get(name) ?? 0) + 0.5);
  }
}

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
  // The parts of a continuation are the warnings that it follows. They stay open if it was interrupted.
  const leavesPartsOpen = options.schedule !== undefined && isInterrupted({ stoppedBy, verdict });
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
      tried: triedOnce({ name: stoppedBy ? undefined : name, parts: leavesPartsOpen ? [] : parts }),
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
    startCost: startCostOf(yields),
  };
  return {
    sources: sumOfSources([before, ...episodes.map(({ part }) => part), whole]),
    novel: episodes.flatMap(({ novel }) => novel),
  };
}

/** How many episodes like the first cost as much as the run's start. */
export function startCostOf(yields: RunSummary['yields']): number | undefined {
  const { work, ownWork = work } = yields?.episodes[0] ?? {};
  return yields?.start.work && ownWork ? yields.start.work / ownWork : undefined;
}

function meanEpisodeWork(sources: EpisodeSources | undefined): number {
  const all = Object.values(sources?.bySource ?? {});
  return all.reduce((sum, each) => sum + each.work, 0) / all.reduce((sum, each) => sum + each.episodes, 0) || 1;
}

function triedOnce(counted: Omit<Origin, 'source'>): EpisodeSources['tried'] {
  return Object.fromEntries(tallyNamesOf(counted).map((name) => [name, 1]));
}
