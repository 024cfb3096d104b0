import type { Ending } from './look.js';

/**
 * Says whether a replay that a debugger has followed to its end had the events of the run.
 *
 * @param stored the hash of the stored run's events, if there is one
 * @param why what may explain a difference
 */
export function describeComparison(
  { streamHash, error, verdict }: Ending,
  stored: string | undefined,
  why: string,
): string {
  if (error) return `The replay ended with an error: ${error.message}`;
  if (verdict === undefined) return 'The replay has come to its end.';
  const outcome = `Its verdict is ${verdict}.`;
  if (stored === undefined) return `No stored run has events to compare with this replay. ${outcome}`;
  if (streamHash === stored) return 'The replay had the hash of the run: its events are the same, to the byte.';
  return `The replay did not have the hash of the run: ${why}. ${outcome}`;
}
