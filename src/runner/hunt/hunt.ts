import { worstVerdict } from '../../contracts/checker.js';
import { AssayError, messageOf } from '../../kernel/errors.js';
import { hash32 } from '../../kernel/hash.js';
import { Random } from '../../kernel/random.js';
import { type ResultsStore, type RunFolder, timeStamp } from '../../store/results.js';
import type { RunOptions } from '../../store/run-record.js';
import { type Catalogue, find } from '../plugins/catalogue.js';
import { asWritten } from '../plugins/parse-options.js';
import type { RunPool } from '../pool/run-pool.js';
import { replayCommand } from '../replay-command.js';
import { executeRun } from '../run/execute-run.js';
import { shrinkSimulated } from '../schedules/shrink-run.js';
import { type Quarry, RunDrawer } from './draw-run.js';
import { HUNT_FILE, type HuntFailure, type HuntRecord } from './hunt-record.js';
import { type HuntedOptions, type HuntedRun, isSameFailure, type Violation } from './hunted-run.js';
import { type FailingRun, shrink } from './shrink.js';

export interface HuntOptions extends Quarry {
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
  readonly pool: Pick<RunPool, 'run' | 'dropWaiting'>;
  readonly signal: AbortSignal;
  /** An earlier hunt to continue. Its system, options and seed must be those of this one. */
  readonly earlier?: HuntRecord;
  /** Whether the first violations also get a schedule and its story. Default: false. */
  readonly tellsStories?: boolean;
  readonly onProgress: (record: HuntRecord) => void;
  /** Called once for each new violation, when its smallest run is stored. */
  readonly onFailure: (failure: HuntFailure) => void;
}

/**
 * Number of runs that are drawn before the first of them has ended. A run can vary only what earlier runs reached, so this
 * number is fixed: the same seed gives the same runs, however many threads there are.
 */
const AHEAD = 64;

/** Share of the runs that vary an earlier one. The others are drawn afresh. */
const VARIED = 0.5;

/** Limits of the search for a smaller run with the same violation. */
export const SHRINKING = { attempts: 200, ms: 30_000 } as const;

/** Later violations are mostly consequences of the first ones, so their runs are stored as they are. */
const MOST_SHRUNK = 8;

/** How many violations get a story, and the most runs for each. These runs use the main thread. */
export const STORIES = { violations: 3, runs: 1000 } as const;

/** How long the hunt waits at its end for runs that have begun. */
const LATE_MS = 10_000;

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
  const drawer = new RunDrawer(options, environment.catalogue);
  // Checked before the folder is created, so that a wrong option leaves no empty folder.
  await drawer.draw(options.seed);
  return new Hunt(options, environment, drawer).run();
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
  ) {
    const { system, systemOptions, nodes, seed, traces = true } = options;
    const { earlier, store } = environment;
    this.folder = store.create(`${timeStamp(this.startedAt)}-hunt-${system}-${seed}`);
    this.record = {
      format: 1,
      system,
      systemOptions: { ...systemOptions },
      ...(nodes !== undefined && { nodes }),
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
    const first = this.performed + 1;
    const last = first + most - 1;
    const pending: { number: number; options: RunOptions; run: Promise<HuntedRun | undefined> }[] = [];
    this.write();
    const ending = this.untilOver();
    try {
      for (let number = first; ; number++) {
        if (number <= last && !this.isOver) {
          const options = await this.draw(number);
          pending.push({ number, options, run: this.perform(options) });
          if (pending.length < AHEAD) continue;
        }
        const oldest = pending.shift();
        if (oldest === undefined) break;
        const ended = await Promise.race([oldest.run, ending.lateEnd]);
        if (ended === undefined) break;
        this.learn(oldest.number, oldest.options, ended);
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

  private perform(options: RunOptions, urgent = false): Promise<HuntedRun | undefined> {
    const hunted: HuntedOptions = this.record.traces === false ? { ...options, traces: false } : options;
    return this.environment.pool.run(hunted, urgent);
  }

  private get performed(): number {
    const { valid, invalid, unknown } = this.record.runs;
    return valid + invalid + unknown;
  }

  private get elapsedMs(): number {
    return this.beforeMs + Date.now() - this.startedAt.getTime();
  }

  /**
   * Ends the hunt when its time is used up or the user stops it. Runs that have begun may still end, because they may have found
   * something: `lateEnd` resolves when they take too long.
   */
  private untilOver(): { readonly lateEnd: Promise<undefined>; stop(): void } {
    const { signal, pool } = this.environment;
    const { budgetMs } = this.options;
    let stop = () => {};
    const lateEnd = new Promise<undefined>((resolve) => {
      let late: NodeJS.Timeout | undefined;
      const end = () => {
        this.isOver = true;
        pool.dropWaiting();
        late ??= setTimeout(() => resolve(undefined), LATE_MS);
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

  /** Depends only on the hunt's seed, the run's number, and what the runs before `number - AHEAD` reached. */
  private draw(number: number): Promise<RunOptions> {
    const seed = hash32(`run ${number}`, this.options.seed);
    const random = new Random(seed).fork('lead');
    const leads = this.record.leads.filter(({ run }) => run <= number - AHEAD);
    if (leads.length === 0 || !random.chance(VARIED)) return this.drawer.draw(seed);
    return this.drawer.vary(random.pick(leads).options, seed);
  }

  private learn(number: number, options: RunOptions, run: HuntedRun): void {
    const { record, reached } = this;
    record.runs[run.verdict]++;
    record.operations += run.operations;
    record.faults += run.faults;
    if (run.error !== undefined) {
      record.error ??= { runs: 0, message: run.error, replay: replayCommand(options) };
      record.error.runs++;
    }
    const before = reached.size;
    for (const each of run.reached) reached.add(each);
    // What a broken system reaches after a violation leads to more of the same.
    if (reached.size > before && run.violation === undefined) record.leads.push({ run: number, options });
    if (run.violation) this.count(number, { options, atUs: run.violation.atUs }, run.violation);
    const isDue = Date.now() - this.writtenMs > WRITE_MS;
    if (isDue) this.write();
    this.environment.onProgress(this.current());
  }

  private count(number: number, run: FailingRun, violation: Violation): void {
    const { failures } = this.record;
    const known = failures.find((failure) => isSameFailure(failure, violation));
    if (known) {
      known.runs++;
      // An earlier hunt may have been killed before it stored a run with this violation.
      if (known.smallest === undefined && !this.investigations.has(known)) this.investigate(known, run);
      return;
    }
    const { rule, checker, headline } = violation;
    const failure: HuntFailure = { rule, checker, headline, runs: 1, firstRun: number, afterMs: this.elapsedMs };
    failures.push(failure);
    this.investigate(failure, run);
  }

  private investigate(failure: HuntFailure, found: FailingRun): void {
    const isShrunk = this.record.failures.indexOf(failure) < MOST_SHRUNK;
    this.investigations.set(failure, this.storeSmallest(failure, found, isShrunk));
  }

  /** Looks for a smaller run with the violation, and stores it as a normal result. */
  private async storeSmallest(failure: HuntFailure, found: FailingRun, isShrunk: boolean): Promise<void> {
    const { catalogue, store } = this.environment;
    const { options } = isShrunk ? await this.shrink(failure, found) : found;
    // Has a signal of its own: what was found is also stored when the user stops the hunt.
    const { signal } = new AbortController();
    try {
      const stored = await executeRun(options, { catalogue, store, signal, onProgress: () => {} });
      failure.smallest = { options: stored.options, runId: stored.id, replay: stored.replay };
      await this.tellStory(failure, options);
    } catch (error) {
      failure.smallest ??= { options, replay: replayCommand(options) };
      this.record.error ??= { runs: 1, message: messageOf(error), replay: replayCommand(options) };
    }
    this.write();
    this.environment.onFailure(failure);
  }

  private async tellStory(failure: HuntFailure, options: RunOptions): Promise<void> {
    const { catalogue, store, signal, tellsStories = false } = this.environment;
    if (!tellsStories || this.record.failures.indexOf(failure) >= STORIES.violations) return;
    const { rule, checker } = failure;
    const limits = { mostRuns: STORIES.runs, leastNodes: this.options.nodes };
    const run = await shrinkSimulated(options, { rule, checker }, { catalogue, store, signal, ...limits });
    if (run?.story) failure.story = { runId: run.id, replay: run.replay, events: run.story };
  }

  private shrink(failure: HuntFailure, found: FailingRun): Promise<FailingRun> {
    const { signal, catalogue } = this.environment;
    const { system, systemOptions, nodes } = this.options;
    const startedMs = Date.now();
    let attempts = 0;
    const stopped = new Promise<undefined>((resolve) => {
      signal.addEventListener('abort', () => resolve(undefined), { once: true });
    });
    return shrink(found, {
      attempt: async (options) => {
        attempts++;
        const run = await Promise.race([this.perform(options, true), stopped]);
        if (run?.violation === undefined || !isSameFailure(failure, run.violation)) return undefined;
        failure.headline = run.violation.headline;
        return { options, atUs: run.violation.atUs };
      },
      keptOptions: Object.keys(systemOptions),
      leastNodes: nodes ?? find('system', system, catalogue.systems).leastNodes ?? 1,
      mayContinue: () => !signal.aborted && attempts < SHRINKING.attempts && Date.now() - startedMs < SHRINKING.ms,
    });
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
