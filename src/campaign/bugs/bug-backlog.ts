import {
  acceptanceReasonOf,
  type Bug,
  type BugSchedule,
  type BugsState,
  type Occurrence,
  symptomsOf,
} from '../../results/store/bugs.js';
import type { CampaignRecord } from '../../results/store/campaign-record.js';
import type { RunRecord } from '../../results/store/run-record.js';
import { sameFailure } from '../../results/verdict/failure.js';
import { measureOldBuild } from '../changed/builds.js';
import { measuredRateOf } from '../changed/measurement.js';
import { needsMetBy } from '../changed/symptoms.js';
import { mayMatchSymptom } from '../runs/occurrences.js';
import type { QueueEnvironment, ShrinkBacklog, ShrinkTask, TaskSettings } from '../runs/shrink-queue.js';
import { readFailingRun } from '../shrink/attempt.js';
import { isSmallerRun } from '../shrink/size.js';
import { BugReplayer, type PerformRun } from './bug-replayer.js';
import { groupByBug, occurredTonight } from './entries.js';
import { shrinkOccurrence } from './examine.js';
import { isWeakSchedule, rateWithTries } from './rates.js';
import { isDueForShrinking, nightAfter, resumedIn } from './unfinished.js';

/** The share of the budget for examining the occurrences. */
const SHARE = 0.3;

/** A bug without a small schedule and its rate can never be called fixed. So new bugs may exceed the budget by this. */
const OVERTIME_MS = 90_000;

/** The most occurrences that one campaign examines: those that no entry explains, and others. */
const MOST = { unexplained: 8, others: 3 } as const;

/** More than for a weak bug's run of tonight, which begins anew. Less than for one that an accepted bug may be hiding. */
const GAIN_OF_RESUMING = 3.5;

/** Which violations a campaign with a folder of bugs shrinks, and for how long. */
export class BugShrinkBacklog implements ShrinkBacklog {
  private readonly tried = new Set<Occurrence>();
  private readonly made = { unexplained: 0, others: 0 };

  /** @param onStored called with each run that may no longer be needed */
  constructor(
    private readonly record: CampaignRecord,
    private readonly state: BugsState,
    private readonly bugs: readonly Bug[],
    private readonly environment: QueueEnvironment & { readonly perform: PerformRun; onStored(runId: string): void },
    private readonly examiner = { shrinkOccurrence, measureOldBuild },
  ) {}

  needsTime(): boolean {
    return this.next() !== undefined;
  }

  totalMs(): number {
    return SHARE * this.environment.budget.limitMs;
  }

  take(): ShrinkTask | undefined {
    const { budget, signal } = this.environment;
    const next = this.next();
    if (!next) return undefined;
    const { occurrence, kind } = next;
    this.tried.add(occurrence);
    this.made[kind]++;
    return {
      failure: occurrence.failure,
      runId: occurrence.runId as string,
      timeMs(shareMs) {
        if (kind === 'others') return shareMs > 0 && !signal.aborted ? shareMs : undefined;
        return Math.max(shareMs / 2, OVERTIME_MS + Math.min(0, budget.limitMs - budget.spentMs()));
      },
      shrink: (found, settings) => this.examine(occurrence, kind === 'others', found, settings),
    };
  }

  private next(): { readonly occurrence: Occurrence; readonly kind: keyof typeof MOST } | undefined {
    const { entries, unexplained } = groupByBug(this.bugs, this.state, this.state);
    const waits = (each: Occurrence) => each.runId !== undefined && !this.tried.has(each);
    // What follows a violation is mostly its consequence. It needs an entry only if nothing else fails the campaign.
    const hasFailed = entries.some((entry) => occurredTonight(entry) && !acceptanceReasonOf(entry.bug));
    const waiting = unexplained.filter(waits);
    const needed = waiting.find(({ isLater }) => !isLater) ?? (hasFailed ? undefined : waiting[0]);
    if (needed && this.made.unexplained < MOST.unexplained) return { occurrence: needed, kind: 'unexplained' };
    const gainOf = (occurrence: Occurrence, bug: Bug): number => {
      const own = this.unfinishedOf(occurrence);
      if (!own) return gainOfShrinking(occurrence, bug, this.isResting(bug));
      // A second timing of that schedule would only begin at the same place again.
      return [...this.tried].some((each) => this.unfinishedOf(each) === own) ? 0 : GAIN_OF_RESUMING;
    };
    const [best] = [
      ...waiting.map((occurrence) => ({ occurrence, gain: 1 })),
      ...entries.flatMap(({ bug, assumed }) =>
        assumed.filter(waits).map((occurrence) => ({ occurrence, gain: gainOf(occurrence, bug) })),
      ),
    ].sort((left, right) => right.gain - left.gain);
    return best?.gain && this.made.others < MOST.others ? { occurrence: best.occurrence, kind: 'others' } : undefined;
  }

  /** The stored schedule that is not shrunk yet, if the occurrence is its own failure in a replay. */
  private unfinishedOf({ tryOf, failure }: Occurrence): BugSchedule | undefined {
    const replayed = this.bugs.flatMap(({ schedules }) => schedules).find(({ file }) => file === tryOf);
    return replayed?.isUnshrunk && sameFailure(replayed.shows, failure) ? replayed : undefined;
  }

  /** Whether no schedule of the bug was shrunk when the night began, and this is not the night to try again. */
  private isResting(bug: Bug): boolean {
    const night = nightAfter(this.state.nights);
    const stored = this.bugs.find(({ name }) => name === bug.name);
    return stored?.schedules.every((each) => each.isUnshrunk && !isDueForShrinking(each, night)) ?? false;
  }

  /** Lengthens the gap before the next try of the schedules that shrinking this occurrence was to improve on. */
  private postpone(occurrence: Occurrence): void {
    const { bugs, state } = this;
    const night = nightAfter(state.nights);
    const own = this.unfinishedOf(occurrence);
    const entry = groupByBug(bugs, state, state).entries.find(({ assumed }) => assumed.includes(occurrence));
    const alike = own ? [own] : (bugs.find(({ name }) => name === entry?.bug.name)?.schedules ?? []);
    for (const schedule of alike.filter((each) => isDueForShrinking(each, night))) {
      const replay = state.replays.find(({ file }) => file === schedule.file);
      if (replay) replay.resumed = resumedIn(night, schedule);
    }
  }

  /** Makes an unfinished schedule take the place of the longer one that it came from. */
  private markAsSuccessor(schedule: BugSchedule, longer: BugSchedule): void {
    schedule.resumed = resumedIn(nightAfter(this.state.nights), longer);
    // Its needs are still a guess, and must not change what the user has accepted.
    if (this.bugs.some((bug) => bug.schedules.includes(longer) && acceptanceReasonOf(bug)))
      Object.assign(schedule, structuredClone({ shows: longer.shows, alsoShows: longer.alsoShows }));
  }

  /** @param isOptional whether the occurrence stays as it is if shrinking it gains nothing */
  private async examine(
    occurrence: Occurrence,
    isOptional: boolean,
    found: RunRecord,
    given: TaskSettings,
  ): Promise<void> {
    const { record, state } = this;
    const { perform, onStored } = this.environment;
    const settings = { ...given, record, perform, onStored, label: 'finding the faults that the bug needs' };
    const { schedule, options, runId } = await this.examiner.shrinkOccurrence(occurrence, found, settings);
    if (schedule.isUnshrunk) {
      // Ctrl-C says nothing about how hard the bug is to shrink.
      if (!given.signal.aborted) this.postpone(occurrence);
      const longer = this.unfinishedOf(occurrence);
      const read = (id: string) => readFailingRun(given.store.open(id), occurrence.failure);
      if (longer && sameFailure(longer.shows, schedule.shows) && isSmallerRun(await read(runId), await read(found.id)))
        this.markAsSuccessor(schedule, longer);
      else if (isOptional) return;
    }
    onStored(found.id);
    Object.assign(occurrence, { runId, examined: { schedule, options } });
    // Entries are made in the order of this list.
    state.occurrences = [...state.occurrences.filter((each) => each !== occurrence), occurrence];
    const { entries } = groupByBug(this.bugs, state, state);
    if (!entries.some(({ bug }) => bug.schedules.some(({ file }) => file === schedule.file))) return;
    const tries = await this.examiner.measureOldBuild(
      options,
      new BugReplayer(options, schedule.shows, { ...settings, label: 'measuring how often the bug occurs' }),
    );
    // Other timings may break other rules. The user sees these before they accept the bug.
    for (const { outcome, other } of tries)
      if (outcome === 'failed' && other && !schedule.alsoShows.some((each) => sameFailure(each, other)))
        schedule.alsoShows.push({ ...schedule.shows, ...other });
    if (tries.length > 0) schedule.rate = rateWithTries(undefined, measuredRateOf(tries));
  }
}

/**
 * How much is gained by shrinking an occurrence that looks like this bug: 0 if nothing.
 *
 * @param isResting whether only the chance that it is another bug counts tonight
 */
function gainOfShrinking(occurrence: Occurrence, bug: Bug, isResting: boolean): number {
  const alike = symptomsOf(bug).filter((symptom) => mayMatchSymptom(occurrence, symptom));
  const needs = needsMetBy(alike.flatMap((symptom) => symptom.needs));
  const isOther = (trigger: string) => !needsMetBy([trigger]).some((need) => needs.includes(need));
  const otherFaults = occurrence.near.slice(0, 1).some(isOther) ? 2 : Number(occurrence.near.some(isOther));
  // Only an accepted bug can keep another from failing the campaign.
  if (acceptanceReasonOf(bug)) return 3 + otherFaults;
  if (occurrence.isLater) return 0;
  return !isResting && bug.schedules.every(isWeakSchedule) ? 3 : otherFaults;
}
