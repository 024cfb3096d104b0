/** When a run leaves out its remaining episodes. Its record then lists only those that it played. */
export interface EpisodeStopLimits {
  /**
   * The checks whose violations have been told before. In a run that `endsAtViolation`, a violation of any other check
   * makes its episode the last. Default: none.
   */
  readonly toldChecks?: readonly string[] | undefined;
  /** The real time within which the run should end by itself. */
  readonly leftMs?: (() => number) | undefined;
}

/** The real time that is kept for one more episode and for the end of the run: `longest` times that of the longest episode, and `ms`. */
const RESERVE = { longest: 3, ms: 1000 } as const;

/** The real time that must be left for one more episode to begin, if the longest so far took this long. */
export function episodeReserveMs(longestMs: number): number {
  return RESERVE.longest * longestMs + RESERVE.ms;
}

/** Returns the function that decides after each episode whether the run goes on. Call it when the cluster has started. */
export function episodeStopRule({ leftMs }: EpisodeStopLimits = {}): () => boolean {
  let sinceMs = performance.now();
  let longestMs = 0;
  return () => {
    longestMs = Math.max(longestMs, performance.now() - sinceMs);
    sinceMs = performance.now();
    return leftMs === undefined || leftMs() > episodeReserveMs(longestMs);
  };
}
