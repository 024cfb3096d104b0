/** When a run leaves out its remaining episodes. Its record then lists only those that it played. */
export interface EpisodeLimits {
  /**
   * The run ends once its episodes have cost this many times as much as its start. The cost is the number of system calls,
   * so that the same episodes are played on any machine.
   */
  readonly timesStart: number;
  /**
   * The checks whose violations have been told before. In a run that `endsAtViolation`, a violation of any other check
   * makes its episode the last. Default: none.
   */
  readonly toldChecks?: readonly string[] | undefined;
  /** The real time within which the run should end by itself. */
  readonly leftMs?: (() => number) | undefined;
}

/** Fewer episodes do not pay for the end of a run, however cheap its start is. */
const LEAST_EPISODES = 4;

/** The real time that is kept for one more episode and for the end of the run: `longest` times that of the longest episode, and `ms`. */
const RESERVE = { longest: 3, ms: 1000 } as const;

/**
 * Returns the function that decides after each episode whether the run goes on. Call it when the cluster has started.
 *
 * @param systemCalls the number of system calls that the nodes have made so far
 */
export function episodeLimit(
  limits: EpisodeLimits | undefined,
  systemCalls: () => number,
): (played: number) => boolean {
  if (limits === undefined) return () => true;
  const { timesStart, leftMs } = limits;
  const ofStart = systemCalls();
  let sinceMs = performance.now();
  let longestMs = 0;
  return (played) => {
    const isPaidFor = played >= LEAST_EPISODES && systemCalls() - ofStart >= timesStart * ofStart;
    longestMs = Math.max(longestMs, performance.now() - sinceMs);
    sinceMs = performance.now();
    return !isPaidFor && (leftMs === undefined || leftMs() > RESERVE.longest * longestMs + RESERVE.ms);
  };
}
