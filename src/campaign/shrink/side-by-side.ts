import { isConcurrentRealTime } from '../../core/contracts/traits.js';
import type { RunOptions } from '../../results/store/run-record.js';
import type { FailureId } from '../../results/verdict/failure.js';
import { traitsOf } from '../../run/catalogue/catalogue.js';
import type { AdmissionControl } from '../../run/context/machine/admission-control.js';
import type { AttemptThreads } from './attempt.js';
import { type AttemptEnvironment, attemptToReproduce, type FailingRun } from './attempt.js';

export interface SideBySideEnvironment extends AttemptEnvironment {
  /** Limits how many real-time runs are in progress. Default: one. */
  readonly headroom?: AdmissionControl | undefined;
  /** Where replayable runs are tried. Default: on this thread. */
  readonly threads?: AttemptThreads | undefined;
  /** Checked before each run starts. Unlike the signal, it does not interrupt a run in progress. */
  readonly hasTime?: () => boolean;
}

/**
 * The limit on concurrent tries. Several tries help, because a timing-dependent failure may show in only one run of
 * five. More than this many would delay each other on this thread.
 */
export const MAX_CONCURRENT_TRIES = 8;

/** How many runs are worth trying at once on this backend. */
export function concurrentTriesOf(backend: string, { catalogue, headroom }: SideBySideEnvironment): number {
  return headroom && isConcurrentRealTime(traitsOf(backend, catalogue))
    ? Math.min(MAX_CONCURRENT_TRIES, headroom.most)
    : 1;
}

/**
 * Performs the run as soon as the machine has room for it. Undefined if time is up by then, or if the user has interrupted
 * a run in real time. The result has the run if that showed the failure.
 *
 * @param upcoming the runs that the caller will try next if this one does not fail
 */
export async function attemptWhenFree<Options extends RunOptions>(
  options: Options,
  failure: FailureId,
  environment: SideBySideEnvironment,
  upcoming: readonly Options[] = [],
): Promise<{ readonly run: FailingRun<Options> | undefined } | undefined> {
  const { catalogue, signal, limits, headroom, threads, hasTime, orElse, onProgress = () => {} } = environment;
  const traits = traitsOf(options.backend, catalogue);
  const { replayable } = traits;
  const perform = async () => {
    if (signal.aborted || hasTime?.() === false) return undefined;
    const own = replayable ? { catalogue, signal, limits, orElse, onProgress } : environment;
    const run = await (replayable && threads
      ? threads.attempt(options, upcoming, failure, own)
      : attemptToReproduce(options, failure, own));
    return run || replayable || !signal.aborted ? { run } : undefined;
  };
  return await (headroom && isConcurrentRealTime(traits) ? headroom.perform(perform) : perform());
}
