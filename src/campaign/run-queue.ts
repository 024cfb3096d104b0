import { type PluginFiles, pluginFilesOf } from '../catalogue/catalogue.js';
import { AssayError } from '../kernel/errors.js';
import type { Progress } from '../run/progress.js';
import { replayCommand } from '../run/replay-command.js';
import type { RunOptions } from '../store/run-record.js';
import { type EndedRun, performCampaignRun, type Trial } from './campaign-run.js';
import { ThreadPool } from './pool/thread-pool.js';
import type { CertifyEnvironment } from './strategies/matrix/certify.js';

export interface QueuedRun {
  readonly options: RunOptions;
  readonly trial?: Trial | undefined;
  /** Asked at the moment when the run would begin. */
  readonly mayBegin: () => boolean;
  /** Called only while all earlier runs have ended. */
  readonly onProgress: (progress: Progress) => void;
  /** Called in the order in which the runs were added, whichever ended first. */
  readonly onEnd: (ended: EndedRun) => void;
}

/**
 * Performs the runs of a campaign. Simulated runs go side by side on threads. Every other run has the machine to itself: one
 * in real time, whose nodes a busy core would delay, and one whose plugins exist only in this thread.
 */
export class RunQueue {
  private readonly jobs: number;
  private pool: ThreadPool | undefined;
  private readonly running = new Set<Promise<void>>();
  /** Runs whose `onEnd` was not called yet, oldest first. */
  private readonly begun: QueuedRun[] = [];
  /** The results of those that have ended; undefined if there is none. */
  private readonly ended = new Map<QueuedRun, EndedRun | undefined>();
  private readonly errors: unknown[] = [];

  constructor(private readonly environment: Pick<CertifyEnvironment, 'catalogue' | 'store' | 'signal' | 'jobs'>) {
    this.jobs = environment.jobs ?? 1;
  }

  /**
   * Resolves when the run has begun on a thread, or else when it has ended. After an interruption or an error, no run
   * begins. Wait for it before the next call. Never rejects: {@link finish} does.
   */
  async add(run: QueuedRun): Promise<void> {
    const { catalogue, signal } = this.environment;
    const plugins = this.jobs > 1 ? pluginFilesOf(run.options, catalogue) : undefined;
    if (plugins === undefined) await this.endThreads();
    while (this.running.size >= this.jobs) await Promise.race(this.running);
    if (signal.aborted || this.errors.length > 0 || !run.mayBegin()) return;
    this.begun.push(run);
    const keep = (error: unknown): undefined => void this.errors.push(error);
    const running: Promise<void> = this.perform(run, plugins)
      .catch(keep)
      .then((result) => this.end(run, result))
      .catch(keep)
      .finally(() => this.running.delete(running));
    this.running.add(running);
    if (plugins === undefined) await running;
  }

  /**
   * Waits for all runs that have begun. More may be added afterwards.
   *
   * @throws the first error of a run that could not start, of a thread that died, or of an `onEnd`
   */
  async finish(): Promise<void> {
    await this.endThreads();
    if (this.errors.length > 0) throw this.errors[0];
  }

  private async endThreads(): Promise<void> {
    await Promise.all(this.running);
    await this.pool?.close();
    this.pool = undefined;
  }

  private async perform(run: QueuedRun, plugins: PluginFiles | undefined): Promise<EndedRun> {
    const { catalogue, store } = this.environment;
    const { options, trial } = run;
    // Node warns if one signal has more than ten listeners.
    const signal = AbortSignal.any([this.environment.signal]);
    const onProgress = (progress: Progress): void => {
      if (this.begun[0] === run) run.onProgress(progress);
    };
    if (plugins) {
      this.pool ??= new ThreadPool(this.jobs);
      const job = { kind: 'campaign', options, trial, plugins, results: store.path } as const;
      const outcome = await this.pool.perform(job, { signal, onProgress });
      if (outcome.kind === 'lost') {
        throw new AssayError(
          'harness',
          `the thread of a run died: ${outcome.reason}`,
          `The other runs are kept, and --resume continues with them; --jobs 1 needs no threads. The run was: ${replayCommand(options)}`,
        );
      }
      if (outcome.kind === 'done' && outcome.result) return outcome.result;
      // A plugin may load on the main thread only. Any other reason why the run could not start is thrown here again.
    }
    return performCampaignRun(run, { catalogue, store, signal, onProgress });
  }

  private end(run: QueuedRun, result: EndedRun | undefined): void {
    const { begun, ended } = this;
    ended.set(run, result);
    for (let oldest = begun[0]; oldest && ended.has(oldest); oldest = begun[0]) {
      const own = ended.get(oldest);
      begun.shift();
      ended.delete(oldest);
      if (own) oldest.onEnd(own);
    }
  }
}
