import { setImmediate } from 'node:timers/promises';
import { AssayError } from '../../core/kernel/errors.js';

/** Limits that end a search early. */
export interface SearchLimits {
  readonly timeoutMs?: number;
  readonly signal: AbortSignal;
}

export interface LimitedResult<Result> {
  readonly result: Result;
  readonly elapsedMs: number;
  /** The limit that was reached, if any. */
  readonly endedBy: 'timeout' | 'signal' | undefined;
}

/** How long a search may block this thread. Signal handlers cannot run meanwhile. */
const MAX_BLOCKING_MS = 50;

/**
 * Runs a search to its end or to a limit. The search yields regularly, so that the thread can handle signals.
 *
 * @throws AssayError `bad-argument` for bounds that are too wide
 */
export async function runWithLimits<Progress, Result>(
  search: Generator<Progress, Result, boolean>,
  { timeoutMs = Number.POSITIVE_INFINITY, signal }: SearchLimits,
  onProgress: (progress: Progress) => void,
): Promise<LimitedResult<Result>> {
  const start = performance.now();
  let pausedAt = start;
  let endedBy: LimitedResult<Result>['endedBy'];
  try {
    let slice = search.next(false);
    while (!slice.done) {
      const now = performance.now();
      if (now - pausedAt >= MAX_BLOCKING_MS) {
        onProgress(slice.value);
        // Yield to the event loop, so that signal handlers can run.
        await setImmediate();
        pausedAt = now;
      }
      if (signal.aborted) endedBy = 'signal';
      else if (now - start >= timeoutMs) endedBy = 'timeout';
      slice = search.next(endedBy !== undefined);
    }
    return { result: slice.value, elapsedMs: performance.now() - start, endedBy };
  } catch (error) {
    if (error instanceof RangeError) throw boundsTooWideError(error);
    throw error;
  }
}

/** The error for a model that exceeds the explorer's number ranges or the size of an array. */
export function boundsTooWideError(error: Error): AssayError {
  return new AssayError(
    'bad-argument',
    `the model is too large: ${error.message}`,
    'Reduce the bounds of the model, for example --nodes, or set --max-states.',
    { cause: error },
  );
}
