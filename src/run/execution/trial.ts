import { runsServers } from '../../core/contracts/traits.js';
import type { RunOptions, RunRecord } from '../../results/store/run-record.js';
import { traitsOf } from '../catalogue/catalogue.js';
import type { RunEnvironment } from '../context/environment.js';
import { executeRun } from './execute-run.js';

/**
 * Real time after which a simulated run is cut off, whatever its other limits are: faulty nodes may exchange messages
 * without end. It begins again after each episode, because ten episodes of a correct JVM can take longer.
 */
const LONGEST_SIMULATION_MS = 300_000;

/** Performs a further execution of a run, so that the caller can count its time. */
export type RepeatExecution = <Result>(work: () => Promise<Result>) => Promise<Result>;

export type TrialEnvironment = Omit<RunEnvironment, 'onProgress'> &
  Partial<Pick<RunEnvironment, 'onProgress'>> & { readonly repeating?: RepeatExecution };

/** Whether the user or a lack of real time ended the run. */
export function isCutShort({ error, cutOff }: RunRecord, signal: AbortSignal): boolean {
  return cutOff?.reason === 'time' || (error !== undefined && signal.aborted);
}

/**
 * Performs one of many runs on this thread. A run with real servers is never cut off for lack of time, because too much
 * has already been spent on it.
 */
export async function performTrial(options: RunOptions, environment: TrialEnvironment): Promise<RunRecord> {
  const traits = traitsOf(options.backend, environment.catalogue);
  const given = runsServers(traits) ? undefined : environment.limits?.leftMs;
  let untilMs = performance.now() + LONGEST_SIMULATION_MS;
  const leftMs = traits.virtualTime ? () => Math.min(given?.() ?? Infinity, untilMs - performance.now()) : given;
  return await executeRun(options, {
    onProgress: () => {},
    ...environment,
    limits: { ...environment.limits, leftMs },
    onEpisodeEnd(...end) {
      untilMs = performance.now() + LONGEST_SIMULATION_MS;
      environment.onEpisodeEnd?.(...end);
    },
  });
}
