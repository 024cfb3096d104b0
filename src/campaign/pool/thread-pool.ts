import { Worker } from 'node:worker_threads';
import { asPluginError, withPluginStack } from '../../catalogue/plugin-stack.js';
import { messageOf } from '../../kernel/errors.js';
import type { Progress } from '../../run/progress.js';
import type { FromWorker, Job, ResultOf, ToWorker } from './jobs.js';

/** How a job ended. `lost`: its thread died or took too long. `dropped`: it never began. */
export type Outcome<Result> =
  | { readonly kind: 'done'; readonly result: Result }
  | { readonly kind: 'lost'; readonly reason: string }
  | { readonly kind: 'dropped' };

export interface JobOptions {
  /** Whether the job goes before those that wait. */
  readonly urgent?: boolean;
  /** Real time after which the job's thread is ended. Default: none. */
  readonly limitMs?: number;
  /** Asks the job to end early. It still has a result. */
  readonly signal?: AbortSignal;
  readonly onProgress?: (progress: Progress) => void;
}

interface Task extends JobOptions {
  readonly job: Job;
  readonly resolve: (outcome: Outcome<unknown>) => void;
}

/** Performs jobs side by side, each on one of at most `size` threads. A thread starts when it is first needed. */
export class ThreadPool {
  private readonly queue: Task[] = [];
  private readonly threads = new Set<Thread>();
  private closed = false;

  constructor(readonly size: number) {}

  /** Performs a job as soon as a thread is free. After {@link close}, it stays pending. */
  perform<Given extends Job>(job: Given, options: JobOptions): Promise<Outcome<ResultOf[Given['kind']]>> {
    return new Promise((resolve) => {
      const task = { ...options, job, resolve: resolve as Task['resolve'] };
      if (task.urgent) this.queue.unshift(task);
      else this.queue.push(task);
      this.assign();
    });
  }

  /** Drops the jobs that have not begun, except urgent ones. */
  dropWaiting(): void {
    const waiting = this.queue.splice(0);
    this.queue.push(...waiting.filter(({ urgent }) => urgent));
    for (const { urgent, resolve } of waiting) if (!urgent) resolve({ kind: 'dropped' });
  }

  async close(): Promise<void> {
    this.closed = true;
    await Promise.all([...this.threads].map((thread) => thread.stop()));
  }

  private assign(): void {
    while (!this.closed && this.queue.length > 0) {
      const thread = [...this.threads].find((each) => each.isFree) ?? this.startThread();
      if (thread === undefined) return;
      thread.perform(this.queue.shift() as Task);
    }
  }

  private startThread(): Thread | undefined {
    if (this.threads.size >= this.size) return undefined;
    const thread: Thread = new Thread(
      () => this.assign(),
      () => this.threads.delete(thread),
    );
    this.threads.add(thread);
    return thread;
  }
}

/** Performs one job at a time. */
class Thread {
  private readonly worker = startWorker();
  private task: Task | undefined;
  private timer: NodeJS.Timeout | undefined;
  private readonly abort = (): void => this.send({ kind: 'abort' });

  constructor(
    private readonly onFree: () => void,
    private readonly onEnd: () => void,
  ) {
    this.worker.on('message', (message: FromWorker) => {
      if (message.kind === 'progress') this.task?.onProgress?.(message.progress);
      else this.finish(message);
    });
    this.worker.on('error', (error) => {
      const ofPlugin = asPluginError(error);
      this.fail(ofPlugin ? withPluginStack(ofPlugin) : messageOf(error));
    });
    this.worker.on('exit', (code) => this.fail(`the worker thread ended by itself, with code ${code}`));
  }

  get isFree(): boolean {
    return this.task === undefined;
  }

  perform(task: Task): void {
    const { job, limitMs, signal } = task;
    this.send(job);
    this.task = task;
    if (signal?.aborted) this.abort();
    signal?.addEventListener('abort', this.abort);
    if (limitMs === undefined) return;
    this.timer = setTimeout(() => {
      this.fail(`the run did not end within ${limitMs / 1000} s`);
      void this.stop();
    }, limitMs);
  }

  async stop(): Promise<void> {
    clearTimeout(this.timer);
    this.worker.removeAllListeners('exit');
    await this.worker.terminate();
  }

  private send(message: ToWorker): void {
    this.worker.postMessage(message);
  }

  private finish(outcome: Outcome<unknown>): void {
    clearTimeout(this.timer);
    const { task } = this;
    this.task = undefined;
    task?.signal?.removeEventListener('abort', this.abort);
    task?.resolve(outcome);
    this.onFree();
  }

  /** The thread is lost. The pool starts another one for the next job. */
  private fail(reason: string): void {
    this.onEnd();
    this.finish({ kind: 'lost', reason });
  }
}

/** Starts the compiled worker program, or in a checkout its TypeScript source with tsx. */
function startWorker(): Worker {
  const fromSource = import.meta.url.endsWith('.ts');
  const program = new URL(fromSource ? './run-worker-from-source.mjs' : './run-worker.js', import.meta.url);
  return new Worker(program, {
    // The worker must not inherit this process's flags, for example a test runner's loader.
    execArgv: [],
    // A run allocates some megabytes that live as long as it does. With more room, they are never copied.
    resourceLimits: { maxYoungGenerationSizeMb: 64 },
  });
}
