import { messageOf } from '../../core/kernel/errors.js';
import { type CampaignRecord, type FoundFailure, storedRunsOf } from '../../results/store/campaign-record.js';
import { deleteResult } from '../../results/store/clean-results.js';
import type { RunFolder } from '../../results/store/results.js';
import { type RunRecord, sequencesIn } from '../../results/store/run-record.js';
import { scheduleText } from '../../results/store/schedule-file.js';
import { mayRepeat } from '../../results/verdict/doubt.js';
import { type Failure, failureOf, nameOf, sameFailure } from '../../results/verdict/failure.js';
import { addPlaces } from '../../results/verdict/known.js';
import { readingOf, sumOfReadings } from '../../results/verdict/read-messages.js';
import { countOf, runsIn, sumOf } from '../../results/verdict/tally.js';
import { hasGuests, traitsOf } from '../../run/catalogue/catalogue.js';
import { DETERMINISM } from '../../run/judge/determinism.js';
import type { Headroom } from '../../run/machine/headroom.js';
import { replayFileCommand } from '../../run/record/replay-command.js';
import type { CampaignEnvironment } from '../environment.js';
import { withoutTraceCheckers } from '../perform-request.js';
import type { RunRequest } from '../run-request.js';
import { isInterrupted, type RunSummary, suspicionsOf } from '../run-summary.js';
import { shrinkFailure } from '../shrink/shrink-failure.js';
import { ShrinkThreads } from '../shrink/shrink-threads.js';
import { addTime } from '../stopwatch.js';
import type { TimeBudget } from '../time-budget.js';
import type { Ledger } from './ledger.js';

/**
 * How many of a hunt's failures are shrunk, and how many get a story. Later failures are mostly consequences of the
 * first ones.
 */
const MOST = { shrunk: 8, stories: 3 } as const;

/** The share of the budget for shrinking all failures, unless the search ends at its first. `assay shrink` can go on. */
const SHRINKING_SHARE = 1 / 3;

const UNENDED = { reason: 'cut-off', summary: 'The run was still in progress when the search ended.' } as const;

interface SearchEnvironment extends CampaignEnvironment {
  readonly headroom: Headroom;
  elapsedMs(): number;
  readonly budget: TimeBudget;
}

/** Counts the runs of a hunt or an exploration, which are too many to list. It keeps and shrinks one run for each failure. */
export class SearchLedger implements Ledger {
  /** Failures are shrunk one after another, so that the first has its story soon. */
  private shrinking = Promise.resolve();
  private shrinkingMs = 0;

  constructor(
    private readonly folder: RunFolder,
    private readonly record: CampaignRecord,
    private readonly environment: SearchEnvironment,
  ) {}

  prepare(request: RunRequest): RunRequest {
    return { ...request, keeps: { unless: (this.record.failures ?? []).filter(isStored).map(failureOf) } };
  }

  count(run: RunSummary): void {
    // Leave a real-time run out of the tally if the user interrupted it, because it was stopped at once. An interrupted
    // simulated run first had a grace period, so it is counted as a run that did not end.
    if (!isInterrupted(run) || run.stoppedBy === 'budget') this.addToTally(run);
    else if (traitsOf(run.backend, this.environment.catalogue).virtualTime) this.addToTally({ ...run, doubt: UNENDED });
    let isNew = run.failures.some((seen) => !this.found(seen));
    for (const seen of run.failures) this.addFailure(seen, run);
    // A failure that was found before must not hide the next one. What follows a new one is mostly its consequence.
    const { later = [] } = run;
    for (const [place, { failure, ...told }] of later.entries()) {
      if (isNew) break;
      isNew = !this.found(failure);
      this.addFailure(failure, { ...run, ...told, later: later.slice(place + 1) });
    }
    if (run.verdict !== 'invalid') this.addWarnings(run);
    this.discardUnused(run.runId);
  }

  made(): number {
    return runsIn(this.record.tally ?? []);
  }

  settled(): Promise<unknown> {
    return this.shrinking;
  }

  private addToTally(run: RunSummary): void {
    const { record, folder } = this;
    const { tally = [], search } = record;
    const { doubt, options, counts } = run;
    const traits = traitsOf(run.backend, this.environment.catalogue);
    // An undecided run that cannot be replayed may show a bug, so its folder is kept for the user to inspect.
    const isOpen = doubt !== undefined && !traits.replayable && !mayRepeat(doubt, traits) && !isInterrupted(run);
    const row = countOf({ ...run, runId: isOpen ? run.runId : undefined }, isOpen ? 'required' : 'drawn');
    record.tally = sumOf([...tally, row]);
    if (row.first && options.schedule && record.tally.length > tally.length) {
      const name = `unknown-${this.made()}.schedule.json`;
      try {
        folder.write(name, scheduleText({ ...options, schedule: options.schedule }));
        row.first.replay = replayFileCommand(folder.file(name));
      } catch (error) {
        record.leftOut.push(`the schedule of an unknown run (${messageOf(error)})`);
      }
    }
    if (search === undefined) return;
    if (run.checks.some(({ checker, verdict }) => checker === DETERMINISM && verdict === 'valid')) {
      search.twice = (search.twice ?? 0) + 1;
    }
    const messages = sumOfReadings([search.messages, readingOf(run)]);
    if (messages) search.messages = messages;
    // Do not count the sequences of an inconclusive run: it may have skipped some.
    const later = run.verdict === 'unknown' ? 0 : sequencesIn(options) - 1;
    if (later > 0) search.laterSchedules = (search.laterSchedules ?? 0) + later;
    search.operations += counts.ok + counts.fail + counts.info;
    search.faults += Object.values(counts.faults).reduce((sum, { injected }) => sum + injected, 0);
  }

  /**
   * Records a run's warnings. A real-time run cannot be replayed, so the first one with each warning keeps its folder.
   * A run of guests can be replayed instead.
   */
  private addWarnings(run: RunSummary): void {
    const { search } = this.record;
    const { title, replay, runId, backend } = run;
    const { catalogue } = this.environment;
    const isKept = runId !== undefined && !traitsOf(backend, catalogue).replayable;
    if (search === undefined || !(isKept || hasGuests(run.options, catalogue))) return;
    for (const { checker, summary } of suspicionsOf(run)) {
      const known = search.warnings?.find((each) => each.checker === checker);
      if (known) known.runs++;
      else search.warnings = [...(search.warnings ?? []), { checker, runs: 1, title, summary, replay, runId }];
    }
  }

  private found(seen: Failure): FoundFailure | undefined {
    return this.record.failures?.find((each) => sameFailure(each, seen));
  }

  private addFailure(
    seen: Failure,
    { number, headline, after, later = [], placed = [], reproduced, options, runId, replay, record: found }: RunSummary,
  ): void {
    const { record, environment } = this;
    const first = { firstRun: number ?? this.made(), afterMs: environment.elapsedMs() };
    const failure = this.found(seen) ?? {
      ...seen,
      headline,
      ...(after && { after }),
      ...(later.length > 0 && { alsoFound: later.map((each) => each.failure) }),
      runs: 0,
      ...first,
      ...(reproduced !== undefined && { reproduced }),
    };
    if (failure.after !== after) delete failure.after;
    addPlaces(
      failure,
      placed.flatMap((each) => (sameFailure(seen, each) && each.place) || []),
    );
    if (failure.runs++ === 0) record.failures = [...(record.failures ?? []), failure];
    // Test `isStored`, not the number of runs: an earlier search may have recorded this failure and been killed before
    // it stored the run.
    if (isStored(failure)) return;
    failure.smallest = { options, runId, replay };
    environment.onFailure?.(failure);
    if (found && environment.shrinks) this.shrinking = this.shrinking.then(() => this.shrink(failure, found));
  }

  private async shrink(failure: FoundFailure, found: RunRecord): Promise<void> {
    const { record } = this;
    const { catalogue, store, signal, budget, headroom, onProgress, failFast, jobs = 1 } = this.environment;
    // Only hunts limit how many failures are shrunk. An exploration also looks for the consequences of a failure, so it
    // shrinks all of them.
    const rank = record.hunt ? (record.failures?.indexOf(failure) ?? 0) : 0;
    // After Ctrl-C, even reading the events of each waiting failure would take too long.
    if (rank >= MOST.shrunk || (signal.aborted && this.shrinkingMs > 0)) return;
    const fromMs = budget.spentMs();
    const shareMs = failFast ? Number.POSITIVE_INFINITY : SHRINKING_SHARE * budget.limitMs - this.shrinkingMs;
    // Leave time to perform the smallest run once more, which stores it.
    const hasTime = () => budget.hasTime(budget.slackMs) && budget.spentMs() - fromMs + budget.slackMs < shareMs;
    // Only a search that has ended leaves the other cores free.
    const threads = ShrinkThreads.of(found.options, failFast ? jobs : 1, catalogue, record.hunt?.traces);
    const position = { number: failure.firstRun, of: 0, title: `shrinking ${nameOf(failure)}` };
    try {
      const shrunk = await shrinkFailure(found, failureOf(failure), {
        catalogue: record.hunt?.traces === false ? withoutTraceCheckers(catalogue) : catalogue,
        store,
        signal,
        hasTime,
        headroom,
        threads,
        onProgress: (progress) => onProgress?.(progress, position),
        limits: { leftMs: budget.leftMs },
        keptOptions: Object.keys(record.search?.systemOptions ?? {}),
        leastNodes: record.search?.nodes,
        tellsStory: rank < MOST.stories,
        unstoredFile: this.folder.file(`smallest-${record.failures?.indexOf(failure)}.schedule.json`),
      });
      Object.assign(failure, shrunk);
      this.discardUnused(found.id);
    } catch (error) {
      record.leftOut.push(`smaller runs with ${nameOf(failure)} (shrinking failed: ${messageOf(error)})`);
    }
    await threads?.close();
    this.shrinkingMs += budget.spentMs() - fromMs;
    addTime(record, { shrinking: budget.spentMs() - fromMs });
  }

  private discardUnused(runId: string | undefined): void {
    if (runId !== undefined && !storedRunsOf(this.record).includes(runId)) deleteResult(this.environment.store, runId);
  }
}

function isStored(failure: FoundFailure | undefined): boolean {
  return (failure?.smallest ?? failure?.story) !== undefined;
}
