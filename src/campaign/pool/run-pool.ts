import { MessageChannel } from 'node:worker_threads';
import { Piscina } from 'piscina';
import type { Sharing } from '../../backends/cluster.js';
import { mostlyWaits } from '../../core/contracts/traits.js';
import { AssayError, messageOf } from '../../core/kernel/errors.js';
import { pluginFilesOf, traitsOf } from '../../run/catalogue/catalogue.js';
import { asPluginError, withPluginStack } from '../../run/catalogue/plugin-stack.js';
import { Headroom, OF_SERVERS } from '../../run/machine/headroom.js';
import { replayCommand } from '../../run/record/replay-command.js';
import { performRequest, type RequestEnvironment } from '../perform-request.js';
import type { RunRequest } from '../run-request.js';
import { givenUp, notPerformed, type RunSummary } from '../run-summary.js';
import type { Job, News } from './run-worker.js';

export interface PoolEnvironment extends RequestEnvironment {
  /** Ends the thread of a simulated run, unless that has found a violation. */
  readonly overdue?: AbortSignal;
}

/** Where the runs of a campaign are performed. */
export interface Pool {
  /** How many runs may be in progress at once, including this one. For real-time runs, it follows the machine's load. */
  width(request: RunRequest): number;
  /** @throws AssayError if the run cannot start, or if its thread dies. A run of a search gets a summary that says so instead. */
  perform(request: RunRequest, environment: PoolEnvironment): Promise<RunSummary>;
  close(): Promise<void>;
}

/** Real time after which the thread of a search's run is ended, because faulty nodes may compute without end. */
const LONGEST_RUN_MS = 600_000;

/** A run that has taken this long when its search ends, and does not heed that, was not merely cut off. It must not pass as one of many inconclusive runs. */
const SUSPECT_RUN_MS = 60_000;

/** Starting a thread costs as much CPU time as a real-time run, so idle threads are reused. */
const IDLE_MS = 120_000;

type Threads = Piscina<Job, RunSummary | undefined>;

/**
 * Performs simulated runs on up to `threads` threads, which load the plugins from their files. A real-time run gets a thread
 * of its own when there is headroom, so that the checkers of one run delay no messages of another. So does a run on servers whose
 * backend can share the machine. The calling thread performs the others, one at a time, such as a run whose plugins exist only in memory.
 */
export class RunPool implements Pool {
  private computing: Threads | undefined;
  private waiting: Threads | undefined;
  /** How many real-time runs are in progress. */
  private admitted = 0;
  /** By backend, from its first run on. */
  private readonly shared = new Map<string, Sharing & { readonly headroom: Headroom }>();

  constructor(
    private readonly threads: number,
    private readonly catalogue: RequestEnvironment['catalogue'],
    private readonly headroom = new Headroom(1),
  ) {}

  width(request: RunRequest): number {
    if (!this.filesOf(request)) return 1;
    const headroom = this.headroomOf(request);
    if (headroom) return this.admitted + (headroom.hasRoom() ? 1 : 0);
    // With a second short run waiting, no thread is idle while the next one is drawn.
    return this.threads * (request.observes ? 2 : 1);
  }

  async perform(request: RunRequest, environment: PoolEnvironment): Promise<RunSummary> {
    await this.share(request.options.backend);
    const headroom = this.headroomOf(request);
    if (!headroom) return await this.performNow(request, environment);
    this.admitted++;
    return await headroom.perform(() => this.performNow(request, environment)).finally(() => this.admitted--);
  }

  async close(): Promise<void> {
    await Promise.all([this.computing?.destroy(), this.waiting?.destroy()]);
    for (const sharing of this.shared.values()) sharing.close();
  }

  private async share(name: string): Promise<void> {
    if (this.shared.has(name) || this.headroom.most === 1) return;
    // The run itself reports a backend that does not answer.
    const sharing = await this.catalogue.backends
      .get(name)
      ?.share?.()
      .catch(() => undefined);
    if (!sharing) return;
    this.shared.set(name, {
      ...sharing,
      headroom: new Headroom(Math.min(sharing.most, this.headroom.most), OF_SERVERS),
    });
  }

  private async performNow(request: RunRequest, environment: PoolEnvironment): Promise<RunSummary> {
    const plugins = this.filesOf(request);
    const isAmongServers = plugins !== undefined && this.shared.has(request.options.backend);
    const startMs = performance.now();
    const untilMs = Date.now() + (environment.leftMs?.() ?? Number.POSITIVE_INFINITY);
    try {
      // A plugin may load on the main thread only. Any other reason why the run could not start is thrown here again.
      const summary =
        plugins &&
        (await this.onThread(
          { request, plugins, results: environment.store.path, isAmongServers, untilMs },
          environment,
        ));
      return summary ?? (await performRequest(request, { ...environment, isAmongServers }));
    } catch (error) {
      const { signal, overdue } = environment;
      const wasEnded = overdue?.aborted === true && plugins !== undefined && !this.waits(request);
      if (wasEnded && performance.now() - startMs > SUSPECT_RUN_MS && request.observes)
        return notPerformed(request, `the run did not end within ${SUSPECT_RUN_MS / 1000} s`, false);
      if (wasEnded) return givenUp(request);
      if (!request.observes) throw error;
      return notPerformed(request, messageOf(error), signal.aborted);
    }
  }

  /** What admits a run in real time beside others. Undefined for one that runs alone, and for a simulated one. */
  private headroomOf({ options: { backend }, alone }: RunRequest): Headroom | undefined {
    if (mostlyWaits(traitsOf(backend, this.catalogue))) return this.headroom;
    const { headroom } = this.shared.get(backend) ?? {};
    return headroom && headroom.most > 1 && !alone ? headroom : undefined;
  }

  private waits(request: RunRequest): boolean {
    return this.headroomOf(request) !== undefined;
  }

  private filesOf(request: RunRequest): Job['plugins'] | undefined {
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
      // Only up to the minimum is a thread that died replaced. Without one, the runs that wait would never begin.
      minThreads: this.threads,
      maxThreads: this.threads,
      // A run allocates some megabytes that live as long as it does. With more room, they are never copied.
      resourceLimits: { maxYoungGenerationSizeMb: 64 },
    });
    return this.computing;
  }

  private async onThread(job: Job, environment: PoolEnvironment): Promise<RunSummary | undefined> {
    const { signal, overdue, onProgress, onViolation } = environment;
    const threads = this.threadsFor(job.request);
    // Real nodes must be stopped in order, so their thread is never ended.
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
    news.on('message', (message: News) => {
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
      throw new AssayError(
        'harness',
        kill.signal.reason ?? `the thread of a run died: ${ofPlugin ? withPluginStack(ofPlugin) : messageOf(error)}`,
        `The other runs are kept, and --resume continues with them; --jobs 1 needs no threads. The run was: ${replayCommand(job.request.options)}`,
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

/** Each thread runs the compiled worker program, or in a checkout its TypeScript source. */
function startThreads(limits: ConstructorParameters<typeof Piscina>[0]): Threads {
  const program = import.meta.url.endsWith('.ts') ? './run-worker-from-source.mjs' : './run-worker.js';
  const piscina = new Piscina<Job, RunSummary | undefined>({
    filename: new URL(program, import.meta.url).href,
    ...limits,
    atomics: 'disabled',
    recordTiming: false,
    // A thread must not inherit this process's flags, for example a test runner's loader.
    execArgv: [],
  });
  // A thread that dies between two runs is replaced, and no run is lost.
  return piscina.on('error', () => {});
}
