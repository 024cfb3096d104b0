/** How the runs of a hunt overlap, and which earlier runs a run may learn from. */
export interface RunOverlap {
  /**
   * Run n learns only from runs up to n - `ahead`, which have finished. So a seed gives the same runs on any number of
   * threads. Infinite: a run learns from every finished run instead.
   */
  readonly ahead: number;
  /** Consecutive runs take turns among this many shares, which shards divide among themselves. */
  readonly shares: number;
  /** Runs take turns among this many lanes, and learn only within their lane. So a shard needs no other shard. */
  readonly lanes: number;
  /** Share of the runs that vary an earlier one. The others are drawn afresh. */
  readonly varied: number;
  /** Beyond this many coverage points in a lane, the nodes' messages or logs must be random, and guide nothing. */
  readonly mostSituations?: number;
  /** The hunt stops after this many harness failures in a row, such as of an image that cannot be built. */
  readonly mostErrors?: number;
}

/** Up to this many shards divide the runs of a simulated hunt in the same way. */
const SHARES = 8;

export const MAX_COVERAGE_POINTS = 3000;

export function overlapForManyRuns(shards: number): RunOverlap {
  const shares = Math.max(SHARES, shards);
  return { ahead: 64, shares, lanes: shares, varied: 0.5 };
}

/** A hunt of guests makes only a few hundred runs, so it must learn soon, and from all of them. */
export function overlapForFewRuns(shards: number, ahead = 24): RunOverlap {
  // The turns of other shards count as ahead too, and each shard should keep its threads busy.
  return {
    ...overlapForManyRuns(shards),
    ahead: Math.max(ahead, SHARES * shards),
    lanes: 1,
    varied: 0.1,
    mostSituations: MAX_COVERAGE_POINTS,
  };
}

/** Runs with episodes differ much in length. So many keep sixteen threads busy while the oldest is still in progress. */
export function overlapForEpisodes(shards: number): RunOverlap {
  return overlapForFewRuns(shards, 36);
}

/**
 * For runs that cannot be replayed: as many run concurrently as the machine allows. With only a few hundred runs, fresh
 * draws explore more than variations do.
 */
export const REAL_TIME_OVERLAP: RunOverlap = {
  ahead: Infinity,
  shares: Infinity,
  lanes: 1,
  varied: 0.2,
  mostErrors: 3,
};

export function laneOf({ lanes }: RunOverlap, number: number): number {
  return (number - 1) % lanes;
}

/** Whether the run with this number learns from the earlier one. */
export function teaches(overlap: RunOverlap, earlier: number, number: number): boolean {
  const { ahead } = overlap;
  return laneOf(overlap, earlier) === laneOf(overlap, number) && (ahead === Infinity || earlier <= number - ahead);
}
