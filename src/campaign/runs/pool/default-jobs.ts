import { availableParallelism } from 'node:os';
import { usableMemoryBytes } from '../../../run/context/machine/admission-control.js';

/** The memory that a thread needs for a long simulated run and its report. */
const BYTES_PER_JOB = 768 * 2 ** 20;

/** The default number of concurrent simulated runs: one per core, or fewer if memory is short. */
export function defaultJobs(): number {
  return Math.max(1, Math.min(availableParallelism(), Math.floor(usableMemoryBytes() / BYTES_PER_JOB)));
}
