import { type BackendTraits, runsServers } from '../core/contracts/traits.js';
import type { RunOptions } from '../results/store/run-record.js';

/** The share of the budget for which a run that has begun may outlast it, and the longest such time. */
const SLACK = { share: 0.04, mostMs: 10_000 } as const;

/** A run that was cut off has as long again to be judged, and at least this. */
const JUDGING_MS = 1500;

/** What a run in real time is expected to take beyond its time limit, until one has ended. */
const USUAL_OVERHEAD_MS = 5000;

/** The weight of the latest run in a mean. */
const LATEST = 0.3;

export interface BudgetOptions {
  /** Real time in which everything ends: measuring, runs and shrinking. Default: no limit. */
  readonly budgetMs?: number | undefined;
  /** Default: `performance.now`. */
  readonly nowMs?: () => number;
  /** When the budget began, by that clock. Default: at the call that gets these options. */
  readonly startedMs?: number | undefined;
}

interface Costs {
  readonly longestMs: number;
  /** Mean real time of a run. For a run in real time, without its time limit. */
  readonly usualMs: number;
}

/** The real time that a command has. No run begins after it, and those under way are cut off soon after, unless they run servers. */
export class TimeBudget {
  readonly limitMs: number;
  readonly slackMs: number;
  private readonly nowMs: () => number;
  private readonly startedMs: number;
  /** By backend. */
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
    return this.spentMs() + forMs < this.limitMs;
  }

  /** Time until the runs under way are cut off. */
  readonly leftMs = (): number => this.limitMs + this.slackMs - this.spentMs();

  /** Whether a run that has still not ended is given up. Its nodes may compute without end. */
  isOverdue(): boolean {
    return this.leftMs() + Math.max(JUDGING_MS, this.slackMs) <= 0;
  }

  /** Whether a planned run would end in time. Before the first run on a backend, the estimate is its time limit; in virtual time, nothing. */
  hasTimeFor({ backend, timeLimitMs }: RunOptions, { virtualTime }: BackendTraits): boolean {
    return this.hasTime(this.costs.get(backend)?.longestMs ?? (virtualTime ? 0 : timeLimitMs));
  }

  /** Whether a search begins this run. It makes its first one even if that will be cut off. */
  admits({ backend, timeLimitMs }: RunOptions, traits: BackendTraits): boolean {
    const isFirst = !this.hasBegun;
    this.hasBegun = true;
    if (!this.hasTime()) return false;
    if (isFirst || runsServers(traits)) return true;
    return traits.virtualTime
      ? (this.costs.get(backend)?.usualMs ?? 0) < this.leftMs()
      : timeLimitMs < this.longestLoadMs(backend) + this.slackMs;
  }

  /** The longest time limit with which a run in real time that begins now would end within the budget. */
  longestLoadMs(backend: string): number {
    return this.limitMs - this.spentMs() - (this.costs.get(backend)?.usualMs ?? USUAL_OVERHEAD_MS);
  }

  took({ backend, timeLimitMs }: RunOptions, wallMs: number, { virtualTime }: BackendTraits): void {
    const ownMs = virtualTime ? wallMs : Math.max(0, wallMs - timeLimitMs);
    const { longestMs = 0, usualMs = ownMs } = this.costs.get(backend) ?? {};
    this.costs.set(backend, { longestMs: Math.max(longestMs, wallMs), usualMs: usualMs + LATEST * (ownMs - usualMs) });
  }
}

/** The environment with its budget running. A campaign begins with this, so that its preparation counts. */
export function withBudget<Environment extends BudgetOptions & { readonly budget?: TimeBudget }>(
  environment: Environment,
): Environment & { readonly budget: TimeBudget } {
  return { ...environment, budget: environment.budget ?? new TimeBudget(environment) };
}
