import { AssayError } from '../../../core/kernel/errors.js';
import { sumOfProperties } from '../../../results/properties/count.js';
import { runOfBug } from '../../../results/store/bug-folder.js';
import {
  BUG_REPLAY_PROFILE,
  type Bug,
  type BugSchedule,
  type BugsState,
  isFixConfirmed,
  type Occurrence,
  symptomsOf,
} from '../../../results/store/bugs.js';
import { type CampaignRecord, storedRunsOf } from '../../../results/store/campaign-record.js';
import { deleteResult } from '../../../results/store/clean-results.js';
import { failureOf, sameFailure } from '../../../results/verdict/failure.js';
import { listedFailures } from '../../../results/verdict/known.js';
import { matches } from '../../../results/verdict/matching.js';
import { mayBeBug } from '../../../results/verdict/unknowns.js';
import { setupOfSchedule } from '../../../run/record/setup.js';
import { bugsAfterNight } from '../../bugs/after-night.js';
import { BugShrinkBacklog } from '../../bugs/bug-backlog.js';
import { replaceableEntries, withoutEarlyEntries, withUnshrunk, writeEarlyEntries } from '../../bugs/early-entries.js';
import { asUnshrunk } from '../../bugs/examine.js';
import { currentCommit } from '../../bugs/git.js';
import { ScheduleReplay } from '../../bugs/replay-schedule.js';
import { isDueForShrinking, nightAfter } from '../../bugs/unfinished.js';
import { givenOptionsOf, scheduleWithOptions } from '../../changed/given-options.js';
import type { BugsToPlay } from '../../runs/environment.js';
import type { Pool } from '../../runs/pool/run-pool.js';
import type { RunRequest } from '../../runs/run-request.js';
import type { RunSummary } from '../../runs/run-summary.js';
import { type QueueEnvironment, ShrinkQueue } from '../../runs/shrink-queue.js';
import { addTime } from '../../runs/stopwatch.js';
import type { UnshrunkRun } from '../../runs/unshrunk-run.js';
import { countKnownFailures } from './known-ledger.js';
import type { RunLedger } from './ledger.js';

/** The most of the budget that the replays take. */
const REPLAY_SHARE = 0.3;

/** Their time without a budget. */
const MOST_REPLAY_MS = 20 * 60_000;

/** A try that goes on for this long after its time is abandoned. Its nodes may be in an endless loop. */
const MOST_LATE_SECONDS = 5;

/** After so many runs have been stored as samples, only a violation of a new name gets another. */
const MOST_SAMPLES = 16;

/** So many whole schedules wait in the record at most. Further ones wait in memory, and in the folder. */
const MOST_UNSHRUNK = 8;

/** Adds `--bugs` to another ledger: it replays the folder's bugs, and keeps one run for each violation and its faults. */
export class BugFolderLedger implements RunLedger {
  private readonly state: BugsState;
  private readonly folder: BugsToPlay;
  private readonly queue: ShrinkQueue | undefined;
  /** Runs that are deleted at the end, unless the record names them then. */
  private readonly stored = new Set<string>();
  /** The occurrences that no entry explained when they were found, each with its whole run as a schedule. */
  private readonly unshrunk: Occurrence[];

  constructor(
    private readonly inner: RunLedger,
    private readonly record: CampaignRecord,
    given: BugsToPlay,
    private readonly environment: QueueEnvironment & { readonly pool: Pool },
  ) {
    const earlier = record.bugs;
    const wasEntered = earlier?.nights.some(({ at }) => at === earlier.at);
    const entered = earlier?.entered && !wasEntered ? replaceableEntries(given, earlier) : undefined;
    const folder = withoutEarlyEntries(given, { entered });
    this.folder = folder;
    this.state = {
      folder: folder.path,
      at: new Date().toISOString(),
      commit: currentCommit(),
      replays: wasEntered ? [] : (earlier?.replays.filter(({ conclusion }) => conclusion === 'occurs') ?? []),
      occurrences: wasEntered ? [] : (earlier?.occurrences ?? []),
      ...(!wasEntered && { unshrunk: earlier?.unshrunk, entered }),
      news: [],
      unexplained: [],
      missing: folder.missing ? [...folder.missing] : earlier?.missing,
      formerNames: environment.catalogue.systems.get(record.system)?.formerNames,
      nights: folder.history?.nights ?? [],
      ...((wasEntered ? earlier?.verdict === 'invalid' : earlier?.wasInvalid) && { wasInvalid: true }),
      verdict: 'unknown',
    };
    this.unshrunk = [...(this.state.unshrunk ?? [])];
    record.bugs = this.state;
    const examining = { ...environment, perform: this.perform, onStored: (runId: string) => this.stored.add(runId) };
    if (record.profile !== BUG_REPLAY_PROFILE)
      this.queue = new ShrinkQueue(
        new BugShrinkBacklog(record, this.state, folder.bugs, examining),
        record,
        environment,
      );
    this.update();
  }

  /** Plays each schedule once, and then shares the time that is left among their other timings. */
  async begin(saveRecord: () => boolean): Promise<boolean> {
    const { budget, onPlan } = this.environment;
    const fromMs = budget.spentMs();
    const endMs = fromMs + (Number.isFinite(budget.limitMs) ? REPLAY_SHARE * budget.limitMs : MOST_REPLAY_MS);
    let untilMs = endMs;
    const bugs = this.bugsToReplay();
    if (bugs.length > 0)
      onPlan?.(`Replaying ${bugs.length === 1 ? bugs[0]?.name : `${bugs.length} bugs`} of ${this.folder.path}.`);
    const replays = bugs.flatMap((bug) =>
      bug.schedules
        .filter(({ file }) => !this.state.replays.some((made) => made.file === file))
        .map((schedule) => this.replayOf(bug, schedule, () => untilMs - budget.spentMs())),
    );
    this.state.replays.push(...replays.map(({ replay }) => replay.result));
    const isAnswered = () =>
      this.folder.bisects && this.state.replays.some(({ conclusion }) => conclusion === 'occurs');
    for (const { replay } of replays) if (!isAnswered()) await replay.asStored();
    for (const [index, { replay, conclude }] of replays.entries()) {
      // Most need only a few tries, so one may take more than an equal share.
      untilMs = budget.spentMs() + (endMs - budget.spentMs()) * (index < replays.length - 1 ? 2 / 3 : 1);
      if (!isAnswered()) await replay.withOtherTimings();
      conclude(saveRecord);
    }
    addTime(this.record, { repeats: budget.spentMs() - fromMs });
    this.update();
    return this.state.news.some(({ verdict }) => verdict === 'invalid');
  }

  prepare(request: RunRequest): RunRequest {
    return { ...this.inner.prepare(request), samples: this.samples() };
  }

  keep(found: readonly UnshrunkRun[], saveRecord: () => boolean): void {
    const { state, folder, unshrunk, record } = this;
    const before = unshrunk.length;
    for (const each of this.queue ? found : []) {
      if (unshrunk.some(({ key }) => key === each.occurrence.key)) continue;
      const { schedule, options } = asUnshrunk(each, record);
      const kept = { ...each.occurrence, examined: { schedule, options } };
      const needed = withUnshrunk(folder.bugs, { ...state, unshrunk: [...unshrunk, kept] });
      if (needed.some(({ examined }) => examined?.schedule === schedule)) unshrunk.push(kept);
    }
    if (unshrunk.length === before) return;
    // A shard has only its record to bring them to `merge`.
    state.unshrunk = unshrunk.slice(0, record.shard ? undefined : MOST_UNSHRUNK);
    // Only `merge` writes the folder for shards, unless a shard's results disk is full.
    if (!record.shard || !saveRecord()) this.enterEarly();
  }

  count(run: RunSummary, isReplaced?: boolean): void {
    // This comes first, because the inner ledger deletes a run that the record does not name.
    this.add(run.occurrences ?? [], run.runId);
    this.inner.count(run, isReplaced);
    if (run.occurrences?.length) this.update();
  }

  made(): number {
    return this.inner.made();
  }

  async settle(): Promise<void> {
    const { store } = this.environment;
    await this.queue?.shrinkAll();
    // Shrinking needs a stored run, and may fail. What follows a violation is mostly its consequence, so if that has a
    // stored run, the backlog has decided whether it gets an entry.
    const isDecided = ({ isLater, failure }: Occurrence) =>
      isLater && this.state.occurrences.some((each) => each.runId && sameFailure(each.failure, failure));
    const unshrunk = this.unshrunk.splice(0).filter((each) => !isDecided(each));
    this.state.occurrences = withUnshrunk(this.folder.bugs, { ...this.state, unshrunk });
    this.state.unshrunk = undefined;
    if (!this.record.shard) this.enterEarly();
    // Campaigns enter their nights in the order in which they end.
    this.state.at = new Date().toISOString();
    this.update();
    const needed = storedRunsOf(this.record);
    for (const runId of store.names())
      if (this.stored.has(runId) && !needed.includes(runId)) deleteResult(store, runId);
    this.stored.clear();
  }

  /** The hunt of a change only reads the folder. */
  private enterEarly(): void {
    if (!this.queue || this.record.search?.change) return;
    try {
      writeEarlyEntries(this.folder, this.state, this.unshrunk);
    } catch (error) {
      // The end of the night writes the folder again, and reports what prevents that.
      if (!(error instanceof AssayError)) throw error;
    }
  }

  private update(): void {
    this.state.listed = listedFailures(this.record)
      .filter(({ runs }) => runs > 0)
      .map(failureOf);
    const { news, unexplained } = bugsAfterNight(this.folder, this.state);
    Object.assign(this.state, { news, unexplained });
    this.queue?.reserveTime();
  }

  /** Each shard must know which bugs are open. The fixed ones are shared out, and another comes first each night. */
  private bugsToReplay(): Bug[] {
    const { index = 1, of = 1 } = this.record.shard ?? {};
    const fixed = this.folder.bugs.filter((bug) => bug.fixed).filter((_, position) => position % of === index - 1);
    const first = this.night() % (fixed.length || 1);
    return [...this.folder.bugs.filter((bug) => !bug.fixed), ...fixed.slice(first), ...fixed.slice(0, first)];
  }

  private night(): number {
    return nightAfter(this.state.nights);
  }

  private replayOf(bug: Bug, schedule: BugSchedule, leftMs: () => number) {
    const { record, folder } = this;
    const { catalogue, signal } = this.environment;
    const options = scheduleWithOptions(folder.systemOptions ?? givenOptionsOf(record), schedule, folder, catalogue);
    const invalid: RunSummary[] = [];
    const replay = new ScheduleReplay(schedule, options, folder.bisects ? 'commit' : bug.fixed ? 'return' : 'fix', {
      ...{ catalogue, signal, leftMs },
      perform: (request, left) => this.perform(request, left, bug),
      isConfirmed: isFixConfirmed(bug),
      firstFailedOn: setupOfSchedule(runOfBug(folder, schedule)),
      otherRules: symptomsOf(bug),
      label: `${bug.name}/${schedule.file.replace('.schedule.json', '')}, night ${this.night()}`,
      onRun: (run, { outcome }) => {
        if (run.verdict === 'invalid') invalid.push(run);
        const entries = (run.known ?? []).flatMap((at) => record.known?.failures[at] ?? []);
        if (outcome === 'failed' && run.isKnown) replay.result.knownAs = entries.find((entry) => !entry.bug)?.reason;
        // An attempt confirms no property, but what it breaks or leaves undecided must not get a tick.
        const refuted = run.properties?.filter(({ runs }) => runs.broken ?? runs.undecided) ?? [];
        record.properties = sumOfProperties([record.properties ?? [], refuted]);
        // Attempts are no evidence for a hunt or a certificate. But these judge each that may show another bug, and a
        // certificate must name each run with a violation.
        const isCounted =
          record.profile === BUG_REPLAY_PROFILE || mayBeBug(run.doubt) || (record.plan && run.verdict === 'invalid');
        if (!isCounted) return;
        countKnownFailures(record, run);
        this.inner.count(run);
      },
    });
    /** Any other violation in a try counts as one of the campaign's runs would. */
    const conclude = (saveRecord: () => boolean): void => {
      const { conclusion, renamed = [] } = replay.result;
      const isOwn = ({ failure }: Occurrence) =>
        conclusion === 'occurs' && [symptomsOf(bug), renamed].flat().some((own) => matches(own, failure, 'no-worse'));
      const shrinksAgain = isDueForShrinking(schedule, this.night()) && this.queue;
      const ofTry = (each: Occurrence): Occurrence => ({
        ...each,
        key: `${each.key} ${schedule.file}`,
        tryOf: schedule.file,
      });
      for (const { occurrences = [], runId, unshrunk = [] } of invalid) {
        this.add(occurrences.filter((each) => shrinksAgain || !isOwn(each)).map(ofTry), runId);
        // The next night plays this schedule again, and so meets what follows its first violation.
        const others = unshrunk.filter(({ occurrence }) => !occurrence.isLater && !isOwn(occurrence));
        this.keep(
          others.map((each) => ({ ...each, occurrence: ofTry(each.occurrence) })),
          saveRecord,
        );
      }
    };
    return { replay, conclude };
  }

  /** @param replayed the bug whose schedule the run plays */
  private readonly perform = async (request: RunRequest, leftMs: () => number, replayed?: Bug): Promise<RunSummary> => {
    const { pool, catalogue, store, signal, onProgress } = this.environment;
    const { known, hunt, profile } = this.record;
    const position = { number: 0, of: 0, title: request.title };
    const late = new AbortController();
    let lateSeconds = 0;
    const watch = setInterval(() => {
      if ((signal.aborted || leftMs() <= 0) && ++lateSeconds > MOST_LATE_SECONDS) late.abort();
    }, 1000);
    const run = await pool
      .perform(
        {
          ...request,
          known: known?.failures.map((each) =>
            replayed && each.bug === replayed.name ? { ...each, isReplayed: true } : each,
          ),
          traces: profile === BUG_REPLAY_PROFILE ? this.folder.history?.traces : hunt?.traces,
          samples: this.samples(),
        },
        {
          catalogue,
          store,
          signal,
          leftMs,
          overdue: late.signal,
          onProgress: (progress) => onProgress?.(progress, position),
        },
      )
      .finally(() => clearInterval(watch));
    if (run.runId) this.stored.add(run.runId);
    return run;
  };

  private samples(): RunRequest['samples'] {
    const stored = this.state.occurrences.filter(({ runId }) => runId);
    const open = this.folder.bugs.filter(({ fixed }) => !fixed).flatMap(symptomsOf);
    const isFull = (isKnown: boolean) =>
      new Set(stored.flatMap((each) => (Boolean(each.isKnown) === isKnown ? each.runId : []))).size >= MOST_SAMPLES / 2;
    return {
      stored: stored.map(({ key }) => key),
      needs: [...new Set(open.flatMap(({ needs }) => needs.slice(0, 1)))],
      wantsKnown: !isFull(true),
      wantsNew: !isFull(false),
    };
  }

  private add(occurrences: readonly Occurrence[], runId: string | undefined): void {
    for (const seen of occurrences) {
      const earlier = this.state.occurrences.find(({ key }) => key === seen.key);
      if (!earlier) this.state.occurrences.push({ ...seen, runId });
      else Object.assign(earlier, !earlier.runId && { ...seen, runId }, { runs: earlier.runs + 1 });
    }
  }
}
