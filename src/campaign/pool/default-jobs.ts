import { availableParallelism } from 'node:os';
import { usableBytes } from '../../run/machine/headroom.js';

/** Memory for a thread with a long simulated run and its report. */
const BYTES_PER_JOB = 768 * 2 ** 20;

/** One simulated run for each core, as far as the memory allows. */
export function defaultJobs(): number {
  return Math.max(1, Math.min(availableParallelism(), Math.floor(usableBytes() / BYTES_PER_JOB)));
}
