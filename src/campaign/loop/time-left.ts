import type { CampaignRecord } from '../../results/store/campaign-record.js';
import { ESTIMATE_MARGIN } from '../../results/words/describe-budget.js';
import type { Progress } from '../../run/record/progress.js';
import type { CampaignEnvironment } from '../runs/environment.js';
import type { EstimatedGoal } from '../runs/estimate.js';
import type { RunRequest } from '../runs/run-request.js';
import type { RunSummary } from '../runs/run-summary.js';
import type { TimeBudget } from '../runs/time-budget.js';
import { Pace } from './pace.js';
import type { Goal, Strategy } from './strategy.js';

/** The time between two updates of the progress line's time left. */
const OUTLOOK_MS = 500;

/** A campaign tells its estimate this long after its start. Sooner, it would know less. */
const ESTIMATE_AT_MS = 25_000;

/**
 * Estimates how long a campaign will take: the work that is left, at the pace so far. It tells that once in words, and
 * all the time for the progress line.
 */
export class TimeLeftReporter {
  private readonly paces = new Map<string | undefined, Pace>();
  private dueMs = 0;
  private told: readonly EstimatedGoal[] | undefined;

  /** @param runsLeft how many runs a search may still count */
  constructor(
    private readonly record: CampaignRecord,
    private readonly strategy: Pick<Strategy, 'goals' | 'kindOf' | 'keepEstimate'>,
    private readonly budget: TimeBudget,
    private readonly environment: Pick<CampaignEnvironment, 'onOutlook' | 'onEstimate' | 'failFast' | 'signal'>,
    private readonly runsLeft: () => number,
  ) {}

  began(request: RunRequest): void {
    this.paceOf(request).began(request, this.budget.spentMs());
  }

  advanced(request: RunRequest, progress: Progress): void {
    this.paceOf(request).advanced(request, progress);
    this.tell();
  }

  ended(request: RunRequest, run: RunSummary): void {
    this.paceOf(request).ended(request, run, this.budget.spentMs());
  }

  /** Call it once the strategy has learned of a run. */
  counted(): void {
    this.strategy.keepEstimate?.(this.estimate(this.goals(), this.budget.spentMs()));
    this.tell();
  }

  /** Calls the listeners that are due. */
  private tell(): void {
    const { limitMs: budgetMs } = this.budget;
    const { onOutlook, onEstimate, failFast, signal } = this.environment;
    const nowMs = this.budget.spentMs();
    if (nowMs < this.dueMs) return;
    this.dueMs = nowMs + OUTLOOK_MS;
    const inReach = this.goals().filter(({ isOutOfReach }) => !isOutOfReach);
    const goals = this.estimate(inReach, nowMs);
    const { neededMs = Number.POSITIVE_INFINITY, isPartial } = goals.find(({ name }) => name === 'runs') ?? {};
    if (neededMs === Number.POSITIVE_INFINITY && this.endsByItself) return;
    const leftMs = Math.min(neededMs, budgetMs) - nowMs;
    const isKnown = Number.isFinite(leftMs) && (!isPartial || neededMs >= budgetMs) && !failFast && !signal.aborted;
    onOutlook?.(isKnown ? { spentMs: nowMs, leftMs } : undefined);
    if (nowMs < ESTIMATE_AT_MS || nowMs >= budgetMs || signal.aborted) return;
    // While nothing is measured, as during a build, there is nothing to tell.
    if (goals.some((goal) => goal.isPartial && goal.neededMs === nowMs)) return;
    const { told } = this;
    if (told && !goals.some((goal) => corrects(goal, told))) return;
    this.told = goals;
    onEstimate?.({ goals, budgetMs });
  }

  /** Otherwise only its number of runs, its budget or the user ends the campaign. */
  private get endsByItself(): boolean {
    const { search, exploration } = this.record;
    return search === undefined || exploration?.faults !== undefined;
  }

  private estimate(goals: readonly Goal[], nowMs: number): EstimatedGoal[] {
    return goals.map(({ name, left }) => {
      const open = left.filter(({ amount }) => amount > 0);
      const timesMs = open.map((work) => this.paces.get(work.kind)?.timeFor(work, nowMs));
      const neededMs = timesMs.reduce((sum: number, ms = 0) => sum + ms, nowMs);
      return { name, neededMs, isReached: open.length === 0, isPartial: timesMs.includes(undefined) };
    });
  }

  /** The strategy's goals, and the last run if the number of runs is known. */
  private goals(): Goal[] {
    const { progress } = this.record;
    const goals = this.strategy.goals?.() ?? [];
    const amount = progress ? progress.of - progress.done : this.runsLeft();
    if (!Number.isFinite(amount) || goals.some(({ name }) => name === 'runs')) return goals;
    return [...goals, { name: 'runs', left: [{ amount, unit: 'runs' }] }];
  }

  private paceOf(request: RunRequest): Pace {
    const kind = this.strategy.kindOf?.(request);
    const pace = this.paces.get(kind) ?? new Pace();
    this.paces.set(kind, pace);
    return pace;
  }
}

/** Whether what was told of this goal was incomplete, or wrong by more than the margin that advice allows for. */
function corrects({ name, neededMs, isReached, isPartial }: EstimatedGoal, told: readonly EstimatedGoal[]): boolean {
  const before = told.find((goal) => goal.name === name);
  if (isReached || !before) return false;
  if (before.isPartial && !isPartial) return true;
  return Math.max(neededMs / before.neededMs, before.neededMs / neededMs) > ESTIMATE_MARGIN;
}
