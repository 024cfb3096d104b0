import { availableParallelism, totalmem } from 'node:os';

/** Memory for a thread with a long simulated run and its report. */
const BYTES_PER_JOB = 768 * 2 ** 20;

/** One run for each core, as far as the memory allows: a container often sees all cores of its host, but has little memory. */
export function defaultJobs(): number {
  const bytes = Math.min(totalmem(), process.constrainedMemory() || Number.POSITIVE_INFINITY);
  return Math.max(1, Math.min(availableParallelism(), Math.floor(bytes / BYTES_PER_JOB)));
}
