import type { Worker } from 'node:worker_threads';
import type { PartitionResult } from '../linearizability-checker/check-result.js';
import { FIRST_ROUND_BUDGET } from '../linearizability-checker/partition-decider.js';
import type { Columns } from './columns.js';

/** A partition that is not decided yet. */
export interface PartitionJob {
  /** Its index in the result. */
  readonly partition: number;
  readonly key: string;
  readonly size: number;
  /** Returns its operations in the form for a worker. */
  readonly columns: () => Columns;
  /** Whether the main thread had begun it before workers were started. */
  readonly startedOnMainThread: boolean;
  /** A worker's latest result. Its numbers are indices into the operations of the partition. */
  result?: PartitionResult;
  ended: boolean;
  /**
   * For each thread that has begun the job and can continue it: the number of rounds that it has done. Each round is
   * longer than the last.
   */
  readonly rounds: Map<PoolThread, number>;
  outOfMemory?: boolean;
}

/** A worker or the main thread, and its current job. */
export interface PoolThread {
  /** Absent for the main thread. */
  readonly worker: Worker | undefined;
  job: PartitionJob | undefined;
}

/** As in `check`, each round of a partition has this many times the budget of the previous one. */
const GROWTH = 4;
/**
 * {@link leastTriedJob} picks the job with the fewest rounds. A job that is not yet claimed (see {@link isPastFirstRound})
 * counts as having one of these fictitious numbers of rounds. `NEW_JOB_ROUNDS` applies if this thread did its first
 * round, `RESTARTED_JOB_ROUNDS` if the thread would have to start it over. So a thread prefers the jobs that it has
 * claimed until it has done four rounds of each.
 */
const NEW_JOB_ROUNDS = 3.5;
const RESTARTED_JOB_ROUNDS = 3.6;
export function largestJob(jobs: readonly PartitionJob[]): PartitionJob | undefined {
  return jobs.reduce<PartitionJob | undefined>(
    (best, job) => (best === undefined || job.size > best.size ? job : best),
    undefined,
  );
}

/** The job on which this thread has spent the fewest rounds. Ties go to the largest job. */
export function leastTriedJob(thread: PoolThread, jobs: readonly PartitionJob[]): PartitionJob | undefined {
  const tried = (job: PartitionJob) =>
    isPastFirstRound(job) ? roundsOf(thread, job) : roundsOf(thread, job) > 0 ? NEW_JOB_ROUNDS : RESTARTED_JOB_ROUNDS;
  const least = Math.min(...jobs.map(tried));
  return largestJob(jobs.filter((job) => tried(job) === least));
}

/** Whether any thread has done more than one round of this job. */
export function isPastFirstRound({ rounds }: PartitionJob): boolean {
  return [...rounds.values()].some((count) => count > 1);
}

/** Number of configurations for the thread's next round. */
export function budgetOf(thread: PoolThread, job: PartitionJob): number {
  return FIRST_ROUND_BUDGET * GROWTH ** roundsOf(thread, job);
}

export function roundsOf(thread: PoolThread, { rounds }: PartitionJob): number {
  return rounds.get(thread) ?? 0;
}
