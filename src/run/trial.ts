import type { RunOptions, RunRecord } from '../results/store/run-record.js';
import { traitsOf } from './catalogue/catalogue.js';
import type { RunEnvironment } from './environment.js';
import { executeRun } from './execute-run.js';

/** Real time after which a simulated run is given up: faulty nodes may exchange messages without end. */
const LONGEST_SIMULATION_MS = 300_000;

export type TrialEnvironment = Omit<RunEnvironment, 'onProgress'> & Partial<Pick<RunEnvironment, 'onProgress'>>;

/** Whether the user or {@link LONGEST_SIMULATION_MS} ended the run. */
export function isCutShort({ error, wallMs }: RunRecord, signal: AbortSignal): boolean {
  // A timer may fire a little early.
  return error !== undefined && (signal.aborted || wallMs > 0.99 * LONGEST_SIMULATION_MS);
}

/** Performs one of many runs on this thread. A simulated one that does not end is interrupted. */
export async function performTrial(options: RunOptions, environment: TrialEnvironment): Promise<RunRecord> {
  const own = new AbortController();
  const stop = () => own.abort();
  const traits = traitsOf(options.backend, environment.catalogue);
  const timer = traits.virtualTime ? setTimeout(stop, LONGEST_SIMULATION_MS) : undefined;
  if (environment.signal.aborted) stop();
  environment.signal.addEventListener('abort', stop);
  try {
    const whole = { onProgress: () => {}, ...environment, signal: own.signal };
    return await executeRun(options, whole);
  } finally {
    clearTimeout(timer);
    environment.signal.removeEventListener('abort', stop);
  }
}
