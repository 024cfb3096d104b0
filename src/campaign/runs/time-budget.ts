import { type BackendTraits, runsServers } from '../../core/contracts/traits.js';
import { countEpisodes, type RunOptions } from '../../results/store/run-record.js';

/** How far a run in progress may overrun the budget: a share of the budget, capped at `mostMs`. */
const SLACK = { share: 0.04, mostMs: 10_000 } as const;

/** The minimum time for judging a run that was cut off. If the slack is longer, judging gets that much time instead. */
const JUDGING_MS = 1500;

/** The assumed overhead of a real-time run beyond its time limit, until the first one has ended. */
const USUAL_OVERHEAD_MS = 5000;

/** A simulated run is an outlier once it has taken this many `times` as long as usual, and at least `leastMs`. */
const OUTLIER = { times: 5, leastMs: 5000 } as const;

/** The weight of the latest run in a moving average. */
const LATEST = 0.3;

export interface BudgetOptions {
  /** Wall-clock time for everything: measuring, runs and shrinking. Default: no limit. */
  readonly budgetMs?: number | undefined;
  /** Default: `performance.now`. */
  readonly nowMs?: () => number;
  /** When the budget began, on the clock `nowMs`. Default: when these options are passed in. */
  readonly startedMs?: number | undefined;
}

interface Costs {
  readonly longestMs: number;
  /** Mean wall-clock time of a run. For a real-time run, only the overhead beyond its time limit. */
  readonly usualMs: number;
}

/**
 * A command's wall-clock budget. No run begins after it has run out, and runs in progress are cut off soon after,
 * unless they run servers.
 */
export class TimeBudget {
  readonly limitMs: number;
  readonly slackMs: number;
  /** The time at the end that runs must leave for shrinking. */
  reservedMs = 0;
  private readonly nowMs: () => number;
  private readonly startedMs: number;
  /** The cost of the runs so far, by backend. */
  private readonly costs = new Map<string, Costs>();
  private hasBegun = false;

  constructor({ budgetMs = Number.POSITIVE_INFINITY, nowMs = () => performance.now(), startedMs }: BudgetOptions) {
    this.limitMs = budgetMs;
    this.slackMs = Math.min(SLACK.mostMs, SLACK.share * budgetMs);
    this.nowMs = nowMs;
    this.startedMs = startedMs ?? nowMs();
  }

  spentMs(): number {
    return this.nowMs() - this.startedMs;
  }

  hasTime(forMs = 0): boolean {
    return this.spentMs() + forMs < this.limitMs - this.reservedMs;
  }

  /** Time until the runs in progress are cut off. */
  readonly leftMs = (): number => this.limitMs - this.reservedMs + this.slackMs - this.spentMs();

  /** Whether it is time to abandon a run that has still not ended. Its nodes may be in an endless loop. */
  isOverdue(): boolean {
    return this.leftMs() + this.reservedMs + Math.max(JUDGING_MS, this.slackMs) <= 0;
  }

  /**
   * Whether a planned run would end in time. Before the first run on a backend, the estimate is the run's time limit,
   * or zero in virtual time.
   */
  hasTimeFor({ backend, timeLimitMs }: RunOptions, { virtualTime }: BackendTraits): boolean {
    return this.hasTime(this.costs.get(backend)?.longestMs ?? (virtualTime ? 0 : timeLimitMs));
  }

  /** Whether a search may begin this run. Its first run begins even if it will be cut off. */
  admits(run: RunOptions, traits: BackendTraits): boolean {
    const { backend, timeLimitMs } = run;
    // A run leaves out the episodes that it has no time for.
    const neededShare = countEpisodes(run) > 1 ? 0.5 : 1;
    const isFirst = !this.hasBegun;
    this.hasBegun = true;
    if (!this.hasTime()) return false;
    if (isFirst || runsServers(traits)) return true;
    return traits.virtualTime
      ? neededShare * (this.usualMs(backend) ?? 0) < this.leftMs()
      : timeLimitMs < this.longestLoadMs(backend) + this.slackMs;
  }

  /** The longest time limit that lets a real-time run, started now, end within the budget. */
  longestLoadMs(backend: string): number {
    return this.limitMs - this.reservedMs - this.spentMs() - (this.usualMs(backend) ?? USUAL_OVERHEAD_MS);
  }

  /** See {@link Costs}. Undefined before the first run has ended. */
  usualMs(backend: string): number | undefined {
    return this.costs.get(backend)?.usualMs;
  }

  /** The real time after which a simulated run is an outlier. Undefined before the first run has ended. */
  outlierMs(backend: string): number | undefined {
    const costs = this.costs.get(backend);
    return costs && Math.max(OUTLIER.leastMs, OUTLIER.times * costs.usualMs);
  }

  took({ backend, timeLimitMs }: RunOptions, wallMs: number, { virtualTime }: BackendTraits): void {
    const ownMs = virtualTime ? wallMs : Math.max(0, wallMs - timeLimitMs);
    const { longestMs = 0, usualMs = ownMs } = this.costs.get(backend) ?? {};
    this.costs.set(backend, { longestMs: Math.max(longestMs, wallMs), usualMs: usualMs + LATEST * (ownMs - usualMs) });
  }
}

/** Starts the environment's budget. A campaign calls this first, so that its preparation counts. */
export function withBudget<Environment extends BudgetOptions & { readonly budget?: TimeBudget }>(
  environment: Environment,
): Environment & { readonly budget: TimeBudget } {
  return { ...environment, budget: environment.budget ?? new TimeBudget(environment) };
}
