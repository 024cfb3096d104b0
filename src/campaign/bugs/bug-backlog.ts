import { acceptanceReasonOf, type Bug, type BugsState, type Occurrence, symptomsOf } from '../../results/store/bugs.js';
import type { CampaignRecord } from '../../results/store/campaign-record.js';
import type { RunRecord } from '../../results/store/run-record.js';
import { sameFailure } from '../../results/verdict/failure.js';
import { measureOldBuild } from '../changed/builds.js';
import { measuredRateOf } from '../changed/measurement.js';
import { needsMetBy } from '../changed/symptoms.js';
import { mayMatchSymptom } from '../runs/occurrences.js';
import type { QueueEnvironment, ShrinkBacklog, ShrinkTask, TaskSettings } from '../runs/shrink-queue.js';
import { BugReplayer, type PerformRun } from './bug-replayer.js';
import { groupByBug, occurredTonight } from './entries.js';
import { shrinkOccurrence } from './examine.js';
import { isWeakSchedule, rateWithTries } from './rates.js';

/** The share of the budget for examining the occurrences. */
const SHARE = 0.3;

/** A bug without a small schedule and its rate can never be called fixed. So new bugs may exceed the budget by this. */
const OVERTIME_MS = 90_000;

/** The most occurrences that one campaign examines: those that no entry explains, and others. */
const MOST = { unexplained: 8, others: 3 } as const;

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
    const [best] = [
      ...waiting.map((occurrence) => ({ occurrence, gain: 1 })),
      ...entries.flatMap(({ bug, assumed }) =>
        assumed.filter(waits).map((occurrence) => ({ occurrence, gain: gainOfShrinking(occurrence, bug) })),
      ),
    ].sort((left, right) => right.gain - left.gain);
    return best?.gain && this.made.others < MOST.others ? { occurrence: best.occurrence, kind: 'others' } : undefined;
  }

  /** @param isOptional whether the occurrence stays as it is if it cannot be shrunk */
  private async examine(
    occurrence: Occurrence,
    isOptional: boolean,
    found: RunRecord,
    given: TaskSettings,
  ): Promise<void> {
    const { record, state } = this;
    const { perform, onStored } = this.environment;
    const settings = { ...given, record, perform, onStored, label: 'finding the faults that the bug needs' };
    const { schedule, options, runId } = await shrinkOccurrence(occurrence, found, settings);
    if (isOptional && schedule.isUnshrunk) return;
    onStored(found.id);
    Object.assign(occurrence, { runId, examined: { schedule, options } });
    // Entries are made in the order of this list.
    state.occurrences = [...state.occurrences.filter((each) => each !== occurrence), occurrence];
    const { entries } = groupByBug(this.bugs, state, state);
    if (!entries.some(({ bug }) => bug.schedules.some(({ file }) => file === schedule.file))) return;
    const tries = await measureOldBuild(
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

/** How much is gained by shrinking an occurrence that looks like this bug: 0 if nothing. */
function gainOfShrinking(occurrence: Occurrence, bug: Bug): number {
  const alike = symptomsOf(bug).filter((symptom) => mayMatchSymptom(occurrence, symptom));
  const needs = needsMetBy(alike.flatMap((symptom) => symptom.needs));
  const isOther = (trigger: string) => !needsMetBy([trigger]).some((need) => needs.includes(need));
  const otherFaults = occurrence.near.slice(0, 1).some(isOther) ? 2 : Number(occurrence.near.some(isOther));
  // Only an accepted bug can keep another from failing the campaign.
  if (acceptanceReasonOf(bug)) return 3 + otherFaults;
  if (occurrence.isLater) return 0;
  return bug.schedules.every(isWeakSchedule) ? 3 : otherFaults;
}
