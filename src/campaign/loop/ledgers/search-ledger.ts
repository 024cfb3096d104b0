import { messageOf } from '../../../core/kernel/errors.js';
import { sumByName } from '../../../core/kernel/sum-by-name.js';
import { type CampaignRecord, type FoundFailure, storedRunsOf } from '../../../results/store/campaign-record.js';
import { deleteResult } from '../../../results/store/clean-results.js';
import { sumOfGrids } from '../../../results/store/fault-grid.js';
import type { RunFolder } from '../../../results/store/results.js';
import { countEpisodes, countScenarios } from '../../../results/store/run-record.js';
import { scheduleText } from '../../../results/store/schedule-file.js';
import { type FailureId, failureOf, firstFailureOf, sameFailure } from '../../../results/verdict/failure.js';
import { gridEntriesOf } from '../../../results/verdict/grid-entries.js';
import { addPlaces } from '../../../results/verdict/known.js';
import { byCause, hasNewTrigger, sumOfOccurrences } from '../../../results/verdict/occurrences.js';
import { readRunCountOf, sumReadRunCounts } from '../../../results/verdict/read-messages.js';
import { countRuns, sumOf, tallyRowOf } from '../../../results/verdict/tally.js';
import { triggerOf } from '../../../results/verdict/triggers.js';
import { mayBeBug, mayRepeat } from '../../../results/verdict/unknowns.js';
import { hasGuests, traitsOf } from '../../../run/catalogue/catalogue.js';
import { DETERMINISM_CHECK } from '../../../run/execution/determinism.js';
import { replayFileCommand } from '../../../run/record/replay-command.js';
import { mergeCoverage } from '../../runs/campaign-coverage.js';
import { isTooCostlyToRepeat } from '../../runs/determinism-sampler.js';
import type { RunRequest } from '../../runs/run-request.js';
import { isInterrupted, type RunSummary } from '../../runs/run-summary.js';
import { type QueueEnvironment, ShrinkQueue } from '../../runs/shrink-queue.js';
import { distinguishingTrigger, isNewVariant } from '../../runs/variants.js';
import { FailureShrinkBacklog } from './failure-backlog.js';
import type { RunLedger } from './ledger.js';

/** A sentence names no more of the failures that followed another. */
const MOST_ALSO_FOUND = 8;

/** Of the simulated runs that may show a bug, so many keep their folders for each reason. */
const MOST_UNKNOWN_KEPT = 10;

const UNENDED = { reason: 'cut-off', summary: 'The run was still in progress when the search ended.' } as const;

interface SearchEnvironment extends QueueEnvironment {
  elapsedMs(): number;
}

/** Counts the runs of a hunt or an exploration, which are too many to list. It keeps one run for each failure. */
export class SearchLedger implements RunLedger {
  private readonly queue: ShrinkQueue | undefined;

  constructor(
    private readonly folder: RunFolder,
    private readonly record: CampaignRecord,
    private readonly environment: SearchEnvironment,
  ) {
    // The page of the search that this one continues links to these.
    const inherited = storedRunsOf(record);
    const backlog = new FailureShrinkBacklog(folder, record, environment, (runId) => {
      if (!inherited.includes(runId)) this.discardUnused(runId);
    });
    if (environment.shrinks) this.queue = new ShrinkQueue(backlog, record, environment);
    this.queue?.reserveTime();
  }

  prepare(request: RunRequest): RunRequest {
    const { catalogue, budget, failFast } = this.environment;
    const { options } = request;
    return {
      ...request,
      keeps: {
        unless: (this.record.failures ?? [])
          .filter(isStored)
          .map((each) => ({ ...failureOf(each), closest: each.closest, variants: each.variants })),
      },
      ...(!failFast && hasGuests(options, catalogue) && isTooCostlyToRepeat(options, budget) && { isOnce: true }),
    };
  }

  count(run: RunSummary, isReplaced = false): void {
    // Leave a real-time run out of the tally if the user interrupted it, because it was stopped at once. An interrupted
    // simulated run first had a grace period, so it is counted as a run that did not end.
    if (!isInterrupted(run) || run.stoppedBy === 'budget') this.addToTally(run, isReplaced);
    else if (traitsOf(run.backend, this.environment.catalogue).virtualTime) this.addToTally({ ...run, doubt: UNENDED });
    const { record } = this;
    if (record.hunt && run.failureOccurrences)
      record.sightings = sumOfOccurrences([...(record.sightings ?? []), ...run.failureOccurrences]);
    this.addFailures(run);
    if (record.hunt && run.yields) this.addVariant(run);
    this.discardUnused(run.runId);
    // Such a search has ended, and need not wait for its other runs.
    if (this.environment.failFast && run.failures.length > 0) void this.settle();
    else this.queue?.reserveTime();
  }

  made(): number {
    return countRuns(this.record.tally);
  }

  async settle(): Promise<void> {
    await this.queue?.shrinkAll();
  }

  private addToTally(run: RunSummary, isReplaced = false): void {
    const { record, folder } = this;
    const { tally, search } = record;
    const { doubt, options, counts } = run;
    const traits = traitsOf(run.backend, this.environment.catalogue);
    // An undecided run that cannot be replayed may show a bug, so its folder is kept for the user to inspect.
    const isOpen = doubt !== undefined && !traits.replayable && !mayRepeat(doubt, traits) && !isInterrupted(run);
    // A second try does not settle an unknown verdict that may be a bug.
    const role = isOpen ? 'required' : isReplaced && mayRepeat(doubt, traits) ? 'replaced' : 'drawn';
    const isKept =
      isOpen ||
      (mayBeBug(doubt) &&
        countRuns(tally, ({ reason, checker }) => reason === doubt?.reason && checker === doubt?.checker) <
          MOST_UNKNOWN_KEPT);
    const row = tallyRowOf({ ...run, runId: isKept ? run.runId : undefined }, role);
    record.tally = sumOf([...tally, row]);
    if (row.first && options.schedule && record.tally.length > tally.length) {
      const name = `unknown-${this.made()}.schedule.json`;
      try {
        folder.write(name, scheduleText({ ...options, schedule: options.schedule }));
        row.first.replay = replayFileCommand(folder.file(name));
      } catch (error) {
        record.leftOut.push(`saving the schedule of an inconclusive run (${messageOf(error)})`);
      }
    }
    if (search === undefined) return;
    if (run.checks.some(({ checker, verdict }) => checker === DETERMINISM_CHECK && verdict === 'valid')) {
      search.twice = (search.twice ?? 0) + 1;
    }
    const messages = sumReadRunCounts([search.messages, readRunCountOf(run)]);
    if (messages) search.messages = messages;
    if (record.hunt && run.reach) record.reach = mergeCoverage([record.reach, run.reach]);
    // Do not count the scripted scenarios of an inconclusive run: it may have skipped some. But one that gave up a wait
    // has finished the episodes before its last.
    const judged = (all: number): number =>
      run.verdict !== 'unknown' ? all : doubt?.reason === 'gave-up' ? Math.max(0, all - 1) : 0;
    const [later, episodes] = [judged(countScenarios(options)) - 1, judged(countEpisodes(options))];
    if (later > 0) search.laterSchedules = (search.laterSchedules ?? 0) + later;
    // Only a server's hunt measures its work in episodes, although any hunt plays its cases as such.
    if (episodes > 0 && (run.yields || !run.cases)) search.episodes = (search.episodes ?? 0) + episodes;
    const kinds = Object.entries(counts.faults).map(([kind, { confirmed }]) => ({ [kind]: confirmed }));
    if (kinds.length > 0) search.faultKinds = sumByName([search.faultKinds, ...kinds]);
    // A run that never began has tested nothing, not even the absence of faults.
    if (run.checks.length > 0 || kinds.length > 0)
      search.grid = sumOfGrids([search.grid, gridEntriesOf({ ...run, runId: run.runId ?? run.exampleId }, row)]);
    search.operations += counts.ok + counts.fail + counts.info;
    if (counts.spared) search.spared = (search.spared ?? 0) + counts.spared;
    search.faults += Object.values(counts.faults).reduce((sum, { injected }) => sum + injected, 0);
  }

  /**
   * A failure that was found before must not hide the next one. What follows a new one is mostly its consequence, and
   * counts only if another fault has triggered it.
   */
  private addFailures(run: RunSummary): void {
    const { failures, later = [], failureOccurrences = [] } = run;
    const hasOwnTrigger = (index: number): boolean => {
      const [seen, earlier] = [
        failureOccurrences[failures.length + index],
        failureOccurrences.slice(0, failures.length + index),
      ];
      return (
        seen !== undefined && hasNewTrigger(seen, earlier) && earlier.some((each) => triggerOf(each) !== undefined)
      );
    };
    const consequences = (from: number) => {
      const end = later.findIndex((_, index) => index >= from && hasOwnTrigger(index));
      return later.slice(from, end < 0 ? undefined : end);
    };
    let isNew = failures.some((seen) => !this.found(seen));
    for (const seen of failures) this.addFailure(seen, { ...run, later: consequences(0) });
    for (const [index, { failure, ...told }] of later.entries()) {
      if (isNew && !hasOwnTrigger(index)) continue;
      isNew = !this.found(failure);
      this.addFailure(failure, { ...run, ...told, later: consequences(index + 1) });
    }
  }

  private addVariant({ failureOccurrences = [], runId }: RunSummary): void {
    if (runId === undefined) return;
    for (const seen of failureOccurrences) {
      const [failure, closest] = [this.found(seen), distinguishingTrigger(seen)];
      if (!failure || !closest) continue;
      if (failure.smallest?.runId === runId) failure.closest = closest;
      else if (seen === failureOccurrences[0] && isNewVariant(seen, failure))
        failure.variants = [...(failure.variants ?? []), { closest, runId }];
    }
  }

  private found(seen: FailureId): FoundFailure | undefined {
    return this.record.failures?.find((each) => sameFailure(each, seen));
  }

  private addFailure(
    seen: FailureId,
    { number, headline, after, later = [], placed = [], reproduced, options, runId, replay, record: found }: RunSummary,
  ): void {
    const { record, environment } = this;
    const first = { firstRun: number ?? this.made(), afterMs: environment.elapsedMs() };
    const failure = this.found(seen) ?? {
      ...seen,
      headline,
      ...(after && { after }),
      ...(later.length > 0 && { alsoFound: later.slice(0, MOST_ALSO_FOUND).map((each) => each.failure) }),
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
    const isLater = found && !sameFailure(seen, firstFailureOf(found));
    failure.smallest = { options, runId, replay, ...(isLater && { isLater }) };
    if (found && environment.shrinks) failure.awaitsShrinking = true;
    environment.onFailure?.(failure, byCause(record).find(({ signs }) => signs.includes(failure))?.failure);
  }

  private discardUnused(runId: string | undefined): void {
    if (runId !== undefined && !storedRunsOf(this.record).includes(runId)) deleteResult(this.environment.store, runId);
  }
}

function isStored(failure: FoundFailure | undefined): boolean {
  return (failure?.smallest ?? failure?.story) !== undefined;
}
