import { setImmediate } from 'node:timers/promises';
import type { Worker } from 'node:worker_threads';
import type { RoundResult } from '../linearizability-checker/resumable-check.js';
import { monotonicMs, type WorkerReply, type WorkerRequest } from './messages.js';
import {
  budgetOf,
  isPastFirstRound,
  largestJob,
  leastTriedJob,
  type PartitionJob,
  type PoolThread,
  roundsOf,
} from './schedule.js';

/** The interface through which the main thread does a worker's job, by direct calls instead of messages. */
export interface MainThreadWork {
  readonly overdue: boolean;
  allow(partition: number, configurations: number): void;
  /** Continues a partition for about this many configurations. */
  turn(partition: number, configurations: number): RoundResult;
  forget(partition: number): void;
}

export interface WorkerPoolOptions {
  /** Number of threads, including the main thread if it takes part. */
  readonly size: number;
  /** Absent if the main thread must not run the model. */
  readonly mainThread?: MainThreadWork;
  readonly start: () => Worker;
  /** Time limit, on the clock of {@link monotonicMs}. Partitions not decided by then stay undecided. */
  readonly endMs: number;
  /** After the time limit, workers have this long to stop by themselves. */
  readonly graceMs: number;
  /** The model's name, for error messages. */
  readonly model: string;
}

/** Number of configurations after which the main thread handles messages. */
const SLICE = 10_000;
/** The longest delay that `setTimeout` supports. */
const LONGEST_TIMER_MS = 2 ** 31 - 1;

/**
 * Decides partitions on several threads, until all are decided, one is illegal, or time is up. Partitions take turns,
 * so that hard ones do not delay the discovery of an easy violation. A paused partition stays with the thread that
 * began it. Only a thread that has nothing else to do takes it over, and then starts it from the beginning.
 *
 * The main thread takes part, because it already has the history and its code is already compiled. Between slices it
 * handles messages.
 */
export class WorkerPool {
  private readonly threads = new Set<PoolThread>();
  private readonly timer: NodeJS.Timeout | undefined;
  private readonly ended: Promise<void>;
  private resolve: () => void = () => {};
  private reject: (error: unknown) => void = () => {};
  private over = false;
  /** A violation was found, and a worker is still explaining it. */
  private violated = false;
  /** Wakes the main thread if it is waiting for a job. */
  private wakeMainThread: () => void = () => {};

  constructor(
    private readonly jobs: readonly PartitionJob[],
    private readonly options: WorkerPoolOptions,
  ) {
    this.ended = new Promise((resolve, reject) => {
      this.resolve = resolve;
      this.reject = reject;
    });
    const leftMs = options.endMs + options.graceMs - monotonicMs();
    if (leftMs < LONGEST_TIMER_MS) this.timer = setTimeout(() => this.finish(), Math.max(0, leftMs));
  }

  /** Stores the results in the jobs. @throws Error if a worker threw one; the message names the model and the key */
  run(): Promise<void> {
    const { mainThread: here, size } = this.options;
    const mainThread: PoolThread | undefined = here && { worker: undefined, job: undefined };
    if (mainThread) for (const job of this.jobs) if (job.startedOnMainThread) job.rounds.set(mainThread, 0);
    if (mainThread) this.threads.add(mainThread);
    while (this.threads.size < Math.min(size, this.jobs.length)) this.addWorker();
    for (const thread of [...this.threads]) if (thread.worker) this.guard(() => this.assignJob(thread));
    if (here && mainThread) this.workOnMainThread(here, mainThread).catch((error: unknown) => this.finish(error));
    return this.ended;
  }

  /** The main thread's part of the work. */
  private async workOnMainThread(here: MainThreadWork, thread: PoolThread): Promise<void> {
    while (!this.over && !this.violated) {
      const job = this.takeJob(thread)?.job;
      if (job === undefined) {
        if (this.idle) this.finish();
        else {
          await new Promise<void>((resolve) => {
            this.wakeMainThread = resolve;
          });
        }
        continue;
      }
      here.allow(job.partition, budgetOf(thread, job));
      let outcome: RoundResult = 'going';
      while (outcome === 'going' && !job.ended && !here.overdue) {
        outcome = here.turn(job.partition, SLICE);
        await setImmediate();
        if (this.over || this.violated) return;
      }
      if (outcome === 'illegal') this.finish();
      else this.pause(thread, job, !job.ended && (outcome === 'legal' || outcome === 'unknown'));
    }
  }

  /** Starts a worker. It has no job yet. */
  private addWorker(): PoolThread {
    const worker = this.options.start();
    const thread: PoolThread = { worker, job: undefined };
    this.threads.add(thread);
    worker.on('message', (answer: WorkerReply) => this.guard(() => this.receive(thread, answer)));
    worker.on('messageerror', (error) => this.fail(thread.job, error));
    worker.on('error', (error) => this.guard(() => this.handleError(thread, error)));
    worker.on('exit', (code) => {
      if (this.threads.delete(thread))
        this.fail(thread.job, new Error(`the worker thread exited unexpectedly, with exit code ${code}`));
    });
    return thread;
  }

  /** Gives a free worker its next job. */
  private assignJob(thread: PoolThread): void {
    const taken = this.takeJob(thread);
    if (taken === undefined) {
      if (this.idle) this.finish();
      return;
    }
    const { job, begun } = taken;
    this.send(thread, {
      kind: 'check',
      partition: job.partition,
      ...(!begun && { columns: job.columns() }),
      configurations: budgetOf(thread, job),
      endMs: this.options.endMs,
    });
  }

  /** The thread's next job, and whether the thread has already begun it. */
  private takeJob(thread: PoolThread): { readonly job: PartitionJob; readonly begun: boolean } | undefined {
    if (monotonicMs() >= this.options.endMs) return undefined;
    const job = this.chooseJob(thread);
    if (job === undefined) return undefined;
    const begun = job.rounds.has(thread);
    if (!begun) job.rounds.set(thread, 0);
    thread.job = job;
    return { job, begun };
  }

  /**
   * Chooses a thread's next job.
   *
   * Every job gets a short first round early, on any free thread, so that an easy violation is found soon. The thread
   * that does a second round then keeps the job. A thread begins a new job only after a few rounds of its own jobs, so
   * fast threads take more jobs, and little work is done twice.
   *
   * A thread with nothing else to do resumes a job that another thread has taken over from it. Failing that, it steals
   * a job that another thread has paused.
   */
  private chooseJob(thread: PoolThread): PartitionJob | undefined {
    const running = new Set([...this.threads].map(({ job }) => job));
    const open = this.jobs.filter(({ ended }) => !ended);
    const idle = open.filter((job) => !running.has(job));
    const mine = open.filter(({ rounds }) => rounds.has(thread));
    return (
      largestJob(idle.filter(({ rounds }) => rounds.size === 0)) ??
      leastTriedJob(
        thread,
        idle.filter((job) => job.rounds.has(thread) || !isPastFirstRound(job)),
      ) ??
      leastTriedJob(thread, mine) ??
      leastTriedJob(thread, idle)
    );
  }

  /** Ends the thread's round of a job. The job may be resumed later unless it has `ended`. */
  private pause(thread: PoolThread, job: PartitionJob, ended: boolean): void {
    thread.job = undefined;
    job.rounds.set(thread, roundsOf(thread, job) + 1);
    if (ended) this.endJob(job, thread);
  }

  private endJob(job: PartitionJob, by: PoolThread): void {
    job.ended = true;
    const { partition } = job;
    for (const thread of job.rounds.keys()) {
      if (thread === by) continue;
      if (thread.worker) this.send(thread, { kind: 'forget', partition });
      else this.options.mainThread?.forget(partition);
    }
  }

  private get idle(): boolean {
    return [...this.threads].every(({ job }) => job === undefined || job.ended);
  }

  private receive(thread: PoolThread, answer: WorkerReply): void {
    const { job } = thread;
    if (this.over || job === undefined) return;
    switch (answer.kind) {
      case 'failed':
        this.fail(job, answer.error);
        return;
      case 'violated':
        job.result = answer.result;
        this.violated = true;
        for (const other of this.threads) if (other !== thread) this.terminate(other);
        return;
      case 'paused':
      case 'done':
        if (!job.ended) job.result = answer.result;
        this.pause(thread, job, answer.kind === 'done' && !job.ended);
        if (answer.result.verdict === 'illegal') this.finish();
        else {
          this.assignJob(thread);
          this.wakeMainThread();
        }
    }
  }

  private handleError(thread: PoolThread, error: Error & { readonly code?: string }): void {
    const { job } = thread;
    this.threads.delete(thread);
    if (this.over) return;
    if (error.code !== 'ERR_WORKER_OUT_OF_MEMORY') {
      this.fail(job, error);
      return;
    }
    if (job?.result?.verdict === 'illegal') {
      // The worker ran out of memory while explaining a violation. The verdict stands without the explanation.
      this.finish();
      return;
    }
    for (const { rounds } of this.jobs) rounds.delete(thread);
    if (job && !job.ended) {
      job.outOfMemory = true;
      this.endJob(job, thread);
    }
    this.assignJob(this.addWorker());
    this.wakeMainThread();
  }

  private fail(job: PartitionJob | undefined, error: unknown): void {
    const what = `model "${this.options.model}"${job ? `, key ${JSON.stringify(job.key)}` : ''}`;
    const message = error instanceof Error ? error.message : String(error);
    this.finish(new Error(`${what}: ${message}`, { cause: error }));
  }

  /** Catches exceptions, which would end the process if they escaped from an event listener. */
  private guard(act: () => void): void {
    try {
      act();
    } catch (error) {
      this.finish(error);
    }
  }

  private send({ worker }: PoolThread, request: WorkerRequest): void {
    worker?.postMessage(request);
  }

  private terminate(thread: PoolThread): void {
    this.threads.delete(thread);
    void thread.worker?.terminate();
  }

  private finish(error?: unknown): void {
    if (this.over) return;
    this.over = true;
    clearTimeout(this.timer);
    for (const thread of this.threads) this.terminate(thread);
    this.wakeMainThread();
    if (error === undefined) this.resolve();
    else this.reject(error);
  }
}
