import { messageOf } from '../../core/kernel/errors.js';
import { acceptedFor, type Bug, type BugsState, type Occurrence, symptomsOf } from '../../results/store/bugs.js';
import type { CampaignRecord } from '../../results/store/campaign-record.js';
import { nameOf, sameFailure } from '../../results/verdict/failure.js';
import { measureOld } from '../changed/builds.js';
import { measurementOf } from '../changed/measurement.js';
import type { QueueEnvironment } from '../ledgers/shrink-queue.js';
import { withoutTraceCheckers } from '../perform-request.js';
import { ShrinkThreads } from '../shrink/shrink-threads.js';
import { addTime } from '../stopwatch.js';
import { BugTries, type Perform } from './bug-tries.js';
import { occurs, sortIntoEntries } from './entries.js';
import { examine } from './examine.js';
import { looksLike } from './occurrences.js';
import { isWeak, withTries } from './rates.js';
import { metBy } from './symptoms.js';

/** The share of the budget for examining the occurrences. */
const SHARE = 0.3;

/** A bug without a small schedule and its rate can never be called fixed. So new bugs may exceed the budget by this. */
const OVERTIME_MS = 90_000;

/** The most occurrences that one campaign examines: those that no entry explains, and others. */
const MOST = { unexplained: 8, others: 3 } as const;

/** Decides which occurrences are shrunk, and for how long. They wait until the search has had its time. */
export class Examinations {
  private readonly tried = new Set<Occurrence>();
  private readonly made = { unexplained: 0, others: 0 };
  private spentMs = 0;

  /** @param onStored called with each run that may no longer be needed */
  constructor(
    private readonly record: CampaignRecord,
    private readonly state: BugsState,
    private readonly bugs: readonly Bug[],
    private readonly environment: QueueEnvironment & { readonly perform: Perform; onStored(runId: string): void },
  ) {}

  /** The time that the search must leave. */
  wantedMs(): number {
    const { limitMs } = this.environment.budget;
    return Number.isFinite(limitMs) && this.next() ? Math.max(0, SHARE * limitMs - this.spentMs) : 0;
  }

  async examineAll(): Promise<void> {
    const { budget, signal, jobs = 1 } = this.environment;
    for (let next = this.next(); next; next = this.next()) {
      const { occurrence, kind } = next;
      this.tried.add(occurrence);
      this.made[kind]++;
      const fromMs = budget.spentMs();
      const shareMs = Math.min(SHARE * budget.limitMs - this.spentMs, budget.limitMs - fromMs);
      const overMs = Math.min(OVERTIME_MS, budget.limitMs + OVERTIME_MS - fromMs);
      const ownMs = kind === 'others' ? shareMs : Math.max(shareMs / 2, overMs);
      if (kind === 'others' && (ownMs <= 0 || signal.aborted)) continue;
      await this.examine(occurrence, kind === 'others', () => fromMs + ownMs - budget.spentMs()).catch(
        (error: unknown) =>
          this.record.leftOut.push(
            `a schedule of ${nameOf(occurrence.failure)} (shrinking failed: ${messageOf(error)})`,
          ),
      );
      this.spentMs += budget.spentMs() - fromMs;
      addTime(this.record, { shrinking: jobs * (budget.spentMs() - fromMs) });
    }
  }

  private next(): { readonly occurrence: Occurrence; readonly kind: keyof typeof MOST } | undefined {
    const { entries, unexplained } = sortIntoEntries(this.bugs, this.state, this.state);
    const waits = (each: Occurrence) => each.runId !== undefined && !this.tried.has(each);
    // What follows a violation is mostly its consequence. It needs an entry only if nothing else fails the campaign.
    const hasFailed = entries.some((entry) => occurs(entry) && !acceptedFor(entry.bug));
    const waiting = unexplained.filter(waits);
    const needed = waiting.find(({ isLater }) => !isLater) ?? (hasFailed ? undefined : waiting[0]);
    if (needed && this.made.unexplained < MOST.unexplained) return { occurrence: needed, kind: 'unexplained' };
    const [doubtful] = [
      ...waiting.map((occurrence) => ({ occurrence, doubt: 1 })),
      ...entries.flatMap(({ bug, assumed }) =>
        assumed.filter(waits).map((occurrence) => ({ occurrence, doubt: doubtAbout(occurrence, bug) })),
      ),
    ].sort((left, right) => right.doubt - left.doubt);
    return doubtful?.doubt && this.made.others < MOST.others
      ? { occurrence: doubtful.occurrence, kind: 'others' }
      : undefined;
  }

  /** @param isOptional whether the occurrence stays as it is if it cannot be shrunk */
  private async examine(occurrence: Occurrence, isOptional: boolean, leftMs: () => number): Promise<void> {
    const { record, state, environment } = this;
    const { store, pool, jobs = 1, onProgress, onStored } = environment;
    const found = occurrence.runId as string;
    const traces = record.hunt?.traces;
    const catalogue = traces === false ? withoutTraceCheckers(environment.catalogue) : environment.catalogue;
    const { options: ofRun } = await store.open(found).readRecord();
    const threads = ShrinkThreads.of(ofRun, jobs, environment.catalogue, traces, pool?.idleThreads?.());
    const position = { number: 0, of: 0, title: `shrinking ${nameOf(occurrence.failure)}` };
    const { signal, perform, headroom } = environment;
    const settings = { catalogue, signal, perform, leftMs, label: 'finding the faults that the bug needs' };
    const { schedule, options, runId } = await examine(occurrence, found, {
      ...settings,
      ...{ store, record, threads, headroom, onStored },
      onProgress: (progress) => onProgress?.(progress, position),
    }).finally(() => threads?.close());
    if (isOptional && schedule.isUnshrunk) return;
    onStored(found);
    Object.assign(occurrence, { runId, examined: { schedule, options } });
    // Entries are made in the order of this list.
    state.occurrences = [...state.occurrences.filter((each) => each !== occurrence), occurrence];
    const { entries } = sortIntoEntries(this.bugs, state, state);
    if (!entries.some(({ bug }) => bug.schedules.some(({ file }) => file === schedule.file))) return;
    const tries = await measureOld(
      options,
      new BugTries(options, schedule.shows, { ...settings, label: 'measuring how often the bug occurs' }),
    );
    // Other timings may break other rules. The user sees these before they accept the bug.
    for (const { outcome, other } of tries)
      if (outcome === 'failed' && other && !schedule.alsoShows.some((each) => sameFailure(each, other)))
        schedule.alsoShows.push({ ...schedule.shows, ...other });
    if (tries.length > 0) schedule.rate = withTries(undefined, measurementOf(tries));
  }
}

/** How much is gained by shrinking an occurrence that looks like this bug: 0 if nothing. */
function doubtAbout(occurrence: Occurrence, bug: Bug): number {
  const alike = symptomsOf(bug).filter((symptom) => looksLike(occurrence, symptom));
  const needs = metBy(alike.flatMap((symptom) => symptom.needs));
  const isOther = (trigger: string) => !metBy([trigger]).some((need) => needs.includes(need));
  const otherFaults = occurrence.near.slice(0, 1).some(isOther) ? 2 : Number(occurrence.near.some(isOther));
  // Only an accepted bug can keep another from failing the campaign.
  if (acceptedFor(bug)) return 3 + otherFaults;
  if (occurrence.isLater) return 0;
  return bug.schedules.every(isWeak) ? 3 : otherFaults;
}
