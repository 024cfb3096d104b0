import { MessageChannel } from 'node:worker_threads';
import { Piscina } from 'piscina';
import { pluginFilesOf, traitsOf } from '../../catalogue/catalogue.js';
import { asPluginError, withPluginStack } from '../../catalogue/plugin-stack.js';
import { AssayError, messageOf } from '../../kernel/errors.js';
import { replayCommand } from '../../run/replay-command.js';
import { performRequest, type RequestEnvironment, type RunRequest } from '../run-request.js';
import { notPerformed, type RunSummary } from '../run-summary.js';
import type { Job } from './run-worker.js';

/** Where the runs of a campaign are performed. */
export interface Pool {
  /** Number of runs that may be under way together with this one, itself included. */
  width(request: RunRequest): number;
  /** @throws AssayError if the run cannot start, or if its thread dies. A run of a search gets a summary that says so instead. */
  perform(request: RunRequest, environment: RequestEnvironment): Promise<RunSummary>;
  close(): Promise<void>;
}

/** Real time after which the thread of a search's run is ended, because faulty nodes may compute without end. */
const LONGEST_RUN_MS = 600_000;

/** A run that has taken this long when its search ends was not merely cut off. It must not pass as one of many inconclusive runs. */
const SUSPECT_RUN_MS = 60_000;

/**
 * Performs runs on up to `threads` threads, which load the plugins from their files. The calling thread performs the others, one at a
 * time: a run in real time, whose nodes a busy core would delay, and one whose plugins exist only in memory.
 */
export class RunPool implements Pool {
  private piscina: Piscina<Job, RunSummary | undefined> | undefined;

  constructor(
    private readonly threads: number,
    private readonly catalogue: RequestEnvironment['catalogue'],
  ) {}

  width(request: RunRequest): number {
    // With a second short run waiting, no thread is idle while the next one is drawn.
    return this.filesOf(request) ? this.threads * (request.observes ? 2 : 1) : 1;
  }

  async perform(request: RunRequest, environment: RequestEnvironment): Promise<RunSummary> {
    const plugins = this.filesOf(request);
    const startMs = performance.now();
    try {
      // A plugin may load on the main thread only. Any other reason why the run could not start is thrown here again.
      const summary =
        plugins && (await this.onThread({ request, plugins, results: environment.store.path }, environment));
      return summary ?? (await performRequest(request, environment));
    } catch (error) {
      if (!request.observes) throw error;
      const { aborted } = environment.signal;
      return aborted && plugins && performance.now() - startMs > SUSPECT_RUN_MS
        ? notPerformed(request, `the run did not end within ${SUSPECT_RUN_MS / 1000} s`, false)
        : notPerformed(request, messageOf(error), aborted);
    }
  }

  async close(): Promise<void> {
    await this.piscina?.destroy();
  }

  private filesOf({ options }: RunRequest): Job['plugins'] | undefined {
    const isPossible = this.threads > 0 && traitsOf(options.backend, this.catalogue).sideBySide;
    return isPossible ? pluginFilesOf(options, this.catalogue) : undefined;
  }

  private async onThread(job: Job, { signal, onProgress }: RequestEnvironment): Promise<RunSummary | undefined> {
    this.piscina ??= startThreads(this.threads);
    // A search has no use for the progress of its runs, or for half a run.
    const channel = job.request.observes ? undefined : new MessageChannel();
    const kill = new AbortController();
    const timer = channel
      ? undefined
      : setTimeout(() => kill.abort(`the run did not end within ${LONGEST_RUN_MS / 1000} s`), LONGEST_RUN_MS);
    const stop = () => (channel ? channel.port1.postMessage('stop') : kill.abort('the run was interrupted'));
    channel?.port1.on('message', onProgress);
    if (signal.aborted) stop();
    signal.addEventListener('abort', stop);
    try {
      const port = channel?.port2;
      return await this.piscina.run({ ...job, port }, { transferList: port ? [port] : [], signal: kill.signal });
    } catch (error) {
      const ofPlugin = asPluginError(error);
      throw new AssayError(
        'harness',
        kill.signal.reason ?? `the thread of a run died: ${ofPlugin ? withPluginStack(ofPlugin) : messageOf(error)}`,
        `The other runs are kept, and --resume continues with them; --jobs 1 needs no threads. The run was: ${replayCommand(job.request.options)}`,
      );
    } finally {
      clearTimeout(timer);
      signal.removeEventListener('abort', stop);
      channel?.port1.close();
    }
  }
}

/** Each thread runs the compiled worker program, or in a checkout its TypeScript source. */
function startThreads(threads: number): Piscina<Job, RunSummary | undefined> {
  const program = import.meta.url.endsWith('.ts') ? './run-worker-from-source.mjs' : './run-worker.js';
  const piscina = new Piscina<Job, RunSummary | undefined>({
    filename: new URL(program, import.meta.url).href,
    // Only up to the minimum is a thread that died replaced. Without one, the runs that wait would never begin.
    minThreads: threads,
    maxThreads: threads,
    atomics: 'disabled',
    recordTiming: false,
    // A thread must not inherit this process's flags, for example a test runner's loader.
    execArgv: [],
    // A run allocates some megabytes that live as long as it does. With more room, they are never copied.
    resourceLimits: { maxYoungGenerationSizeMb: 64 },
  });
  // A thread that dies between two runs is replaced, and no run is lost.
  return piscina.on('error', () => {});
}
