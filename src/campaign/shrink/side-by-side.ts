import { mostlyWaits } from '../../core/contracts/traits.js';
import type { RunOptions } from '../../results/store/run-record.js';
import type { Failure } from '../../results/verdict/failure.js';
import { traitsOf } from '../../run/catalogue/catalogue.js';
import type { Headroom } from '../../run/machine/headroom.js';
import { type AttemptEnvironment, attempt, type FailingRun } from './attempt.js';
import type { ShrinkThreads } from './shrink-threads.js';

export interface SideBySideEnvironment extends AttemptEnvironment {
  /** Limits how many real-time runs are in progress. Default: one. */
  readonly headroom?: Headroom | undefined;
  /** Where replayable runs are tried. Default: on this thread. */
  readonly threads?: ShrinkThreads | undefined;
  /** Checked before each run starts. Unlike the signal, it does not interrupt a run in progress. */
  readonly hasTime?: () => boolean;
}

/**
 * The limit on concurrent tries. Several tries help, because a timing-dependent failure may show in only one run of
 * five. More than this many would delay each other on this thread.
 */
export const MOST_AT_ONCE = 8;

/** How many runs are worth trying at once on this backend. */
export function widthOf(backend: string, { catalogue, headroom }: SideBySideEnvironment): number {
  return headroom && mostlyWaits(traitsOf(backend, catalogue)) ? Math.min(MOST_AT_ONCE, headroom.most) : 1;
}

/** The outcome of several runs. */
export interface Attempts<Options extends RunOptions> {
  /** The runs that showed the failure. */
  readonly failing: FailingRun<Options>[];
  /** How many runs were performed. */
  readonly runs: number;
}

/**
 * Starts each run as soon as the machine has room for it. Skips the remaining runs when time is up.
 *
 * @param upcoming the runs that the caller will try next if none of these fails
 */
export async function attemptAll<Options extends RunOptions>(
  all: readonly Options[],
  failure: Failure,
  environment: SideBySideEnvironment,
  upcoming: readonly Options[] = [],
): Promise<Attempts<Options>> {
  const { catalogue, signal, limits, headroom, threads, hasTime, onProgress = () => {} } = environment;
  const failing: FailingRun<Options>[] = [];
  let runs = 0;
  const perform = async (options: Options): Promise<void> => {
    const { replayable } = traitsOf(options.backend, catalogue);
    if (signal.aborted || hasTime?.() === false) return;
    const own = replayable ? { catalogue, signal, limits, onProgress } : environment;
    const run = await (replayable && threads
      ? threads.attempt(options, upcoming, failure, own)
      : attempt(options, failure, own));
    if (run) failing.push(run);
    if (run || replayable || !signal.aborted) runs++;
  };
  if (headroom && all.every(({ backend }) => mostlyWaits(traitsOf(backend, catalogue)))) {
    const ended = await Promise.allSettled(all.map((options) => headroom.perform(() => perform(options))));
    for (const each of ended) if (each.status === 'rejected') throw each.reason;
  } else for (const options of all) await perform(options);
  return { failing, runs };
}
