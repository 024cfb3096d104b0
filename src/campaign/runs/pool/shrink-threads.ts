import { MessageChannel } from 'node:worker_threads';
import type { RunOptions } from '../../../results/store/run-record.js';
import type { FailureId } from '../../../results/verdict/failure.js';
import { type Catalogue, hasGuests, pluginFilesOf } from '../../../run/catalogue/catalogue.js';
import {
  type AttemptEnvironment,
  type AttemptThreads,
  attemptToReproduce,
  type FailingRun,
} from '../../shrink/attempt.js';
import type { ShrinkJob, ShrinkJobResult } from './run-worker.js';
import { startThreads, type ThreadPool } from './threads.js';

/**
 * Tries the candidates of guests on other threads. A run of guests blocks its thread for seconds, and the main thread
 * must stay free to notice Ctrl-C.
 *
 * While one thread tries a candidate, the others try those that follow if it does not fail. The shrinker still takes the
 * results in its own order, so it finds the same run on any number of cores.
 */
export class ShrinkThreads implements AttemptThreads {
  private threads: ThreadPool<ShrinkJob, ShrinkJobResult> | undefined;
  private readonly begun = new Map<string, Promise<ShrinkJobResult | undefined>>();
  private busy = 0;
  private readonly closed = new AbortController();

  /**
   * @param ahead how many candidates are tried before their turn
   * @param traces false if runs are judged as if the nodes recorded no traces
   * @param borrowed threads to use in place of new ones. They stay alive.
   */
  private constructor(
    readonly ahead: number,
    private readonly traces: boolean | undefined,
    private readonly borrowed: ThreadPool<ShrinkJob, ShrinkJobResult> | undefined,
  ) {}

  /** Undefined unless the nodes are guests: other runs take less time than starting a thread. */
  static of(
    run: RunOptions,
    jobs: number,
    catalogue: Catalogue,
    traces?: boolean,
    borrowed?: ThreadPool<ShrinkJob, ShrinkJobResult>,
  ): ShrinkThreads | undefined {
    return hasGuests(run, catalogue) ? new ShrinkThreads(jobs - 1, traces, borrowed) : undefined;
  }

  async attempt<Options extends RunOptions>(
    options: Options,
    upcoming: readonly Options[],
    failure: FailureId,
    environment: AttemptEnvironment,
  ): Promise<FailingRun<Options> | undefined> {
    const { store, signal, onStored } = environment;
    let own = store ? undefined : this.begun.get(JSON.stringify(options));
    if (own === undefined) {
      own = this.onThread(options, failure, environment);
      this.begun.clear();
      for (const next of upcoming.slice(0, this.ahead - this.busy)) this.beginEarly(next, failure, environment);
    }
    const attempted = await own;
    // If a thread fails, or the plugins have no files, this thread tries the run itself.
    if (attempted === undefined)
      return signal.aborted ? undefined : await attemptToReproduce(options, failure, environment);
    if (attempted.stored) onStored?.(attempted.stored);
    return attempted.failing && { ...attempted.failing, options };
  }

  async close(): Promise<void> {
    // Candidates that were begun early may still be running.
    if (this.borrowed) this.closed.abort();
    else await this.threads?.destroy();
  }

  private beginEarly(options: RunOptions, failure: FailureId, environment: AttemptEnvironment): void {
    this.busy++;
    const result = this.onThread(options, failure, { ...environment, onProgress: () => {} });
    this.begun.set(JSON.stringify(options), result);
    void result.then(() => this.busy--);
  }

  private async onThread(
    options: RunOptions,
    failure: FailureId,
    { catalogue, store, signal, limits, needsOnlyVerdict, orElse, origin, onProgress = () => {} }: AttemptEnvironment,
  ): Promise<ShrinkJobResult | undefined> {
    const plugins = pluginFilesOf(options, catalogue);
    if (plugins === undefined) return undefined;
    this.threads ??= this.borrowed ?? startThreads({ minThreads: this.ahead + 1, maxThreads: this.ahead + 1 });
    const untilMs = Date.now() + (limits?.leftMs?.() ?? Number.POSITIVE_INFINITY);
    const { port1: news, port2: port } = new MessageChannel();
    const job = { options, failure, plugins, untilMs, port, results: store?.path, traces: this.traces };
    news.on('message', onProgress);
    // A thread that writes a folder is asked to stop, and removes the folder. Any other is terminated.
    const stop = () => news.postMessage('stop');
    signal.addEventListener('abort', stop);
    try {
      return await this.threads.run(
        {
          ...job,
          needsOnlyVerdict,
          orElse,
          origin,
          limits: { afterLoadUs: limits?.afterLoadUs, repeats: limits?.repeats },
        },
        { transferList: [port], ...(!store && { signal: AbortSignal.any([signal, this.closed.signal]) }) },
      );
    } catch {
      return undefined;
    } finally {
      signal.removeEventListener('abort', stop);
      news.close();
    }
  }
}
