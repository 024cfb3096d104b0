import type { CampaignRecord } from '../../results/store/campaign-record.js';
import type { Progress } from '../../run/record/progress.js';
import type { CampaignEnvironment } from '../runs/environment.js';
import type { RunRequest } from '../runs/run-request.js';
import type { RunSummary } from '../runs/run-summary.js';
import type { TimeBudget } from '../runs/time-budget.js';
import {
  type DurationEstimate,
  type JudgedGoal,
  judgeGoal,
  type TimeRange,
  timeForecastOf,
  UNBOUNDED_TIME,
} from '../runs/time-range.js';
import { CampaignSpeed } from './speed.js';
import type { Strategy } from './strategy.js';

const OUTLOOK_MS = 500;

/** A campaign tells its estimate this long after its start. Sooner, it would know less. */
const ESTIMATE_AT_MS = 25_000;

/** An estimate is told again once it is known to be wrong by this factor. */
const TOLERATED = 1.5;

/** After this many episodes, their time tells that of the others, give or take this factor. */
const LEAST_EPISODES = 12;
const SPREAD = 1.4;

type Listeners = Pick<CampaignEnvironment, 'onOutlook' | 'onEstimate'>;

/** Follows the runs of a campaign, and tells how long it will take: once in words, and all the time for the progress line. */
export class TimeLeftReporter {
  private readonly speed = new CampaignSpeed();
  private dueMs = 0;
  private told: DurationEstimate | undefined;

  /** @param runsLeft how many runs a search may still count */
  constructor(
    private readonly record: CampaignRecord,
    private readonly strategy: Pick<Strategy, 'forecast' | 'goalForecast' | 'episodesLeft'>,
    private readonly budget: TimeBudget,
    private readonly environment: Listeners & Pick<CampaignEnvironment, 'failFast' | 'signal'>,
    private readonly runsLeft: () => number,
  ) {}

  began(request: RunRequest): void {
    this.speed.began(request, this.budget.spentMs());
    this.strategy.forecast?.began(request, this.budget.spentMs());
    this.strategy.goalForecast?.began(request, this.budget.spentMs());
  }

  advanced(request: RunRequest, progress: Progress): void {
    this.speed.advanced(request, progress);
    this.strategy.goalForecast?.advanced(request, progress, this.budget.spentMs());
    this.tell();
  }

  /** @param run undefined if the budget had no time for it */
  ended(request: RunRequest, run: RunSummary | undefined): void {
    if (run) this.speed.ended(request, run);
    if (run) this.strategy.goalForecast?.ended(request, run, this.budget.spentMs());
    this.strategy.forecast?.end(request, run?.stoppedBy ? undefined : run?.wallMs);
  }

  /** Calls the listeners that are due. */
  tell(): void {
    const { budget, environment } = this;
    const nowMs = budget.spentMs();
    if (nowMs < this.dueMs) return;
    this.dueMs = nowMs + OUTLOOK_MS;
    const mayEndAnyTime = environment.failFast || environment.signal.aborted;
    environment.onOutlook?.(timeForecastOf(nowMs, budget.capped(mayEndAnyTime ? UNBOUNDED_TIME : this.left(nowMs))));
    const isEnding = environment.signal.aborted || nowMs >= budget.limitMs;
    if (nowMs < ESTIMATE_AT_MS || isEnding || !environment.onEstimate) return;
    const estimate = this.estimate(nowMs);
    if (this.strategy.goalForecast && !estimate.goals) return;
    if (this.told && !corrects(estimate, this.told)) return;
    this.told = estimate;
    environment.onEstimate(estimate);
  }

  /** Whether only the budget or the user ends the campaign. */
  private get isEndless(): boolean {
    const { search, exploration } = this.record;
    return search !== undefined && this.runsLeft() === Number.POSITIVE_INFINITY && exploration?.faults === undefined;
  }

  /** The time that the campaign would still take without a budget. */
  private left(nowMs: number): TimeRange {
    if (this.isEndless) return { ...UNBOUNDED_TIME, leastMs: Number.POSITIVE_INFINITY };
    const { leastMs, mostMs } = this.strategy.forecast?.left(nowMs) ?? UNBOUNDED_TIME;
    const episodesMs = this.episodesMs(nowMs);
    if (episodesMs === undefined || (episodesMs > 0 && this.speed.episodes < LEAST_EPISODES)) return UNBOUNDED_TIME;
    return { leastMs: leastMs + episodesMs / SPREAD, mostMs: mostMs + episodesMs * SPREAD };
  }

  private episodesMs(nowMs: number): number | undefined {
    return this.speed.timeFor(this.strategy.episodesLeft?.() ?? 0, 'episodes', nowMs);
  }

  private estimate(nowMs: number): DurationEstimate {
    const { isEndless, budget } = this;
    const { isSettled, leftMs: settledMs } = timeForecastOf(nowMs, this.left(nowMs));
    const leftMs = isSettled ? settledMs : this.roughly(nowMs);
    return {
      neededMs: leftMs === undefined ? undefined : nowMs + leftMs,
      goals: this.goals(nowMs, leftMs),
      isRough: !isSettled,
      isEndless,
      budgetMs: budget.limitMs,
    };
  }

  /** @param runsLeftMs the time for the remaining runs of a search with `--runs`, at the speed of all runs so far */
  private goals(nowMs: number, runsLeftMs: number | undefined): JudgedGoal[] | undefined {
    const goals = this.strategy.goalForecast?.goals(nowMs);
    if (goals && runsLeftMs !== undefined && goals.every(({ name }) => name !== 'runs')) {
      const earlier = goals.flatMap(({ neededMs, isReached }) => (isReached ? [] : neededMs));
      goals.push({ name: 'runs', neededMs: Math.max(nowMs + runsLeftMs, ...earlier) });
    }
    return goals?.map((goal) => judgeGoal(goal, nowMs, this.budget.limitMs));
  }

  private roughly(nowMs: number): number | undefined {
    const { record, speed, strategy } = this;
    if (this.isEndless) return undefined;
    if (strategy.forecast?.roughly) {
      const [runsMs, episodesMs] = [strategy.forecast.roughly(nowMs), this.episodesMs(nowMs)];
      return runsMs === undefined || episodesMs === undefined ? undefined : runsMs + episodesMs;
    }
    const runs = record.progress ? record.progress.of - record.progress.done : this.runsLeft();
    return Number.isFinite(runs) ? speed.timeFor(runs, 'runs', nowMs) : undefined;
  }
}

function corrects({ neededMs, isRough, goals }: DurationEstimate, told: DurationEstimate): boolean {
  const { neededMs: toldMs, goals: toldGoals } = told;
  const takesBack = ({ name, budget }: JudgedGoal): boolean =>
    toldGoals?.some(
      (each) => each.name === name && each.budget !== 'doubtful' && budget !== 'doubtful' && each.budget !== budget,
    ) ?? true;
  if (goals) return goals.some(takesBack);
  if (neededMs === undefined || toldMs === undefined) return neededMs !== undefined;
  return !isRough && Math.max(neededMs / toldMs, toldMs / neededMs) > TOLERATED;
}
