import type { HuntEstimate } from '../../../results/store/strategy-states.js';
import { episodeReserveMs } from '../../../run/faults/episode-stop-rule.js';

/**
 * The episodes of a simulated server, by their cost. `first`: those of the first run, which has little load. `sweep`:
 * the one that pauses threads all over the program's own code. `steered`: a case, or steps by lot.
 */
export type EpisodeKind = 'first' | 'usual' | 'sweep' | 'steered';

/** The real time that the parts of a hunt take. */
export type HuntPace = { /** Until the first run begins. */ readonly setupMs: number } & (
  | {
      readonly kind: 'runs';
      readonly runMs: number;
      /** How many runs are in progress at once. */
      readonly width: number;
      /** Whether a run that has begun may end after the budget, as in Docker. */
      readonly outlastsBudget: boolean;
    }
  | {
      readonly kind: 'episodes';
      readonly episodeMs: Readonly<Record<EpisodeKind, number>>;
      /** What the first run takes beside its episodes, and what each later one does. */
      readonly firstRunMs: number;
      readonly laterRunMs: number;
    }
);

/** The longest of a run's usual episodes takes about this many times their mean. */
const LONGEST = 1.5;

/** The budget with which a hunt just finishes this many runs. */
export function budgetForRuns(pace: HuntPace & { kind: 'runs' }, runs: number): number {
  const rounds = Math.ceil(runs / pace.width) - Number(pace.outlastsBudget);
  return pace.setupMs + Math.max(0, rounds) * pace.runMs;
}

/**
 * The budget with which a hunt just finishes these runs. Episodes count only when their run has ended, and a run begins
 * one only with time to spare.
 *
 * @param runs the episodes of each run
 */
export function budgetForEpisodes(
  { setupMs, episodeMs, firstRunMs, laterRunMs }: HuntPace & { kind: 'episodes' },
  runs: readonly (readonly EpisodeKind[])[],
): number {
  let [nowMs, neededMs] = [setupMs, setupMs];
  for (const [number, episodes] of runs.filter((run) => run.length > 0).entries()) {
    const ownMs = number === 0 ? firstRunMs : laterRunMs;
    nowMs += ownMs / 2;
    for (const [index, kind] of episodes.entries()) {
      const before = episodes[index - 1];
      // A run that has too little time left after its sweep leaves the other episodes to the next run.
      if (before === 'sweep') nowMs += laterRunMs;
      else if (before) neededMs = nowMs + episodeReserveMs(LONGEST * episodeMs[before]);
      nowMs += episodeMs[kind];
    }
    nowMs += ownMs / 2;
  }
  return Math.max(nowMs, neededMs);
}

/** The estimate for merged shards. A budget applies to each shard, so the slowest one decides. */
export function largestEstimate(estimates: readonly (HuntEstimate | undefined)[]): HuntEstimate | undefined {
  const largest = (field: keyof HuntEstimate): number | undefined => {
    const known = estimates.flatMap((estimate) => estimate?.[field] ?? []);
    return known.length > 0 ? Math.max(...known) : undefined;
  };
  const verdictMs = largest('verdictMs');
  if (verdictMs === undefined) return undefined;
  return { verdictMs, scenariosMs: largest('scenariosMs'), scenariosRuns: largest('scenariosRuns') };
}
