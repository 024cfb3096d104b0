import { type Catalogue, find } from '../../../catalogue/catalogue.js';
import { usersSystem } from '../../../catalogue/namesakes.js';
import { asWritten } from '../../../catalogue/parse-options.js';
import { worstVerdict } from '../../../contracts/checker.js';
import { AssayError, messageOf } from '../../../kernel/errors.js';
import { hash32 } from '../../../kernel/hash.js';
import { Random } from '../../../kernel/random.js';
import type { Progress } from '../../../run/progress.js';
import { replayCommand } from '../../../run/replay-command.js';
import { type ResultsStore, type RunFolder, timeStamp } from '../../../store/results.js';
import type { RunOptions } from '../../../store/run-record.js';
import { failureOf, sameFailure } from '../../../verdict/failure.js';
import { type Quarry, RunDrawer } from './draw-run.js';
import { HUNT_FILE, type HuntFailure, type HuntRecord, performed } from './hunt-record.js';
import type { EndedRun, HuntRuns } from './hunt-runs.js';
import type { Doubt, HuntedRun, Violation } from './hunted-run.js';
import { RealRuns } from './real-runs.js';
import { type HuntPool, SimulatedRuns } from './simulated-runs.js';

export interface HuntOptions extends Omit<Quarry, 'longFaults'> {
  readonly seed: number;
  /** The hunt ends after this many runs, or after this time. At least one of both is needed. */
  readonly runs?: number;
  readonly budgetMs?: number;
  /** False: runs are judged as if the system recorded no traces. Default: true. */
  readonly traces?: boolean;
}

export interface HuntEnvironment {
  readonly catalogue: Catalogue;
  readonly store: ResultsStore;
  /** Performs simulated runs. */
  readonly pool: HuntPool;
  readonly signal: AbortSignal;
  /** An earlier hunt to continue. Its system, options and seed must be those of this one. */
  readonly earlier?: HuntRecord;
  /** Whether the first violations also get a schedule and its story. Default: false. */
  readonly tellsStories?: boolean;
  readonly onProgress: (record: HuntRecord) => void;
  /** Called during a run in real time. */
  readonly onRunProgress?: (progress: Progress) => void;
  /** Called once for each new violation, when its smallest run is stored. */
  readonly onFailure: (failure: HuntFailure) => void;
}

/** Time between two writes of the record. */
const WRITE_MS = 5000;

/** Performs many short and different runs, and stores the smallest run for each violation that any of them ends with. */
export async function hunt(
  given: HuntOptions,
  environment: HuntEnvironment,
): Promise<{ record: HuntRecord; folder: string }> {
  if (given.runs === undefined && given.budgetMs === undefined) {
    throw new AssayError('bad-argument', 'a hunt needs a number of runs or a time after which it ends');
  }
  const { options: ofSystem } = find('system', given.system, environment.catalogue.systems);
  const options = { ...given, systemOptions: asWritten(ofSystem, given.systemOptions) };
  const drawer = new RunDrawer({ ...options, longFaults: true }, environment.catalogue);
  // Checked before the folder is created, so that a wrong option leaves no empty folder.
  await drawer.draw(options.seed);
  const { pool, onRunProgress = () => {}, tellsStories = false } = environment;
  const context = { ...environment, quarry: options, traces: options.traces ?? true, tellsStories };
  const runs = drawer.backend === 'sim' ? new SimulatedRuns(context, pool) : new RealRuns(context, onRunProgress);
  return new Hunt(options, environment, drawer, runs).run();
}

type Mutable<T> = { -readonly [Field in keyof T]: T[Field] };

class Hunt {
  private readonly startedAt = new Date();
  private readonly folder: RunFolder;
  private readonly record: Mutable<HuntRecord>;
  private readonly reached: Set<string>;
  private readonly beforeMs: number;
  /** Violations whose smallest runs are still being looked for. */
  private readonly investigations = new Map<HuntFailure, Promise<void>>();
  private writtenMs = 0;
  private isOver = false;

  constructor(
    private readonly options: HuntOptions,
    private readonly environment: HuntEnvironment,
    private readonly drawer: RunDrawer,
    private readonly runs: HuntRuns,
  ) {
    const { system, systemOptions, nodes, seed, traces = true } = options;
    const { earlier, store } = environment;
    this.folder = store.create(`${timeStamp(this.startedAt)}-hunt-${system}-${seed}`);
    this.record = {
      format: 1,
      system,
      systemOptions: { ...systemOptions },
      ...usersSystem(system, environment.catalogue),
      ...(nodes !== undefined && { nodes }),
      ...(drawer.backend !== 'sim' && { backend: drawer.backend }),
      ...(!traces && { traces }),
      seed,
      verdict: 'unknown',
      runs: { valid: 0, invalid: 0, unknown: 0 },
      operations: 0,
      faults: 0,
      failures: [],
      reached: [],
      leads: [],
      wallMs: 0,
      ...structuredClone(earlier),
      id: this.folder.id,
      startedAt: this.startedAt.toISOString(),
      finished: false,
    };
    this.beforeMs = this.record.wallMs;
    this.reached = new Set(this.record.reached);
  }

  async run(): Promise<{ record: HuntRecord; folder: string }> {
    const { runs: most = Number.POSITIVE_INFINITY } = this.options;
    const first = performed(this.record) + 1;
    const last = first + most - 1;
    const pending: { number: number; options: RunOptions; run: Promise<HuntedRun | undefined> }[] = [];
    this.write();
    const ending = this.untilOver();
    try {
      for (let number = first; ; number++) {
        if (number <= last && !this.isOver) {
          const options = await this.draw(number);
          pending.push({ number, options, run: this.runs.perform(options) });
          if (pending.length < this.runs.ahead) continue;
        }
        const oldest = pending.shift();
        if (oldest === undefined) break;
        const ended = await Promise.race([oldest.run, ending.lateEnd]);
        if (ended === undefined) break;
        this.learn(oldest.number, { ...ended, options: oldest.options });
      }
      this.isOver = true;
      await Promise.all(this.investigations.values());
    } finally {
      ending.stop();
    }
    this.record.finished = !this.environment.signal.aborted;
    this.write();
    return { record: this.record, folder: this.folder.path };
  }

  private get elapsedMs(): number {
    return this.beforeMs + Date.now() - this.startedAt.getTime();
  }

  /**
   * Ends the hunt when its time is used up or the user stops it. Runs that have begun may still end, because they may have found
   * something: `lateEnd` resolves when they take too long.
   */
  private untilOver(): { readonly lateEnd: Promise<undefined>; stop(): void } {
    const { signal } = this.environment;
    const { lateMs } = this.runs;
    const { budgetMs } = this.options;
    let stop = () => {};
    const lateEnd = new Promise<undefined>((resolve) => {
      let late: NodeJS.Timeout | undefined;
      const end = () => {
        this.isOver = true;
        this.runs.stop();
        if (lateMs !== undefined) late ??= setTimeout(() => resolve(undefined), lateMs);
      };
      const timer = budgetMs === undefined ? undefined : setTimeout(end, budgetMs);
      signal.addEventListener('abort', end, { once: true });
      if (signal.aborted) end();
      stop = () => {
        clearTimeout(timer);
        clearTimeout(late);
        signal.removeEventListener('abort', end);
      };
    });
    return { lateEnd, stop };
  }

  /** Depends only on the hunt's seed, the run's number, and what the runs before `number - ahead` reached. */
  private draw(number: number): Promise<RunOptions> {
    const seed = hash32(`run ${number}`, this.options.seed);
    const random = new Random(seed).fork('lead');
    const leads = this.record.leads.filter(({ run }) => run <= number - this.runs.ahead);
    if (leads.length === 0 || !random.chance(this.runs.varied)) return this.drawer.draw(seed);
    return this.drawer.vary(random.pick(leads).options, seed);
  }

  private learn(number: number, run: EndedRun): void {
    const { record, reached } = this;
    const { options, violation, doubt, error } = run;
    record.runs[run.verdict]++;
    record.operations += run.operations;
    record.faults += run.faults;
    if (error !== undefined) this.countError(error, run);
    else if (doubt !== undefined) this.countDoubt(doubt, run);
    const before = reached.size;
    // Variations of a long run would be long too, so it is no lead. What it reached stays new for a short run.
    if (!this.drawer.isLong(options)) for (const each of run.reached) reached.add(each);
    // What a broken system reaches after a violation leads to more of the same.
    if (reached.size > before && violation === undefined) record.leads.push({ run: number, options });
    const isNew = violation !== undefined && this.countViolation(violation, number, run);
    if (!isNew && error === undefined) this.runs.discard(run);
    const isDue = Date.now() - this.writtenMs > WRITE_MS;
    if (isDue) this.write();
    this.environment.onProgress(this.current());
  }

  private countError(message: string, { options, runId }: EndedRun): void {
    this.record.error ??= { runs: 0, message, replay: replayCommand(options) };
    const { error } = this.record;
    error.runs++;
    if (runId !== undefined) error.runIds = [...(error.runIds ?? []), runId];
  }

  private countDoubt(doubt: Doubt, { options }: EndedRun): void {
    this.record.doubts ??= [];
    const known = this.record.doubts.find(({ checker }) => checker === doubt.checker);
    if (known) known.runs++;
    else this.record.doubts.push({ ...doubt, runs: 1, replay: replayCommand(options) });
  }

  /** Returns whether the run is kept. */
  private countViolation(violation: Violation, number: number, run: EndedRun): boolean {
    const { failures } = this.record;
    let failure = failures.find((known) => sameFailure(known, violation));
    if (failure === undefined) {
      const { headline } = violation;
      failure = { ...failureOf(violation), headline, runs: 0, firstRun: number, afterMs: this.elapsedMs };
      failures.push(failure);
    }
    failure.runs++;
    // An earlier hunt may have been killed before it stored a run with a known violation.
    if (failure.smallest !== undefined || this.investigations.has(failure)) return false;
    this.investigations.set(failure, this.investigate(failure, run));
    return true;
  }

  private async investigate(failure: HuntFailure, run: EndedRun): Promise<void> {
    try {
      await this.runs.keep(failure, run, this.record.failures.indexOf(failure));
    } catch (error) {
      failure.smallest ??= { options: run.options, replay: replayCommand(run.options) };
      this.countError(messageOf(error), run);
    }
    this.write();
    this.environment.onFailure(failure);
  }

  private current(): HuntRecord {
    const { record } = this;
    const { runs, error } = record;
    record.wallMs = this.elapsedMs;
    record.verdict = worstVerdict([
      runs.invalid > 0 ? 'invalid' : runs.valid > 0 ? 'valid' : 'unknown',
      error ? 'unknown' : 'valid',
    ]);
    return record;
  }

  private write(): void {
    this.writtenMs = Date.now();
    this.record.reached = [...this.reached];
    this.folder.write(HUNT_FILE, `${JSON.stringify(this.current())}\n`);
  }
}
