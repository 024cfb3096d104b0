import type { ReplayEnding } from './debug-tool.js';

/**
 * Says whether a replay that a debugger has followed to its end had the events of the run.
 *
 * @param stored the hash of the stored run's events, if there is one
 * @param why what may explain a difference
 */
export function describeReplayMatch(
  { streamHash, error, verdict }: ReplayEnding,
  stored: string | undefined,
  why: string,
): string {
  if (error) return `The replay ended with an error: ${error.message}`;
  if (verdict === undefined) return 'The replay has finished.';
  const outcome = `Its verdict is ${verdict}.`;
  if (stored === undefined) return `No stored run has events to compare with this replay. ${outcome}`;
  if (streamHash === stored) return 'The replay had the same hash as the run: their events are identical.';
  return `The replay's events differ from the run's: ${why}. ${outcome}`;
}
