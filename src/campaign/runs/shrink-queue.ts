import { messageOf } from '../../core/kernel/errors.js';
import { type CampaignRecord, linkedIdOf } from '../../results/store/campaign-record.js';
import type { RunRecord } from '../../results/store/run-record.js';
import { type FailureId, nameOf } from '../../results/verdict/failure.js';
import type { AdmissionControl } from '../../run/context/machine/admission-control.js';
import { givenOptionsOf } from '../changed/given-options.js';
import type { ShrinkSettings } from '../shrink/shrink-failure.js';
import type { CampaignEnvironment } from './environment.js';
import { withoutTraceCheckers } from './perform-request.js';
import { ShrinkThreads } from './pool/shrink-threads.js';
import { addTime } from './stopwatch.js';
import type { TimeBudget } from './time-budget.js';

export interface QueueEnvironment extends CampaignEnvironment {
  readonly headroom: AdmissionControl;
  readonly budget: TimeBudget;
}

/** What the queue provides for each failure. */
export type TaskSettings = Omit<ShrinkSettings, 'tellsStory' | 'leftMs'> & { readonly leftMs: () => number };

/** A failure that waits to be shrunk. */
export interface ShrinkTask {
  readonly failure: FailureId;
  /** The stored run that shows it. */
  readonly runId: string;
  /**
   * The time that it gets. Undefined if it is left as it is.
   *
   * @param shareMs what is left for all failures
   */
  timeMs(shareMs: number, found: RunRecord): number | undefined;
  shrink(found: RunRecord, settings: TaskSettings): Promise<void>;
}

/** The failures that a campaign wants shrunk. Each result may change which comes next. */
export interface ShrinkBacklog {
  /** Whether the search must leave time for a failure. */
  needsTime(): boolean;
  /** Removes the most urgent failure. */
  take(): ShrinkTask | undefined;
  /** The time for all failures, of which `spentMs` is gone. */
  totalMs(spentMs: number): number;
}

/** Shrinks the failures of a campaign one after another. They wait until the search has had its time. */
export class ShrinkQueue {
  private shrinking = Promise.resolve();
  private spentMs = 0;

  constructor(
    private readonly backlog: ShrinkBacklog,
    private readonly record: CampaignRecord,
    private readonly environment: QueueEnvironment,
  ) {}

  /** Keeps a part of the budget from the search. Call it when the backlog has changed. */
  reserveTime(): void {
    const { budget } = this.environment;
    budget.reservedMs = Number.isFinite(budget.limitMs) && this.backlog.needsTime() ? Math.max(0, this.leftMs()) : 0;
  }

  /** Empties the backlog, and gives the rest of the budget back to the search. */
  shrinkAll(): Promise<void> {
    this.environment.budget.reservedMs = 0;
    this.shrinking = this.shrinking.then(async () => {
      for (let task = this.backlog.take(); task; task = this.backlog.take()) await this.shrink(task);
    });
    return this.shrinking;
  }

  private leftMs(): number {
    return this.backlog.totalMs(this.spentMs) - this.spentMs;
  }

  private async shrink(task: ShrinkTask): Promise<void> {
    const { record } = this;
    const { catalogue, store, signal, budget, headroom, pool, onProgress, jobs = 1 } = this.environment;
    const [fromMs, traces, name] = [budget.spentMs(), record.hunt?.traces, nameOf(task.failure)];
    let threads: ShrinkThreads | undefined;
    try {
      const found = await store.open(task.runId).readRecord();
      const timeMs = task.timeMs(Math.min(this.leftMs(), budget.limitMs - fromMs), found);
      if (timeMs === undefined) return;
      threads = ShrinkThreads.of(found.options, jobs, catalogue, traces, pool?.idleThreads?.());
      await task.shrink(found, {
        ...{ store, signal, headroom, threads },
        origin: { campaign: linkedIdOf(record), isShrunk: true },
        catalogue: traces === false ? withoutTraceCheckers(catalogue) : catalogue,
        leftMs: () => fromMs + timeMs - budget.spentMs(),
        onProgress: (progress) => onProgress?.(progress, { number: 0, of: 0, title: `shrinking ${name}` }),
        keptOptions: Object.keys(givenOptionsOf(record)),
        leastNodes: (record.search ?? record.plan?.options)?.nodes,
      });
    } catch (error) {
      record.leftOut.push(`smaller runs with ${name} (shrinking failed: ${messageOf(error)})`);
    }
    await threads?.close();
    const tookMs = budget.spentMs() - fromMs;
    this.spentMs += tookMs;
    addTime(record, { shrinking: tookMs * (threads ? jobs : 1) });
  }
}
