import type { Catalogue } from '../../../catalogue/catalogue.js';
import { messageOf } from '../../../kernel/errors.js';
import { executeRun } from '../../../run/execute-run.js';
import type { Progress } from '../../../run/progress.js';
import { replayCommand } from '../../../run/replay-command.js';
import { scheduleOfStored, shrinkRun } from '../../../shrink/shrink-run.js';
import { withSchedule } from '../../../shrink/simplifications.js';
import { deleteResult } from '../../../store/clean-results.js';
import type { RunOptions, RunRecord } from '../../../store/run-record.js';
import { failureOf, sameFailure } from '../../../verdict/failure.js';
import type { HuntFailure } from './hunt-record.js';
import { type EndedRun, type HuntRuns, MOST_STORIES, type RunsContext } from './hunt-runs.js';
import { type HuntedRun, notPerformed, summaryOf, withoutTraceCheckers } from './hunted-run.js';

/** Time after which no further run for a story begins. `assay shrink` can go on from there. */
const STORY_MS = 3 * 60_000;

/** After so many failures of the harness in a row, such as an image that cannot be built, further runs would fail too. */
const MOST_ERRORS = 3;

/**
 * Performs a hunt's runs in real time, one after the other, because runs side by side would delay each other's nodes. No seed
 * repeats such a run, so each is stored until it turns out to show nothing new.
 */
export class RealRuns implements HuntRuns {
  readonly ahead = 1;
  /** Small, because a few dozen runs explore more by differing. */
  readonly varied = 0.2;
  readonly lateMs = undefined;
  private readonly catalogue: Catalogue;
  private isStopped = false;
  /** Ends when the runs for the latest story have. */
  private telling: Promise<unknown> = Promise.resolve();
  private errorsInARow = 0;

  constructor(
    private readonly context: RunsContext,
    private readonly onProgress: (progress: Progress) => void,
  ) {
    this.catalogue = context.traces ? context.catalogue : withoutTraceCheckers(context.catalogue);
  }

  async perform(options: RunOptions): Promise<HuntedRun | undefined> {
    const { catalogue, onProgress } = this;
    const { store, signal } = this.context;
    await this.telling;
    if (this.isStopped || this.errorsInARow >= MOST_ERRORS) return undefined;
    const record = await executeRun(options, { catalogue, store, signal, onProgress }).catch(messageOf);
    const run = typeof record === 'string' ? notPerformed(record) : storedSummaryOf(record);
    if (signal.aborted && run.violation === undefined) {
      this.discard(run);
      return undefined;
    }
    this.errorsInARow = typeof record === 'string' || record.error ? this.errorsInARow + 1 : 0;
    return run;
  }

  stop(): void {
    this.isStopped = true;
  }

  discard({ runId }: HuntedRun): void {
    if (runId !== undefined) deleteResult(this.context.store, runId);
  }

  keep(failure: HuntFailure, { options, runId }: EndedRun, rank: number): Promise<void> {
    failure.smallest = { options, runId, replay: replayCommand(options) };
    if (runId === undefined || !this.context.tellsStories || rank >= MOST_STORIES) return Promise.resolve();
    const told = this.tell(failure, runId);
    this.telling = told.catch(() => {});
    return told;
  }

  private async tell(failure: HuntFailure, runId: string): Promise<void> {
    const { catalogue, onProgress } = this;
    const { store, signal, quarry } = this.context;
    const untilMs = performance.now() + STORY_MS;
    const trials: string[] = [];
    const found = withSchedule(await scheduleOfStored(store.open(runId)), { shows: failureOf(failure) });
    const told = await shrinkRun(found, {
      ...{ catalogue, store, signal, onProgress, leastNodes: quarry.nodes },
      hasTime: () => !this.isStopped && performance.now() < untilMs,
      onStored(record) {
        // A run that shows another violation stays, because it cannot be repeated.
        const { violation } = summaryOf(record);
        if (violation === undefined || sameFailure(failure, violation)) trials.push(record.id);
      },
    });
    if (told?.story) failure.story = { runId: told.id, replay: told.replay, events: told.story };
    for (const id of trials) if (id !== failure.story?.runId) deleteResult(store, id);
  }
}

/** A run with a doubt counts as one that could not be judged. So its folder stays, because no seed repeats it. */
function storedSummaryOf(record: RunRecord): HuntedRun {
  const run = summaryOf(record);
  return { ...(run.doubt && { error: run.doubt.summary }), ...run, runId: record.id };
}
