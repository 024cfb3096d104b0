import type { Range, ScenarioStep, Steps } from '../../../core/contracts/scenario-steps.js';
import { hash53 } from '../../../core/kernel/hash.js';
import { isFileOperation } from '../../../core/ports/file-operations.js';
import { isChosenByAssay } from '../../../core/ports/functions.js';
import { EMPTY_MEMORY, type HuntMemory, type RememberedEpisode, triesOf } from '../../../results/store/hunt-memory.js';
import { episodeOf, type RunOptions } from '../../../results/store/run-record.js';
import { type EpisodeSources, sumOfSources } from '../../../results/store/sources.js';
import { FILE_OPERATION_TRIED } from '../../bugs/remember-night.js';
import { optionMsOf } from '../../drawing/option-space.js';

/** Enough for any scenario. Larger clusters are too costly to ask for. */
const MOST_NODES = 5;

/** What the hunts of earlier nights have tried and reached. A hunt without a memory has an empty one. */
export class Remembered {
  constructor(private readonly memory: HuntMemory = EMPTY_MEMORY) {}

  get isEmpty(): boolean {
    return this.memory.nights === 0;
  }

  /** How often earlier nights tried a scenario or a part of one. Tries on older code count less. */
  tried(name: string): number {
    return triesOf(this.memory, name);
  }

  hasPlayed(scenario: string): boolean {
    return Object.hasOwn(this.memory.played, scenario);
  }

  hasPlayedOnThisBuild(scenario: string): boolean {
    return this.memory.played[scenario] === this.memory.build;
  }

  hasReached(point: string): boolean {
    return Object.hasOwn(this.memory.points, point);
  }

  hasSeen(situation: string): boolean {
    return Object.hasOwn(this.memory.situations, situation);
  }

  /** What earlier nights add to the tally by which episodes are planned. */
  tally(): EpisodeSources {
    const { sources: bySource, tried } = this.memory;
    return sumOfSources([
      { bySource, tried: Object.fromEntries(Object.keys(tried).map((name) => [name, this.tried(name)])) },
    ]);
  }

  /** How often earlier nights crashed a node at each file operation. */
  triedFiles(): Record<string, number> {
    const names = Object.keys(this.memory.tried).filter((name) => name.startsWith(FILE_OPERATION_TRIED));
    return Object.fromEntries(
      names.map((name) => [name.slice(FILE_OPERATION_TRIED.length), Math.round(this.tried(name))]),
    );
  }

  /** `rarity` adds up an episode's coverage points. A point that n nights have reached counts as 1/n. */
  episodes(): (RememberedEpisode & { readonly rarity: number })[] {
    const { episodes, points } = this.memory;
    return episodes.map((episode) => ({
      ...episode,
      rarity: episode.reached.reduce((sum, point) => sum + 1 / (points[point]?.[0] ?? 1), 0),
    }));
  }
}

/**
 * One episode of a run, without its data-loss check and the fault that only completes a run's evidence.
 *
 * @param number 0 for a run without episodes
 */
export function episodeIn({ nemeses: all, nodes }: RunOptions, number: number): RememberedEpisode {
  const nemeses = all
    .filter((each) => episodeOf(each) === number && 'duration' in each.options && each.options.after !== 'rounds')
    .map(({ name, options: { episode: _, ...options } }) => ({ name, options }));
  return { id: `episode ${hash53(JSON.stringify(nemeses)).toString(36)}`, nodes, nemeses, reached: [] };
}

/**
 * Sorts episodes by how rare their coverage is, and how seldom they have been varied. What a hunt reaches late is rare,
 * so the number of an episode's `run` counts too.
 */
export function mostPromisingFirst<Episode extends { id: string; rarity: number; run?: number }>(
  episodes: readonly Episode[],
  tried: (id: string) => number,
): Episode[] {
  const scoreOf = ({ id, rarity, run = 1 }: Episode) => (Math.sqrt(run) * Math.log2(1 + rarity)) / (1 + tried(id));
  return episodes.toSorted((left, right) => scoreOf(right) - scoreOf(left));
}

/** Whether a run can play the episode on any later build. A function that it waits for by name may be gone there. */
export function suitsAnyBuild({ nemeses }: RememberedEpisode): boolean {
  const namesNoFunction = (at: unknown) => at === undefined || isChosenByAssay(at) || isFileOperation(String(at));
  return nemeses.length > 0 && nemeses.every(({ options }) => namesNoFunction(options.at));
}

/** The steps that play an episode again, with similar times. */
export function stepsOf({ nemeses, nodes }: RememberedEpisode): Steps {
  return nemeses.map((each) => ({ ...loosened(each), nodes: Math.min(nodes, MOST_NODES) }));
}

function loosened({ name, options: { duration, interval, ...rest } }: RunOptions['nemeses'][number]): ScenarioStep {
  const options = Object.fromEntries(Object.entries(rest).map(([option, value]) => [option, String(value)]));
  // Short logs keep any snapshot that the episode had.
  const wishes = { outrunsLog: true, ...(name === 'byzantine' && { hasTraitors: true as const }) } as const;
  return { name, options, ...wishes, lastsMs: around(duration), pausesMs: around(interval), isUnscaled: true };
}

function around(time: unknown): Range {
  const ms = optionMsOf(time) || 1;
  return [ms / 2, 2 * ms];
}
