import { clamp } from '../../../core/kernel/bounds.js';
import type { CampaignRecord, FoundFailure } from '../../../results/store/campaign-record.js';
import type { RunFolder } from '../../../results/store/results.js';
import type { RunRecord } from '../../../results/store/run-record.js';
import { NEW_RUN_CATEGORIES, shareOf } from '../../../results/store/time-spent.js';
import { failureOf } from '../../../results/verdict/failure.js';
import { byCause } from '../../../results/verdict/occurrences.js';
import type { QueueEnvironment, ShrinkBacklog, ShrinkTask, TaskSettings } from '../../runs/shrink-queue.js';
import { shrinkFailure } from '../../shrink/shrink-failure.js';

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

/** Which failures a search without a folder of bugs shrinks, and for how long. */
export class FailureShrinkBacklog implements ShrinkBacklog {
  private readonly taken = new Set<FoundFailure>();

  /** @param onReplaced called with a run for which a smaller one may have been stored */
  constructor(
    private readonly folder: RunFolder,
    private readonly record: CampaignRecord,
    private readonly environment: QueueEnvironment,
    private readonly onReplaced: (runId: string) => void,
  ) {}

  needsTime(): boolean {
    return !this.environment.failFast && this.waiting().length > 0;
  }

  take(): ShrinkTask | undefined {
    const { signal, budget, failFast } = this.environment;
    const [failure, next] = this.waiting();
    // After Ctrl-C, even reading the events of each waiting failure would take too long.
    if (!failure || (signal.aborted && this.taken.size > 0)) return undefined;
    this.taken.add(failure);
    const runId = failure.smallest?.runId;
    if (runId === undefined) return this.take();
    return {
      failure,
      runId,
      timeMs(shareMs, { options, virtualTime, wallMs }) {
        // Without a budget, each failure of a simulated server has a time of its own.
        if (options.lean && virtualTime && !Number.isFinite(budget.limitMs)) return Number.POSITIVE_INFINITY;
        return !next || failFast ? shareMs : Math.min(shareMs, Math.max(shareMs / 2, LEAST_RUNS * wallMs));
      },
      shrink: (found, settings) => this.shrink(failure, found, settings),
    };
  }

  totalMs(spentMs: number): number {
    const { budget, failFast } = this.environment;
    const { limitMs } = budget;
    if (failFast) return Number.POSITIVE_INFINITY;
    const searchedMs = budget.spentMs() - spentMs;
    if (!Number.isFinite(limitMs)) return Math.max(LEAST_MS, (searchedMs * SHARES.to) / (1 - SHARES.to));
    const { shrinking: _, ...searching } = this.record.search?.spentMs ?? {};
    const lostMs = searchedMs * (1 - (shareOf(NEW_RUN_CATEGORIES, searching) ?? 1));
    return limitMs * clamp(SHARES, 1 - NEW_RUNS_SHARE - lostMs / limitMs);
  }

  private waiting(): FoundFailure[] {
    const { hunt } = this.record;
    const failures = this.causes();
    // An exploration also looks for the consequences of a failure, so it shrinks all of them.
    return (hunt ? failures.slice(0, MOST.shrunk) : failures).filter(
      (each) => each.awaitsShrinking && !this.taken.has(each) && each.firstRun > (hunt?.changedAfter ?? -1),
    );
  }

  private causes(): FoundFailure[] {
    return byCause(this.record).map(({ failure }) => failure);
  }

  private async shrink(failure: FoundFailure, found: RunRecord, settings: TaskSettings): Promise<void> {
    const { hunt, failures = [] } = this.record;
    const shrunk = await shrinkFailure(found, failureOf(failure), {
      ...settings,
      limits: { leftMs: this.environment.budget.leftMs },
      tellsStory: !hunt || this.causes().indexOf(failure) < MOST.stories,
      unstoredFile: this.folder.file(`smallest-${failures.indexOf(failure)}.schedule.json`),
    });
    for (const outdated of ['awaitsShrinking', 'gaveUp', 'unstored'] as const) delete failure[outdated];
    Object.assign(failure, shrunk);
    this.onReplaced(found.id);
  }
}
