import { Worker } from 'node:worker_threads';
import type { RunOptions } from '../../store/run-record.js';
import { type HuntedRun, notPerformed } from '../hunt/hunted-run.js';

/** Sent to a worker. */
export interface RunRequest {
  readonly options: RunOptions;
}

/** What a worker needs to start. */
export interface RunWorkerSettings {
  /** The folder whose plugins the runs may use. */
  readonly folder: string;
}

/**
 * Real time after which a run is given up. Nodes of a faulty system may send each other messages without end while virtual
 * time stands still. Long enough for a busy machine.
 */
const LONGEST_RUN_MS = 300_000;

interface Task {
  readonly options: RunOptions;
  readonly urgent: boolean;
  readonly resolve: (run: HuntedRun | undefined) => void;
}

/** Performs simulated runs side by side, each on one of several worker threads. */
export class RunPool {
  private readonly queue: Task[] = [];
  private readonly workers = new Set<RunWorker>();
  private closed = false;

  constructor(
    private readonly size: number,
    private readonly settings: RunWorkerSettings,
  ) {}

  /**
   * Performs a run as soon as a worker is free. Never rejects: if the run cannot be performed, the result has an `error`.
   * After {@link close}, it stays pending. Undefined if {@link dropWaiting} was called before the run began.
   *
   * @param urgent whether the run goes before those that wait
   */
  run(options: RunOptions, urgent = false): Promise<HuntedRun | undefined> {
    return new Promise((resolve) => {
      const task = { options, urgent, resolve };
      if (urgent) this.queue.unshift(task);
      else this.queue.push(task);
      this.assign();
    });
  }

  /** Drops the runs that have not begun, except urgent ones. */
  dropWaiting(): void {
    const waiting = this.queue.splice(0);
    this.queue.push(...waiting.filter(({ urgent }) => urgent));
    for (const { urgent, resolve } of waiting) if (!urgent) resolve(undefined);
  }

  async close(): Promise<void> {
    this.closed = true;
    await Promise.all([...this.workers].map((worker) => worker.stop()));
  }

  private assign(): void {
    while (!this.closed && this.queue.length > 0) {
      const worker = [...this.workers].find((each) => each.isFree) ?? this.startWorker();
      if (worker === undefined) return;
      worker.perform(this.queue.shift() as Task);
    }
  }

  private startWorker(): RunWorker | undefined {
    if (this.workers.size >= this.size) return undefined;
    const worker: RunWorker = new RunWorker(
      this.settings,
      () => this.assign(),
      () => this.workers.delete(worker),
    );
    this.workers.add(worker);
    return worker;
  }
}

/** A thread that performs one run at a time. */
class RunWorker {
  private readonly worker: Worker;
  private task: Task | undefined;
  private timer: NodeJS.Timeout | undefined;

  constructor(
    settings: RunWorkerSettings,
    private readonly onFree: () => void,
    private readonly onEnd: () => void,
  ) {
    this.worker = startWorker(settings);
    this.worker.on('message', (run: HuntedRun) => this.finish(run));
    this.worker.on('error', (error: Error) => this.fail(error.message));
    this.worker.on('exit', (code) => this.fail(`the worker thread ended by itself, with code ${code}`));
  }

  get isFree(): boolean {
    return this.task === undefined;
  }

  perform(task: Task): void {
    this.task = task;
    this.timer = setTimeout(() => {
      this.fail(`the run did not end within ${LONGEST_RUN_MS / 1000} s`);
      void this.stop();
    }, LONGEST_RUN_MS);
    const request: RunRequest = { options: task.options };
    this.worker.postMessage(request);
  }

  async stop(): Promise<void> {
    clearTimeout(this.timer);
    this.worker.removeAllListeners('exit');
    await this.worker.terminate();
  }

  private finish(run: HuntedRun): void {
    clearTimeout(this.timer);
    const { task } = this;
    this.task = undefined;
    task?.resolve(run);
    this.onFree();
  }

  /** The thread is lost. The pool starts another one for the next run. */
  private fail(error: string): void {
    this.onEnd();
    this.finish(notPerformed(error));
  }
}

/** Starts the compiled worker program, or in a checkout its TypeScript source with tsx. */
function startWorker(settings: RunWorkerSettings): Worker {
  const fromSource = import.meta.url.endsWith('.ts');
  const program = new URL(fromSource ? './run-worker-from-source.mjs' : './run-worker.js', import.meta.url);
  return new Worker(program, {
    workerData: settings,
    // The worker must not inherit this process's flags, for example a test runner's loader.
    execArgv: [],
    // A run allocates some megabytes that live as long as it does. With more room, they are never copied.
    resourceLimits: { maxYoungGenerationSizeMb: 64 },
  });
}
