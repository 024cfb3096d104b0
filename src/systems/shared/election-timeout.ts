import { formatDuration, type RunBounds, type UnfitOption, usFromMs } from 'assay/plugin';

/** The shortest useful election timeout: a vote must reach the candidate within it. */
const LEAST_MS = { simulated: 10, real: 100 };

/**
 * Number of minimum election timeouts that a recovery may take. Each election waits for up to two of them, and a split
 * vote needs a second election.
 */
const TIMEOUTS_TO_RECOVER = 4;

/** Says why elections with this timeout cannot succeed, or not in time. Undefined if they can. */
export function electionTimeoutUnfit(option: string, timeoutMs: number, run: RunBounds): UnfitOption | undefined {
  const { place, timeLimitMs, recoveryMs } = run;
  const formatted = (milliseconds: number) => formatDuration(usFromMs(milliseconds));
  if (timeoutMs < LEAST_MS[place]) {
    return {
      option,
      reason: `collecting votes takes longer than this timeout on a ${place} network; the minimum is ${LEAST_MS[place]}ms`,
    };
  }
  if (timeoutMs >= timeLimitMs)
    return { option, reason: `the run ends after ${formatted(timeLimitMs)}, before this timeout can expire` };
  if (TIMEOUTS_TO_RECOVER * timeoutMs <= recoveryMs) return undefined;
  const needed = `two elections may take ${formatted(TIMEOUTS_TO_RECOVER * timeoutMs)}`;
  const reason = `${needed}, but the cluster must serve again within ${formatted(recoveryMs)} after the faults (--recovery)`;
  return { option, reason };
}
