import { MessageChannel } from 'node:worker_threads';
import type { ConcurrencyLimit } from '../../../backends/cluster.js';
import { isConcurrentRealTime } from '../../../core/contracts/traits.js';
import { AssayError, messageOf } from '../../../core/kernel/errors.js';
import { countEpisodes } from '../../../results/store/run-record.js';
import { pluginFilesOf, traitsOf } from '../../../run/catalogue/catalogue.js';
import { asPluginError, withPluginStack } from '../../../run/catalogue/plugin-stack.js';
import { AdmissionControl, SERVER_ADMISSION } from '../../../run/context/machine/admission-control.js';
import { recordedError } from '../../../run/record/recorded-error.js';
import { replayCommand } from '../../../run/record/replay-command.js';
import { performRequest, type RequestEnvironment } from '../perform-request.js';
import type { RunRequest } from '../run-request.js';
import { type RunSummary, summaryOfAbandoned, summaryOfUnstarted } from '../run-summary.js';
import type { RunJob, ShrinkJob, ShrinkJobResult, WorkerUpdate } from './run-worker.js';
import { startThreads, type ThreadPool as ThreadsOf } from './threads.js';

export interface PoolEnvironment extends RequestEnvironment {
  /** When aborted, terminates the thread of a simulated run, unless the run has found a violation. */
  readonly overdue?: AbortSignal;
}

/** Where the runs of a campaign are performed. */
export interface Pool {
  /** How many runs may be in progress at once, including this one. For real-time runs, it follows the machine's load. */
  width(request: RunRequest): number;
  /** @throws AssayError if the run cannot start, or if its thread dies. A run of a search gets a summary that says so instead. */
  perform(request: RunRequest, environment: PoolEnvironment): Promise<RunSummary>;
  /** Its threads for simulated runs, if no run is in progress. They have loaded and compiled what the shrinker needs. */
  idleThreads?(): ThreadsOf<ShrinkJob, ShrinkJobResult> | undefined;
  close(): Promise<void>;
}

/** Wall-clock timeout for the thread of a search's run, because faulty nodes may loop forever. */
const LONGEST_RUN_MS = 600_000;

/**
 * A run that has taken this long when its search ends, and that ignores the request to stop, probably hangs. It is
 * reported as an error, so that it does not hide among the inconclusive runs.
 */
const SUSPECT_RUN_MS = 60_000;

/** How long an idle thread is kept for reuse. Starting a thread costs as much CPU time as a real-time run. */
const IDLE_MS = 120_000;

/** The cores that the simulator leaves to the runs in real time beside it. It keeps one in any case. */
const SPARED_CORES = 2;

type Threads = ThreadsOf<RunJob, RunSummary | undefined>;

/**
 * Decides on which thread each run is performed.
 *
 * Simulated runs share up to `threads` worker threads, which load the plugins from their files. A real-time run gets
 * its own thread when the machine has headroom, so that one run's checkers do not delay another's messages. So does a
 * run on servers, if its backend can share the machine.
 *
 * The calling thread performs all other runs sequentially, such as those whose plugins exist only in memory.
 */
export class RunPool implements Pool {
  private computing: Threads | undefined;
  private waiting: Threads | undefined;
  /** How many runs are in progress that take real time, and how many of those share the machine with others. */
  private real = 0;
  private admitted = 0;
  private inProgress = 0;
  /** How each backend shares the machine. An entry is added at the backend's first run. */
  private readonly shared = new Map<string, ConcurrencyLimit & { readonly headroom: AdmissionControl }>();

  constructor(
    private readonly threads: number,
    private readonly catalogue: RequestEnvironment['catalogue'],
    private readonly headroom = new AdmissionControl(1),
  ) {}

  width(request: RunRequest): number {
    if (!this.filesOf(request) || this.real > this.admitted) return 1;
    const headroom = this.headroomOf(request);
    if (headroom) return this.admitted + (headroom.hasRoom() ? 1 : 0);
    if (this.admitted > 0) return Math.min(this.threads, this.admitted + Math.max(1, this.threads - SPARED_CORES));
    // Queue a second short run per thread, so that no thread is idle while the next run is drawn.
    return this.threads * (request.observes && countEpisodes(request.options) === 0 ? 2 : 1);
  }

  async perform(request: RunRequest, environment: PoolEnvironment): Promise<RunSummary> {
    const real = traitsOf(request.options.backend, this.catalogue).virtualTime ? 0 : 1;
    this.real += real;
    this.inProgress++;
    try {
      await this.share(request.options.backend);
      const headroom = this.headroomOf(request);
      if (!headroom) return await this.performNow(request, environment);
      this.admitted++;
      return await headroom.perform(() => this.performNow(request, environment)).finally(() => this.admitted--);
    } finally {
      this.real -= real;
      this.inProgress--;
    }
  }

  idleThreads(): ThreadsOf<ShrinkJob, ShrinkJobResult> | undefined {
    // `run-worker.ts` takes both kinds of job.
    return this.inProgress === 0 ? (this.computing as ThreadsOf<ShrinkJob, ShrinkJobResult> | undefined) : undefined;
  }

  async close(): Promise<void> {
    await Promise.all([this.computing?.destroy(), this.waiting?.destroy()]);
    for (const sharing of this.shared.values()) sharing.close();
  }

  private async share(name: string): Promise<void> {
    if (this.shared.has(name) || this.headroom.most === 1) return;
    // Ignore errors here: the run itself reports a backend that does not answer.
    const sharing = await this.catalogue.backends
      .get(name)
      ?.share?.()
      .catch(() => undefined);
    if (!sharing) return;
    this.shared.set(name, {
      ...sharing,
      headroom: new AdmissionControl(Math.min(sharing.most, this.headroom.most), SERVER_ADMISSION),
    });
  }

  private async performNow(request: RunRequest, environment: PoolEnvironment): Promise<RunSummary> {
    const plugins = this.filesOf(request);
    const isAmongServers = plugins !== undefined && this.shared.has(request.options.backend);
    const startMs = performance.now();
    const untilMs = Date.now() + (environment.leftMs?.() ?? Number.POSITIVE_INFINITY);
    try {
      // If the run cannot start on a worker, `onThread` returns undefined and the run is retried on this thread. Some
      // plugins load only on the main thread; if the cause was something else, the retry throws that error.
      const summary =
        plugins &&
        (await this.onThread(
          { request, plugins, results: environment.store.path, origin: environment.origin, isAmongServers, untilMs },
          environment,
        ));
      return summary ?? (await performRequest(request, { ...environment, isAmongServers }));
    } catch (error) {
      const { signal, overdue } = environment;
      const wasEnded = overdue?.aborted === true && plugins !== undefined && !this.waits(request);
      if (wasEnded && performance.now() - startMs > SUSPECT_RUN_MS && request.observes)
        return summaryOfUnstarted(request, `the run did not end within ${SUSPECT_RUN_MS / 1000} s`, false);
      if (wasEnded) return summaryOfAbandoned(request);
      if (!request.observes) throw error;
      return { ...summaryOfUnstarted(request, messageOf(error), signal.aborted), error: recordedError(error) };
    }
  }

  /**
   * The headroom that decides when this real-time run may start beside others. Undefined for a run that needs the
   * machine alone, and for a simulated one.
   */
  private headroomOf({ options: { backend }, alone }: RunRequest): AdmissionControl | undefined {
    if (isConcurrentRealTime(traitsOf(backend, this.catalogue))) return this.headroom;
    const { headroom } = this.shared.get(backend) ?? {};
    return headroom && headroom.most > 1 && !alone ? headroom : undefined;
  }

  private waits(request: RunRequest): boolean {
    return this.headroomOf(request) !== undefined;
  }

  private filesOf(request: RunRequest): RunJob['plugins'] | undefined {
    const { sideBySide } = traitsOf(request.options.backend, this.catalogue);
    const hasThreads = (sideBySide && this.threads > 0) || (this.waits(request) && this.headroom.most > 1);
    return hasThreads ? pluginFilesOf(request.options, this.catalogue) : undefined;
  }

  private threadsFor(request: RunRequest): Threads {
    if (this.waits(request)) {
      this.waiting ??= startThreads({ minThreads: 1, maxThreads: this.headroom.most, idleTimeout: IDLE_MS });
      return this.waiting;
    }
    this.computing ??= startThreads({
      // Set the minimum to the maximum, because Piscina replaces dead threads only up to `minThreads`. With no thread
      // left, queued runs would never start.
      minThreads: this.threads,
      maxThreads: this.threads,
      // A run allocates some megabytes that live until it ends. With a larger young generation, the garbage collector
      // never copies them.
      resourceLimits: { maxYoungGenerationSizeMb: 64 },
    });
    return this.computing;
  }

  private async onThread(job: RunJob, environment: PoolEnvironment): Promise<RunSummary | undefined> {
    const { signal, overdue, onProgress, onViolation } = environment;
    const threads = this.threadsFor(job.request);
    // Real nodes need an orderly shutdown, so their thread is never terminated.
    const computes = !this.waits(job.request);
    const { port1: news, port2: port } = new MessageChannel();
    const kill = new AbortController();
    const timer =
      computes && job.request.observes
        ? setTimeout(() => kill.abort(`the run did not end within ${LONGEST_RUN_MS / 1000} s`), LONGEST_RUN_MS)
        : undefined;
    let hasViolation = false;
    const stop = () => news.postMessage('stop');
    const giveUp = () => computes && !hasViolation && kill.abort('the run was interrupted');
    const started = job.isAmongServers ? this.headroomOf(job.request)?.noteStarting() : undefined;
    news.on('message', (message: WorkerUpdate) => {
      if ('phase' in message) {
        if (message.phase !== 'starting') started?.();
        return onProgress(message);
      }
      hasViolation = true;
      onViolation?.(message);
    });
    if (signal.aborted) stop();
    if (overdue?.aborted) giveUp();
    signal.addEventListener('abort', stop);
    overdue?.addEventListener('abort', giveUp);
    try {
      return await threads.run({ ...job, port }, { transferList: [port], signal: kill.signal });
    } catch (error) {
      const ofPlugin = asPluginError(error);
      // A search has threads even for one job.
      const withoutThreads = job.request.observes ? '' : '; --jobs 1 needs no threads';
      throw new AssayError(
        'harness',
        kill.signal.reason ?? `the thread of a run died: ${ofPlugin ? withPluginStack(ofPlugin) : messageOf(error)}`,
        `The other runs are kept, and --resume continues the campaign${withoutThreads}. To repeat this run: ${replayCommand(job.request.options)}`,
      );
    } finally {
      started?.();
      clearTimeout(timer);
      signal.removeEventListener('abort', stop);
      overdue?.removeEventListener('abort', giveUp);
      news.close();
    }
  }
}
