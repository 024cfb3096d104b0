import { ESTIMATE_MARGIN } from '../../results/words/describe-budget.js';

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

/** Something that a hunt reaches on its way: a verdict, all standard scenarios, or all the runs that `--runs` asks for. */
export interface Goal {
  readonly name: 'verdict' | 'scenarios' | 'runs';
  /** The budget that just reaches it. */
  readonly neededMs: number;
  readonly isReached?: boolean;
}

export interface JudgedGoal extends Goal {
  readonly budget: 'enough' | 'doubtful' | 'too-short';
}

/** The time that a goal still needs may be so many times less or more than estimated. */
const GOAL_SPREAD = { less: 3, more: ESTIMATE_MARGIN } as const;

/** Says whether the budget reaches the goal. The answer is `doubtful` unless it holds for a much better or worse pace too. */
export function judgeGoal(goal: Goal, nowMs: number, budgetMs: number): JudgedGoal {
  if (goal.isReached) return { ...goal, budget: 'enough' };
  // A goal that is overdue is not about to be reached.
  const leftMs = Math.max(goal.neededMs - nowMs, nowMs / 10);
  const isEnough = nowMs + GOAL_SPREAD.more * leftMs <= budgetMs;
  const isTooShort = nowMs + leftMs / GOAL_SPREAD.less > budgetMs;
  return { ...goal, neededMs: nowMs + leftMs, budget: isEnough ? 'enough' : isTooShort ? 'too-short' : 'doubtful' };
}

/** What a campaign says of its length within its first half minute. */
export interface DurationEstimate {
  /** The whole time that it needs. Undefined if that is not known yet, or if it `isEndless`. */
  readonly neededMs: number | undefined;
  /** Only for a hunt whose pace is known. */
  readonly goals?: readonly JudgedGoal[] | undefined;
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
