import { within } from '../../core/kernel/bounds.js';
import { messageOf } from '../../core/kernel/errors.js';
import type { CampaignRecord, FoundFailure } from '../../results/store/campaign-record.js';
import type { RunFolder } from '../../results/store/results.js';
import { NEW_RUNS, shareOf } from '../../results/store/time-spent.js';
import { failureOf, nameOf } from '../../results/verdict/failure.js';
import { byCause } from '../../results/verdict/sightings.js';
import type { Headroom } from '../../run/machine/headroom.js';
import type { CampaignEnvironment } from '../environment.js';
import { withoutTraceCheckers } from '../perform-request.js';
import { shrinkFailure } from '../shrink/shrink-failure.js';
import { ShrinkThreads } from '../shrink/shrink-threads.js';
import { addTime } from '../stopwatch.js';
import type { TimeBudget } from '../time-budget.js';

/**
 * How many of a hunt's failures are shrunk, and how many get a story. Later failures are mostly consequences of the
 * first ones.
 */
const MOST = { shrunk: 8, stories: 3 } as const;

/** The share of the budget for shrinking all failures: what is left if new runs get `NEW_RUNS_SHARE`, within these bounds. */
const SHARES = { from: 0.1, to: 0.2 } as const;
const NEW_RUNS_SHARE = 0.75;

/** Without a budget, shrinking gets a fifth of the whole time, or this much. */
const LEAST_MS = 30_000;

/** A failure leaves half of the time to the later ones, but only once it has had enough for this many runs. */
const LEAST_RUNS = 3;

export interface QueueEnvironment extends CampaignEnvironment {
  readonly headroom: Headroom;
  readonly budget: TimeBudget;
}

/** Decides when the failures of a search are shrunk, and for how long. They wait until the search has had its time. */
export class ShrinkQueue {
  private shrinking = Promise.resolve();
  private shrinkingMs = 0;
  private readonly tried = new Set<FoundFailure>();

  /** @param onReplaced called with a run for which a smaller one may have been stored */
  constructor(
    private readonly folder: RunFolder,
    private readonly record: CampaignRecord,
    private readonly environment: QueueEnvironment,
    private readonly onReplaced: (runId: string) => void,
  ) {
    this.reserveTime();
  }

  /** Call it after a run was counted. */
  update(hasFailed: boolean): void {
    if (!this.environment.shrinks) return;
    // Such a search has ended, and need not wait for its other runs.
    if (this.environment.failFast && hasFailed) void this.shrinkAll();
    else this.reserveTime();
  }

  /** Shrinks the waiting failures one after another, and gives the rest of the budget back to the search. */
  shrinkAll(): Promise<void> {
    this.environment.budget.reservedMs = 0;
    this.shrinking = this.shrinking.then(async () => {
      for (let [next, other] = this.waiting(); next; [next, other] = this.waiting()) await this.shrink(next, !other);
    });
    return this.shrinking;
  }

  private reserveTime(): void {
    const { budget, failFast } = this.environment;
    const isNeeded = !failFast && Number.isFinite(budget.limitMs) && this.waiting().length > 0;
    budget.reservedMs = isNeeded ? Math.max(0, this.leftMs()) : 0;
  }

  private waiting(): FoundFailure[] {
    const { hunt } = this.record;
    if (!this.environment.shrinks) return [];
    const failures = this.causes();
    // An exploration also looks for the consequences of a failure, so it shrinks all of them.
    return (hunt ? failures.slice(0, MOST.shrunk) : failures).filter(
      (each) => each.awaitsShrinking && !this.tried.has(each) && each.firstRun > (hunt?.changedAfter ?? -1),
    );
  }

  private causes(): FoundFailure[] {
    return byCause(this.record).map(({ failure }) => failure);
  }

  /** The time that shrinking may still take. */
  private leftMs(): number {
    const { budget, failFast } = this.environment;
    const { limitMs } = budget;
    if (failFast) return Number.POSITIVE_INFINITY;
    const searchedMs = budget.spentMs() - this.shrinkingMs;
    if (!Number.isFinite(limitMs))
      return Math.max(LEAST_MS, (searchedMs * SHARES.to) / (1 - SHARES.to)) - this.shrinkingMs;
    const { shrinking: _, ...searching } = this.record.search?.spentMs ?? {};
    const lostMs = searchedMs * (1 - (shareOf(NEW_RUNS, searching) ?? 1));
    return limitMs * within(SHARES, 1 - NEW_RUNS_SHARE - lostMs / limitMs) - this.shrinkingMs;
  }

  private async shrink(failure: FoundFailure, isLast: boolean): Promise<void> {
    const { record } = this;
    const { catalogue, store, signal, budget, headroom, onProgress, failFast, jobs = 1 } = this.environment;
    const isFirst = this.tried.size === 0;
    this.tried.add(failure);
    const runId = failure.smallest?.runId;
    // After Ctrl-C, even reading the events of each waiting failure would take too long.
    if (!failure.smallest || runId === undefined || (signal.aborted && !isFirst)) return;
    const fromMs = budget.spentMs();
    const leftMs = Math.min(this.leftMs(), budget.limitMs - fromMs);
    const place = record.failures?.indexOf(failure) ?? 0;
    const idle = this.environment.pool?.idleThreads?.();
    const threads = ShrinkThreads.of(failure.smallest.options, jobs, catalogue, record.hunt?.traces, idle);
    const position = { number: failure.firstRun, of: 0, title: `shrinking ${nameOf(failure)}` };
    try {
      const found = await store.open(runId).readRecord();
      const shareMs = isLast || failFast ? leftMs : Math.min(leftMs, Math.max(leftMs / 2, LEAST_RUNS * found.wallMs));
      // Without a budget, each failure of a simulated server has a time of its own.
      const ownMs = found.options.lean && found.virtualTime && !Number.isFinite(budget.limitMs) ? Infinity : shareMs;
      const shrunk = await shrinkFailure(found, failureOf(failure), {
        catalogue: record.hunt?.traces === false ? withoutTraceCheckers(catalogue) : catalogue,
        store,
        signal,
        leftMs: () => fromMs + ownMs - budget.spentMs(),
        headroom,
        threads,
        onProgress: (progress) => onProgress?.(progress, position),
        limits: { leftMs: budget.leftMs },
        keptOptions: Object.keys(record.search?.systemOptions ?? {}),
        leastNodes: record.search?.nodes,
        tellsStory: !record.hunt || this.causes().indexOf(failure) < MOST.stories,
        unstoredFile: this.folder.file(`smallest-${place}.schedule.json`),
      });
      for (const outdated of ['awaitsShrinking', 'gaveUp', 'unstored'] as const) delete failure[outdated];
      Object.assign(failure, shrunk);
      this.onReplaced(runId);
    } catch (error) {
      record.leftOut.push(`smaller runs with ${nameOf(failure)} (shrinking failed: ${messageOf(error)})`);
    }
    await threads?.close();
    const tookMs = budget.spentMs() - fromMs;
    this.shrinkingMs += tookMs;
    addTime(record, { shrinking: tookMs * (threads ? jobs : 1) });
  }
}
