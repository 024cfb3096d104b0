import { setMaxListeners } from 'node:events';
import { setTimeout as delay } from 'node:timers/promises';
import { runsServers } from '../../core/contracts/traits.js';
import { AssayError } from '../../core/kernel/errors.js';
import { sumOfProperties } from '../../results/properties/count.js';
import { joinTallies } from '../../results/store/assertion-tally.js';
import { type CampaignRecord, linkedIdOf, type Shard, storedRunsOf } from '../../results/store/campaign-record.js';
import { deleteResult } from '../../results/store/clean-results.js';
import { sumOfFileOperations } from '../../results/store/file-operations.js';
import { joinCoverage } from '../../results/store/function-coverage.js';
import type { RunFolder } from '../../results/store/results.js';
import { countEpisodes } from '../../results/store/run-record.js';
import { sumOfCaveats } from '../../results/verdict/caveats.js';
import { verdictForCi } from '../../results/verdict/known.js';
import { neverTakenInAll } from '../../results/verdict/never-taken.js';
import { hasUnacceptedBug } from '../../results/verdict/with-bugs.js';
import { hasGuests, traitsOf } from '../../run/catalogue/catalogue.js';
import { AdmissionControl, HEADROOM_POLL_MS } from '../../run/context/machine/admission-control.js';
import type { Progress } from '../../run/record/progress.js';
import { addRunToBuild } from '../certificate/one-build.js';
import { DeterminismSampler } from '../runs/determinism-sampler.js';
import type { CampaignEnvironment, StoredCampaign } from '../runs/environment.js';
import { type Pool, type PoolEnvironment, RunPool } from '../runs/pool/run-pool.js';
import type { RunRequest } from '../runs/run-request.js';
import { type EarlyViolation, isInterrupted, minWallMsOf, type RunSummary } from '../runs/run-summary.js';
import { addTime, Stopwatch } from '../runs/stopwatch.js';
import { type TimeBudget, withBudget } from '../runs/time-budget.js';
import { addSigns } from '../unusual/tally.js';
import { finishCampaign, judgeCampaign, writeCampaign } from './campaign-files.js';
import { BugFolderLedger } from './ledgers/bug-ledger.js';
import { countKnownFailures, recordKnownFailures } from './ledgers/known-ledger.js';
import type { RunLedger } from './ledgers/ledger.js';
import { ListingLedger } from './ledgers/listing-ledger.js';
import { SearchLedger } from './ledgers/search-ledger.js';
import type { PreviewRun, Strategy, WorkUnit } from './strategy.js';
import { TimeLeftReporter } from './time-left.js';
import { WrongInputDetector } from './wrong-input.js';

/** @throws AssayError `bad-argument` unless `jobs` is a positive integer */
export function requireJobs({ jobs = 1 }: CampaignEnvironment): void {
  if (Number.isInteger(jobs) && jobs >= 1) return;
  throw new AssayError('bad-argument', `jobs cannot be ${jobs}`, 'Pass a whole number of at least 1.');
}

/**
 * Whether the turn or run with this number belongs to the shard. For example, shard 3 of 8 gets the third, the
 * eleventh, and so on.
 */
export function isOfShard(share: number, shard: Shard | undefined): boolean {
  return shard === undefined || share % shard.of === shard.index - 1;
}

/**
 * Performs the runs that the strategy proposes concurrently, and counts them in the strategy's order. Periodically
 * writes the record to the folder as JSON, HTML and JUnit.
 *
 * @param record the campaign so far. The strategy and the loop change it.
 * @throws AssayError if a run cannot start, its thread dies or the disk is full, after the runs in progress have been
 *   counted. If one of the runs has found a violation, the campaign is returned with that error instead.
 */
export function runCampaign(
  folder: RunFolder,
  record: CampaignRecord,
  strategy: Strategy,
  environment: CampaignEnvironment,
): Promise<StoredCampaign> {
  return folder.whileInUse(() => new Loop(folder, record, strategy, environment).run());
}

/** Time between two writes of the record and its pages while there is no news. Writing takes longer than a short run. */
const WRITE_MS = 5000;

/** The most time that such writes take. The page of a program with thousands of functions is written less often. */
const WRITING_SHARE = 0.01;

/** A write seems to have taken hours if the command was stopped during it, as by Ctrl-Z. */
const LONGEST_WRITE_PAUSE_MS = 60_000;

/**
 * What happens to a search's simulated runs after the user interrupts it. Most end within the `grace`. The others are
 * stopped and judged as far as they got. A thread that has not obeyed by `abandon` is terminated.
 */
const AFTER_INTERRUPT_MS = { grace: 500, abandon: 3000 } as const;

/** A turn that has begun, and whose results the strategy has not yet been given. */
interface Begun {
  readonly turn: WorkUnit;
  readonly runs: RunSummary[];
  /** Those of `runs` that got a second try. */
  replaced?: RunSummary[];
  isOver: boolean;
  hasNewViolation?: boolean;
  /**
   * Whether the turn is counted as soon as it ends, and no other turn waits for it. Set for runs on servers: one may
   * last for minutes, and must not delay the report of a violation that a later run has found.
   */
  readonly isUnordered?: boolean;
}

type Listeners = Pick<PoolEnvironment, 'onProgress' | 'onViolation'>;

class Loop {
  private readonly pool: Pool;
  private readonly ledger: RunLedger;
  private readonly budget: TimeBudget;
  private readonly spotChecks: DeterminismSampler;
  private readonly timekeeper: TimeLeftReporter;
  private readonly elapsedMs: () => number;
  /** The turns that have begun and are not yet counted, oldest first. */
  private readonly begun: Begun[] = [];
  private readonly running = new Set<Promise<void>>();
  private readonly errors: unknown[] = [];
  private readonly wrongInput = new WrongInputDetector();
  /** Aborted when the simulated runs of a search must stop. */
  private readonly graceOver = new AbortController();
  /** Aborted when the campaign abandons the runs in progress. */
  private readonly late = new AbortController();
  /** The new failures that the stored record lacks. Nobody is told of them yet, because the process may be killed. */
  private readonly unwritten: Parameters<NonNullable<CampaignEnvironment['onFailure']>>[] = [];
  private runsLeft: number;
  private hasViolation = false;
  private dueMs = 0;

  constructor(
    private readonly folder: RunFolder,
    private readonly record: CampaignRecord,
    private readonly strategy: Strategy,
    private readonly environment: CampaignEnvironment,
  ) {
    const { catalogue, jobs = 1, waitingJobs = jobs, budget } = withBudget(environment);
    // Each run in progress adds a listener, so lift the limit.
    setMaxListeners(0, environment.signal, this.graceOver.signal, this.late.signal);
    const earlierMs = record.wallMs;
    this.elapsedMs = () => Math.round(earlierMs + budget.spentMs());
    const headroom = new AdmissionControl(waitingJobs);
    // A search always uses worker threads: a node may loop forever, and only a thread can be terminated.
    this.pool = environment.pool ?? new RunPool(jobs > 1 || record.search ? jobs : 0, catalogue, headroom);
    this.budget = budget;
    this.spotChecks = new DeterminismSampler(budget);
    this.runsLeft = environment.runs ?? Number.POSITIVE_INFINITY;
    this.timekeeper = new TimeLeftReporter(record, strategy, budget, environment, () => this.runsLeft);
    const { bugs, shrinks } = environment;
    const onFailure: CampaignEnvironment['onFailure'] = (...found) => void this.unwritten.push(found);
    const keeping = { ...environment, onFailure, elapsedMs: this.elapsedMs, budget, headroom, pool: this.pool };
    // With a folder of bugs, its ledger chooses what is shrunk.
    const ledger = record.search
      ? new SearchLedger(folder, record, { ...keeping, shrinks: shrinks && !bugs })
      : new ListingLedger(record, environment);
    this.ledger = bugs ? new BugFolderLedger(ledger, record, bugs, keeping) : ledger;
  }

  async run(): Promise<StoredCampaign> {
    const { folder, record, strategy, environment } = this;
    record.finished = false;
    record.limits = environment.keptLimits;
    recordKnownFailures(record, environment);
    addTime(record, { assay: this.budget.spentMs() - (strategy.measuredMs ?? 0), measuring: strategy.measuredMs ?? 0 });
    this.write();
    environment.onBegun?.({
      soFar: () => this.soFar(),
      hasUncountedViolation: () => this.begun.some(({ hasNewViolation }) => hasNewViolation),
    });
    const stopWatch = this.watchForEnd();
    await this.takeTurns().catch((error: unknown) => this.errors.push(error));
    await this.until(() => this.begun.length === 0);
    stopWatch();
    // The shrinker still uses the pool's threads.
    await this.ledger.settle().finally(() => this.pool === environment.pool || this.pool.close());
    record.finished = !environment.signal.aborted && this.errors.length === 0 && !this.wrongInput.isHopeless();
    record.wallMs = this.elapsedMs();
    const campaign = await finishCampaign(folder, record, strategy.rules, environment).catch(
      (error: unknown): StoredCampaign => {
        this.errors.push(error);
        return { record: judgeCampaign(record, strategy.rules, environment.store), folder: folder.path };
      },
    );
    if (campaign.error !== undefined) this.errors.push(campaign.error);
    if (this.errors.length === 0) {
      const error = this.wrongInput.error(record.search !== undefined);
      return error ? { ...campaign, error } : campaign;
    }
    if (verdictForCi(campaign.record) !== 'invalid') throw this.errors[0];
    return { ...campaign, error: this.errors[0] };
  }

  private soFar(): StoredCampaign {
    const { folder, record, strategy, environment } = this;
    this.tryToWrite('all');
    return { record: judgeCampaign(record, strategy.rules, environment.store), folder: folder.path };
  }

  /**
   * Abandons the runs in progress some time after the budget has run out or a search was interrupted. Returns a
   * function that stops the timer.
   */
  private watchForEnd(): () => void {
    const { signal } = this.environment;
    let endedMs: number | undefined;
    const watch = setInterval(() => {
      if (signal.aborted && this.record.search) endedMs ??= this.elapsedMs();
      const sinceMs = endedMs === undefined ? 0 : this.elapsedMs() - endedMs;
      const isLate = sinceMs >= AFTER_INTERRUPT_MS.abandon || this.budget.isOverdue();
      if (isLate || sinceMs >= AFTER_INTERRUPT_MS.grace) this.graceOver.abort();
      if (isLate) this.late.abort();
    }, 100);
    return () => clearInterval(watch);
  }

  private async takeTurns(): Promise<void> {
    const { begun, strategy } = this;
    const { ahead = Number.POSITIVE_INFINITY, runsPerTurn = 1 } = strategy;
    const peek: PreviewRun = (request, onProgress = () => {}) => this.onPool(request, { onProgress });
    if (this.ledger.begin) this.hasViolation = await this.ledger.begin(() => this.tryToWrite('json'));
    if (this.unwritten.length > 0) this.write();
    for await (const turn of strategy.turns(peek)) {
      // Near the limit on runs, a turn waits for earlier turns, to learn how many runs are left for it.
      const mayBegin = () =>
        turn !== 'wait' &&
        turn.isReady?.() !== false &&
        begun.length < ahead &&
        (begun.length + 1) * runsPerTurn <= this.runsLeft;
      await this.until(() => begun.length === 0 || mayBegin());
      await this.confirmViolation();
      await this.shrinkUnless(() => this.budget.hasTime());
      if (this.isEnding() || (turn !== 'wait' && !(await this.begin(turn)))) return;
    }
  }

  /** Shrinks the failures once the search has only their time left. It then goes on, if they have not needed all of it. */
  private async shrinkUnless(hasTime: () => boolean): Promise<void> {
    if (this.budget.reservedMs === 0 || this.isStopped() || hasTime()) return;
    await this.until(() => this.begun.length === 0);
    await this.ledger.settle();
    this.write();
  }

  /** With `--fail-fast`, a violation ends the campaign only if shrinking does not show it to be an accepted bug. */
  private async confirmViolation(): Promise<void> {
    const { bugs } = this.record;
    if (!bugs || !this.environment.failFast || !this.hasViolation) return;
    await this.until(() => this.begun.length === 0);
    await this.ledger.settle();
    this.hasViolation = hasUnacceptedBug(bugs);
  }

  private isEnding(): boolean {
    // Only a search ends when its time is up. A certification continues, so that it can list each run that it skips.
    return this.isStopped() || (this.record.search !== undefined && !this.budget.hasTime());
  }

  private isStopped(): boolean {
    const { signal, failFast = false } = this.environment;
    return (
      signal.aborted ||
      this.errors.length > 0 ||
      this.wrongInput.isHopeless() ||
      this.runsLeft <= 0 ||
      (failFast && this.hasViolation)
    );
  }

  /**
   * Starts a turn, and resolves when there is room for the next one. Returns false if the campaign ends without this
   * turn.
   */
  private async begin(turn: WorkUnit): Promise<boolean> {
    const { budget, running } = this;
    const isOwn = turn.share === undefined || isOfShard(turn.share, this.record.shard);
    const drawing = new Stopwatch();
    const request = isOwn ? await turn.propose() : undefined;
    addTime(this.record, drawing.read());
    if (request === undefined) {
      if (!isOwn) this.runsLeft--;
      this.begun.push({ turn, runs: [], isOver: true });
      this.learn();
      return true;
    }
    const traits = traitsOf(request.options.backend, this.environment.catalogue);
    const { virtualTime } = traits;
    const hasRoom = () => running.size < this.pool.width(request);
    // Poll for real-time runs and beside them: there may be more room even though no other run ends.
    const polls = !virtualTime || this.begun.some((each) => each.turn.isInBackground);
    const untilRoom = () =>
      polls ? this.until(() => this.isEnding() || hasRoom(), HEADROOM_POLL_MS) : this.until(hasRoom);
    await untilRoom();
    const fits = () =>
      turn.leaveOut ? budget.hasTimeFor(request.options, traits) : budget.admits(request.options, traits);
    await this.confirmViolation();
    await this.shrinkUnless(fits);
    if (this.isEnding()) return false;
    if (!fits()) {
      turn.leaveOut?.();
      return turn.leaveOut !== undefined;
    }
    const begun: Begun = { turn, runs: [], isOver: false, isUnordered: runsServers(traits) };
    this.begun.push(begun);
    const performing: Promise<void> = this.perform(begun, request)
      .catch((error: unknown) => void this.errors.push(error))
      .then(() => {
        begun.isOver = true;
        running.delete(performing);
        this.learn();
      });
    running.add(performing);
    if (!turn.isInBackground) await untilRoom();
    return true;
  }

  /** Performs the runs of a turn. A turn that has begun always finishes, so that later turns can be counted. */
  private async perform(begun: Begun, first: RunRequest): Promise<void> {
    const { environment, ledger, record } = this;
    const most = this.runsLeft;
    for (let request: RunRequest | undefined = first; request; ) {
      const { title } = request;
      const prepared = { ...ledger.prepare(request), excused: record.caveats.counts };
      const onProgress = (progress: Progress): void => {
        this.timekeeper.advanced(prepared, progress);
        const number = ledger.made() + 1;
        const of = record.progress ? Math.max(number, record.progress.of) : 0;
        if (this.begun[0] === begun) environment.onProgress?.(progress, { number, of, title });
      };
      const onViolation = (violation: EarlyViolation): void => {
        begun.hasNewViolation ||= violation.failures.length > 0;
        this.tell(violation, prepared);
      };
      this.timekeeper.began(prepared);
      const run = await this.withSpotCheck(prepared, { onProgress, onViolation });
      this.timekeeper.ended(prepared, run);
      begun.runs.push(run);
      if (run.verdict === 'invalid') onViolation(run);
      request = begun.runs.length < most && !isInterrupted(run) ? await begun.turn.propose(run) : undefined;
      if (request?.replaces) begun.replaced = [...(begun.replaced ?? []), run];
    }
  }

  /** Performs a run of a turn. Some runs of guests are checked for determinism. */
  private async withSpotCheck(request: RunRequest, listeners: Listeners): Promise<RunSummary> {
    const comparesForMs = hasGuests(request.options, this.environment.catalogue) ? this.spotChecks.take() : undefined;
    if (comparesForMs === undefined) return await this.onPool(request, listeners);
    const run = await this.onPool({ ...request, comparesForMs, comparesPrefix: this.spotChecks.isFirst }, listeners);
    this.spotChecks.settle(comparesForMs, Math.min(comparesForMs, run.spentMs?.repeats ?? 0));
    return run;
  }

  private async onPool(request: RunRequest, listeners: Listeners): Promise<RunSummary> {
    const { catalogue, store, signal } = this.environment;
    const { backend } = request.options;
    const { virtualTime } = traitsOf(backend, catalogue);
    const hasGrace = this.record.search && virtualTime;
    const known = this.record.known?.failures;
    // Never cut off a run that is performed twice: that would drop its check of determinism.
    const mayBeCut =
      this.record.hunt &&
      request.endsEarly &&
      virtualTime &&
      countEpisodes(request.options) === 0 &&
      request.comparesForMs === undefined;
    const patienceMs = mayBeCut ? this.budget.outlierMs(backend) : undefined;
    const run = await this.pool.perform(
      {
        ...request,
        ...(this.record.build && { tellsBuild: true }),
        ...(known && { known, patienceMs }),
        ...(request.endsEarly && { goesOn: this.afterFailure() }),
      },
      {
        catalogue,
        store,
        origin: { campaign: linkedIdOf(this.record) },
        leftMs: this.budget.leftMs,
        overdue: this.late.signal,
        signal: hasGrace ? this.graceOver.signal : signal,
        onViolation: (violation) => this.tell(violation, request),
        ...listeners,
      },
    );
    addTime(this.record, run.spentMs);
    addRunToBuild(this.record, run, store);
    return run;
  }

  /** Only the final judgement can tell a known failure from a new one, so a run that may have one goes on. */
  private afterFailure(): RunRequest['goesOn'] {
    const { known, hunt, search } = this.record;
    const mayKnow = (known?.failures.length ?? 0) > 0 || (hunt !== undefined && !this.environment.failFast);
    if (!mayKnow) return undefined;
    const mayKill = search?.nemeses?.some(({ name }) => name === 'kill' || name === 'power') ?? true;
    return !mayKill || search?.without?.includes('kill') ? 'as-it-is' : 'restarting';
  }

  private tell({ failures, headline, steps, unshrunk }: EarlyViolation, request: RunRequest): void {
    if (unshrunk) this.ledger.keep?.(unshrunk, () => this.tryToWrite('json'));
    if (this.record.search) this.environment.onFound?.({ failures, headline, steps }, request);
  }

  /** Counts the finished turns and passes them to the strategy, in their original order if the strategy needs that. */
  private learn(): void {
    const { begun, ledger, record, environment } = this;
    const isDue = (each: Begun) =>
      each.isOver && (each.isUnordered || this.strategy.isUnordered || each === begun.find((one) => !one.isUnordered));
    for (let index = begun.findIndex(isDue); index >= 0; index = begun.findIndex(isDue)) {
      const [{ turn, runs, replaced }] = begun.splice(index, 1) as [Begun];
      try {
        for (const run of runs) {
          if (run.stoppedBy === 'budget') turn.leaveOut?.();
          else this.budget.took(run.options, minWallMsOf(run), traitsOf(run.backend, environment.catalogue));
          this.hasViolation ||= run.verdict === 'invalid' && !run.isKnown;
          record.properties = sumOfProperties([record.properties ?? [], run.properties ?? []]);
          countKnownFailures(record, run);
          if (run.caveats) record.caveats = sumOfCaveats([record.caveats, run.caveats]);
          this.wrongInput.count(run);
          ledger.count(run, replaced?.includes(run));
          this.deleteSpareExample(run);
          if (run.signs && !record.proof) record.signs = addSigns(record.signs, run.signs);
          const { code, message = '', wayOut } = run.record?.error ?? {};
          if (code === 'no-space') this.errors.push(new AssayError(code, message, wayOut));
        }
        this.runsLeft -= runs.length;
        const neverTaken = neverTakenInAll([record.neverTaken, ...runs.map((run) => run.neverTaken)]);
        if (neverTaken) record.neverTaken = neverTaken;
        const fileOperations = sumOfFileOperations([record, ...runs].map((each) => each.fileOperations));
        if (fileOperations) record.fileOperations = fileOperations;
        const functions = joinCoverage([record.functions, ...runs.map((run) => run.functions)]);
        if (functions) record.functions = functions;
        const assertions = joinTallies([record.assertions, ...runs.map((run) => run.assertions)]);
        if (assertions) record.assertions = assertions;
        turn.learn(runs);
        if (runs.length > 0) this.timekeeper.counted();
        record.wallMs = this.elapsedMs();
        const stored = runs.filter(({ runId, exampleId }) => runId ?? exampleId);
        const hasNews = this.unwritten.length > 0 || stored.some(({ verdict }) => verdict !== 'valid');
        if (hasNews || Date.now() >= this.dueMs) this.write();
        // The record must list every stored run, but the pages can wait.
        else if (stored.length > 0) this.write('json');
        for (const run of runs) environment.onCounted?.(record, run);
      } catch (error) {
        this.errors.push(error);
      }
    }
  }

  /** Runs in progress at the same time may each have been stored for the same finding. */
  private deleteSpareExample({ exampleId }: RunSummary): void {
    const { record, environment } = this;
    if (exampleId && !storedRunsOf(record).includes(exampleId)) deleteResult(environment.store, exampleId);
  }

  /** Waits until the condition holds. Checks it whenever a turn ends, and every `pollMs`. */
  private async until(holds: () => boolean, pollMs?: number): Promise<void> {
    while (!holds()) await Promise.race(pollMs === undefined ? this.running : [...this.running, delay(pollMs)]);
  }

  private tryToWrite(files: 'all' | 'json'): boolean {
    try {
      this.write(files);
      return true;
    } catch {
      // The last write reports a full disk.
      return false;
    }
  }

  private write(files: 'all' | 'json' = 'all'): void {
    const { folder, record, strategy, environment } = this;
    record.wallMs = this.elapsedMs();
    const writing = new Stopwatch();
    record.progress = writeCampaign(folder, record, strategy.rules, environment.store, files).progress;
    const spent = writing.read();
    addTime(record, spent);
    if (files === 'json') return;
    const pauseMs = Math.min(LONGEST_WRITE_PAUSE_MS, (spent.assay ?? 0) / WRITING_SHARE);
    this.dueMs = Date.now() + Math.max(WRITE_MS, pauseMs);
    for (const found of this.unwritten.splice(0)) environment.onFailure?.(...found);
  }
}
