/** The shortest and the longest time that a campaign may still take. */
export interface TimeRange {
  readonly leastMs: number;
  readonly mostMs: number;
}

export const UNBOUNDED_TIME: TimeRange = { leastMs: 0, mostMs: Number.POSITIVE_INFINITY };

export interface TimeForecast {
  readonly spentMs: number;
  readonly leftMs: number;
  /** Whether `leftMs` is right within a factor of two. Otherwise it is only the least time, and is not shown. */
  readonly isSettled: boolean;
}

/** What a campaign says of its length within its first half minute. */
export interface DurationEstimate {
  /** The whole time that it needs, or if it `isEndless`, the time until it can have a verdict. Undefined: not known yet. */
  readonly neededMs: number | undefined;
  /** Whether that rests on too few runs, and may be wrong by more than a factor of two. */
  readonly isRough: boolean;
  /** Whether only the budget or the user ends it. */
  readonly isEndless: boolean;
  /** Infinite without a budget. */
  readonly budgetMs: number;
}

/** The middle of a range this wide is wrong by a factor of 1.7 at most. That leaves room for rounding. */
const WIDEST = 3;

/** The last run and the report may take a few seconds more than expected, which would double a shorter time. */
const SHORTEST_MS = 10_000;

export function timeForecastOf(spentMs: number, { leastMs, mostMs }: TimeRange): TimeForecast {
  const isSettled = leastMs >= SHORTEST_MS && Number.isFinite(mostMs) && mostMs <= WIDEST * leastMs;
  return { spentMs, leftMs: isSettled ? Math.sqrt(leastMs * mostMs) : Math.max(0, leastMs), isSettled };
}
