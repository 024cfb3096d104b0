/** The shortest and the longest time that a campaign may still take. */
export interface TimeRange {
  readonly leastMs: number;
  readonly mostMs: number;
}

export const ANY_TIME: TimeRange = { leastMs: 0, mostMs: Number.POSITIVE_INFINITY };

export interface Outlook {
  readonly spentMs: number;
  readonly leftMs: number;
  /** Whether `leftMs` is right within a factor of two. Otherwise it is only the least time, and is not shown. */
  readonly isSettled: boolean;
}

/** The middle of a range this wide is wrong by a factor of 1.7 at most. That leaves room for rounding. */
const WIDEST = 3;

/** The last run and the report may take a few seconds more than expected, which would double a shorter time. */
const SHORTEST_MS = 10_000;

export function outlookOf(spentMs: number, { leastMs, mostMs }: TimeRange): Outlook {
  const isSettled = leastMs >= SHORTEST_MS && Number.isFinite(mostMs) && mostMs <= WIDEST * leastMs;
  return { spentMs, leftMs: isSettled ? Math.sqrt(leastMs * mostMs) : Math.max(0, leastMs), isSettled };
}
